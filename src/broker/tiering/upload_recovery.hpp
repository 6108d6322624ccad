// Commits the uploads that the metadata lost in a quorum recovery, before an elected leader can reuse their offsets.
// The partition is `preparing` meanwhile.
#pragma once

#include "jackdaw/tier/discovery.hpp"
#include "leader_reconciler.hpp"

namespace jackdaw::broker {

class upload_recovery {
 public:
  // `commits` is null without an object store.
  upload_recovery(shard_context& shard, leader_reconciler& reconciler, remote_commits* commits)
      : shard_(shard), reconciler_(reconciler), commits_(commits) {}

  // Whether the elected leader must first search the bucket.
  static bool is_needed(const metadata::image& image, const partition& p);
  // Makes one attempt, and backs off after a failure.
  task<> take_step(partition_key key, leader_epoch epoch);

 private:
  task<result<void>> find_lost_uploads(partition_key key, leader_epoch epoch, tier::log_location where,
                                       tier::discovered_segments* found);
  task<result<void>> commit_uploads(metadata::remote_update update, const tier::discovered_segments* found);

  shard_context& shard_;
  leader_reconciler& reconciler_;
  remote_commits* commits_;
  say_once logged_{{.keys_max = 1000, .again_after = std::chrono::minutes(1)}};
};

}  // namespace jackdaw::broker
