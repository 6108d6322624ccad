// The way of committed changes to the shards. Answers to clients about the cluster follow each change. The logs on the
// disks follow only from the change on that lets this very process serve: earlier ones were about the process before
// it. Before that change goes out, the logs that were found are compared with the state (reconcile()).
#pragma once

#include <utility>
#include <vector>

#include "cluster_state.hpp"
#include "context/shard_context.hpp"
#include "jackdaw/storage/data_directories.hpp"
#include "jackdaw/tier/final_upload.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class state_publication {
 public:
  state_publication(shard_context& control_shard, cluster_state::publish_function to_shards)
      : shard_(control_shard), to_shards_(std::move(to_shards)) {}

  // The change, and those behind it, wait while the logs are compared. `applied` is called when every shard has it.
  void publish(cluster_state& state, cluster_state::delta_ptr change, unique_function<void()> applied);
  // The topic was deleted before this process could serve, so its logs may still need their final upload.
  void note_deletion(const metadata::image& before, const metadata::topic& topic);

 private:
  task<> compare_logs(cluster_state* state, metadata::image_ptr image);
  void log_outcome(const storage::reconciliation& outcome) const;

  shard_context& shard_;
  cluster_state::publish_function to_shards_;
  bool are_logs_compared_ = false;  // or a worker does it
  // While the logs are compared: the change that lets this process serve, and those behind it.
  std::vector<std::pair<cluster_state::delta_ptr, unique_function<void()>>> held_;
  std::vector<tier::deleted_log> to_upload_;
  // Not in the quorum's scope: the checkpoints must match the reconciled directories, even during a shutdown.
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
