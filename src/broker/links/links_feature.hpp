// Cluster links (docs/development/cluster-links.md).
#pragma once

#include <memory>

#include "entry/shard_state.hpp"
#include "mirror_partitions.hpp"

namespace jackdaw::broker {

class cluster_links;
class future_mirrors;

// On every shard, also without a link.
class links_feature final : public shard_feature {
 public:
  static const feature_definition definition;

  explicit links_feature(shard_state& shard);
  ~links_feature() override;

  // Null until the broker is in service and the cluster has had a link.
  const cluster_links* links() const noexcept { return links_.get(); }
  mirror_appends& appends() noexcept { return partitions_.appends(); }

  void apply(const metadata::delta& change) override;
  bool must_wake(shard_id shard, const metadata::delta& change) const override;
  void stop() override;
  task<> remove_reserved_topics(std::vector<std::string>* names) override;
  task<> add_metrics(chosen_samples* out) override;

 private:
  shard_state& shard_;
  mirror_partitions partitions_;
  std::unique_ptr<future_mirrors> future_mirrors_;
  std::unique_ptr<cluster_links> links_;
};

inline const cluster_links* links_of(const shard_state& shard) { return shard.features.get<links_feature>().links(); }
inline mirror_appends& mirrors_of(const shard_state& shard) { return shard.features.get<links_feature>().appends(); }

task<> handle_alter_cluster_link(request_ptr r);
task<> handle_describe_cluster_links(request_ptr r);
void handle_update_cluster_link(request_ptr r);
void handle_mirror_offsets(request_ptr r);

}  // namespace jackdaw::broker
