#include "tiering_feature.hpp"

#include <algorithm>

#include "context/calls.hpp"
#include "disk_ballast.hpp"
#include "disk_eviction.hpp"
#include "entry/api_notation.hpp"
#include "entry/own_epoch.hpp"
#include "entry/periodic_jobs.hpp"
#include "jackdaw/protocol/messages/alter_remote_logs.hpp"
#include "remote_commits.hpp"
#include "remote_snapshots.hpp"
#include "tiering.hpp"
#include "tiering_metrics.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

task<> send_remote_commits(shard_state& shard, protocol::alter_remote_logs_request* message) {
  message->broker_id = shard.node_id();
  message->broker_epoch = epoch_of_this_process(shard);
  if (message->broker_epoch == broker_epoch{}) co_return;
  co_await call(shard, to_this_node(), *message);
}

std::unique_ptr<tiering> make_parts(shard_state& shard) {
  if (!shard.server().remote_store) return nullptr;
  auto commits = std::make_unique<remote_commits>(
      shard, [&shard](protocol::alter_remote_logs_request* message) { return send_remote_commits(shard, message); });
  return std::make_unique<tiering>(shard, shard.partitions, std::move(commits));
}

}  // namespace

namespace api_notation {

constexpr api_entry tiering_apis[] = {
    repeatable(by_controller(node_row(api_key::alter_remote_logs, 0, 0, handle_alter_remote_logs))),
    node_row(api_key::sample_logs, 0, 0, spawned<handle_sample_logs>),
    only_for(audience::tools, row(api_key::restore_topic, 0, 1, spawned<handle_restore_topic>,
                                  {{read, topic}, {read, group}, {create, topic}, {describe_configs, topic}})),
    only_for(audience::parts, by_controller(row(api_key::create_restored_topic, 0, 0, handle_create_restored_topic,
                                                {or_on_cluster(create, {create, topic})}))),
    only_for(audience::tools, row(api_key::fetch_checkpoint_offsets, 0, 0, spawned<handle_fetch_checkpoint_offsets>,
                                  {{describe, group}, {describe, topic}})),
    only_for(audience::tools,
             row(api_key::list_deleted_topics, 0, 0, spawned<handle_list_deleted_topics>, {{describe, topic}})),
};

}  // namespace api_notation

constinit const feature_definition tiering_feature::definition{
    .attach = [](shard_state& shard) { shard.features.add<tiering_feature>(shard); },
    .add_pools = [](const server_info& server, node_pools& pools) { pools.features.add<tiering_pools>(server, pools); },
    .apis = api_notation::tiering_apis};

tiering_feature::tiering_feature(shard_state& shard)
    : shard_(shard), parts_(make_parts(shard)), partitions_(shard, shard.partitions, parts_.get()) {
  shard.checkpoints = this;
}

tiering_feature::~tiering_feature() = default;

void tiering_feature::start() {
  auto& s = shard_;
  if (!parts_ || !s.config().is_broker) return;
  const auto period = duration_of_ms(std::clamp<std::int64_t>(s.config().log_retention_check_interval_ms, 1, 1000));
  auto check =
      on_shards_with(s, &periodic_needs::open_logs, [](shard_state& here) { local_retention_of(here).check(); });
  repeat(s, period, period, [run = std::move(check)](shard_state& control_shard) mutable {
    if (!control_shard.image->remote_topics().empty()) run(control_shard);
  });
  for (std::size_t i = 0; i < s.storage().directory_count(); ++i) {
    s.tasks.spawn(keep_space_free(s, i));
    s.tasks.spawn(release_ballast_when_full(s, i));
  }
  s.tasks.spawn(watch_metadata_space(s));
  s.tasks.spawn(upload_snapshots(s));
}

void tiering_feature::apply(const metadata::delta& change) {
  partitions_.apply(change);
  if (parts_ && shard_.is_in_service) parts_->apply(change);
}

void tiering_feature::stop() {
  if (parts_) parts_->stop();
}

task<> tiering_feature::add_metrics(chosen_samples* out) {
  if (parts_) co_await add_tiering_metrics(shard_, parts_.get(), out);
}

}  // namespace jackdaw::broker
