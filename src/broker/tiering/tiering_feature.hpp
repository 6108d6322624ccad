// Tiered storage and backups (docs/development/tiered-storage.md).
#pragma once

#include <memory>

#include "entry/checkpoint_source.hpp"
#include "entry/shard_state.hpp"
#include "tiered_partitions.hpp"

namespace jackdaw::broker {

class tiering;

// On every shard, also without an object store: the active controller takes checkpoints and commits uploads for the
// brokers that have one, and a tiered topic can have replicas on a broker that has none.
class tiering_feature final : public shard_feature, private checkpoint_source {
 public:
  static const feature_definition definition;

  explicit tiering_feature(shard_state& shard);
  ~tiering_feature() override;

  // Null without an object store.
  tiering* parts() const noexcept { return parts_.get(); }
  local_retention& retention() noexcept { return partitions_.retention(); }

  void start() override;
  void apply(const metadata::delta& change) override;
  void stop() override;
  task<> add_metrics(chosen_samples* out) override;
  void describe_node(activity_report& out) override;
  void describe_shard(activity_report& out) override;
  void describe_log(const partition& p, log_description& out) override;

 private:
  task<result<captured_checkpoint>> take_checkpoint(checkpoint_order order) override;

  shard_state& shard_;
  std::unique_ptr<tiering> parts_;
  tiered_partitions partitions_;
};

inline tiering* tiering_of(const shard_state& shard) { return shard.features.get<tiering_feature>().parts(); }
inline local_retention& local_retention_of(const shard_state& shard) {
  return shard.features.get<tiering_feature>().retention();
}

void handle_alter_remote_logs(request_ptr r);
task<> handle_sample_logs(request_ptr r);
task<> handle_restore_topic(request_ptr r);
void handle_create_restored_topic(request_ptr r);
task<> handle_list_deleted_topics(request_ptr r);
task<> handle_fetch_checkpoint_offsets(request_ptr r);

}  // namespace jackdaw::broker
