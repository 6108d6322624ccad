// A shard's tiered storage requests to the active controller. They are batched, and retried until the shard's own
// image shows the outcome, so a lost, repeated or stale response can't mislead the caller.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "context/shard_context.hpp"
#include "jackdaw/metadata/remote_updates.hpp"

namespace jackdaw::protocol {
struct alter_remote_logs_request;
}

namespace jackdaw::broker {

enum class commit_outcome : std::uint8_t {
  unknown,    // may be committed, now or later: keep the objects. Repeating the same request is safe.
  committed,  // shard.image has the effect
  rejected,   // never will be committed, and nothing refers to the objects
};

// Used on one shard's thread only. A wait ends after 30 s at the latest, or immediately if its task is cancelled.
class remote_commits {
 public:
  // Sends the request to the active controller, and waits for the response.
  using sender = unique_function<task<>(protocol::alter_remote_logs_request*)>;

  remote_commits(shard_context& shard, sender send);
  ~remote_commits();

  // Concurrent updates of one partition are sent in the order of the calls.
  task<commit_outcome> commit(metadata::remote_update update);
  // These are rejected if another broker was first. `current` is the root that the image has, if any.
  task<commit_outcome> propose_root(std::string current, std::string root);
  task<commit_outcome> propose_claim(std::string current, metadata::remote_claim claim);
  task<commit_outcome> clear_deletion(metadata::remote_deletion deletion);
  task<commit_outcome> remove_restored_tail(uuid topic, partition_id partition);
  task<commit_outcome> transfer_leader(uuid topic, partition_id partition, leader_epoch epoch, broker_id successor);

 private:
  class queue;
  std::unique_ptr<queue> queue_;
};

}  // namespace jackdaw::broker
