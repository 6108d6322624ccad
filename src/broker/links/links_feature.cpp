#include "links_feature.hpp"

#include "cluster_links.hpp"
#include "entry/api_notation.hpp"
#include "future_mirrors.hpp"
#include "link_pools.hpp"
#include "link_shards.hpp"

namespace jackdaw::broker {

namespace api_notation {

constexpr api_entry link_apis[] = {
    only_for(audience::tools,
             row(api_key::alter_cluster_link, 0, 0, spawned<handle_alter_cluster_link>, {{alter, cluster}})),
    only_for(audience::tools, row(api_key::describe_cluster_links, 0, 0, spawned<handle_describe_cluster_links>,
                                  {{describe, cluster}, {cluster_action, cluster}})),
    only_for(audience::parts,
             by_controller(row(api_key::update_cluster_link, 0, 0, handle_update_cluster_link, {{alter, cluster}}))),
    only_for(audience::parts,
             by_coordinator(row(api_key::mirror_offsets, 0, 0, handle_mirror_offsets, {{alter, cluster}}))),
};

}  // namespace api_notation

constinit const feature_definition links_feature::definition{
    .attach = [](shard_state& shard) { shard.features.add<links_feature>(shard); },
    .add_pools = [](const server_info&, node_pools& pools) { pools.features.add<link_pools>(); },
    .apis = api_notation::link_apis};

links_feature::links_feature(shard_state& shard)
    : shard_(shard), partitions_(shard, shard.partitions), future_mirrors_(std::make_unique<future_mirrors>(shard)) {}

links_feature::~links_feature() = default;

void links_feature::apply(const metadata::delta& change) {
  if (!links_ && shard_.is_in_service && !shard_.image->links().empty())
    links_ = std::make_unique<cluster_links>(shard_);
  if (links_) links_->apply(change);
}

bool links_feature::must_wake(shard_id shard, const metadata::delta& change) const {
  return concerns_links(change) && runs_links(shard, shard_.shard_count());
}

void links_feature::stop() {
  if (links_) links_->stop();
}

task<> links_feature::remove_reserved_topics(std::vector<std::string>* names) {
  return future_mirrors_->remove_from(names);
}

}  // namespace jackdaw::broker
