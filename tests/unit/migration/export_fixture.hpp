// A stopped cluster with one topic, one group and __consumer_offsets, as the export reads it.
#pragma once

#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/migration/findings.hpp"
#include "jackdaw/migration/stored_cluster.hpp"

namespace jackdaw::migration::exporting {

inline constexpr uuid orders_id{7, 1};
inline constexpr uuid offsets_id{7, 2};
inline constexpr broker_id b1{1};
inline constexpr broker_id b2{2};
inline constexpr broker_id b3{3};
inline constexpr partition_id p0{0};

inline void apply_at(stored_cluster& stored, std::int64_t term, std::int64_t index,
                     const std::vector<metadata::record>& records = {}) {
  metadata::image_builder builder(stored.copy.image);
  for (const auto& r : records) {
    if (!stored.copy.groups.replay_committed(r)) builder.apply(r).value();
  }
  stored.copy.image = builder.finish({raft_index{index}, raft_term{term}}).after;
  stored.committed = raft_index{index};
}

// Brokers 1 to 3; the replicas are on 1 and 2.
inline stored_cluster stopped_cluster(const std::vector<std::int32_t>& voters) {
  metadata::partition_state state;
  state.replicas = state.isr = {b1, b2};
  state.leader = b1;
  std::vector<metadata::record> records{
      metadata::cluster_created{"cluster"},
      metadata::feature_level_set{"metadata.version", 30},
      metadata::topic_created{"orders", orders_id},
      metadata::partition_created{orders_id, p0, state},
      metadata::topic_created{"__consumer_offsets", offsets_id},
      metadata::partition_created{offsets_id, p0, state},
      metadata::offsets_committed{"billing",
                                  {{"orders", orders_id, p0, offset{42}, leader_epoch{0}, "", timestamp_ms{1}}}}};
  for (const auto id : {b1, b2, b3})
    records.emplace_back(metadata::broker_registered{id, broker_epoch{1}, uuid{8, 1}, {}, {}});
  stored_cluster stored;
  stored.is_voter = true;
  for (const auto id : voters)
    stored.copy.voters.push_back({broker_id{id}, {"localhost", 9093}, uuid{9, static_cast<std::uint64_t>(id)}});
  apply_at(stored, 3, 5000, records);
  return stored;
}

inline broker_config node_config(std::int32_t id) {
  broker_config config;
  config.node_id = broker_id{id};
  config.is_broker = id <= 3;
  config.controller_listeners = {{"CONTROLLER", "localhost", 9093}};
  config.controller_quorum_bootstrap_servers = {{"localhost", 9093}};
  return config;
}

inline std::string blocker_codes(const findings& found) {
  std::string codes;
  for (const auto& f : found) {
    if (f.level == severity::blocker) codes += (codes.empty() ? "" : " ") + f.code;
  }
  return codes;
}

}  // namespace jackdaw::migration::exporting
