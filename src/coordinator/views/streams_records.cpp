// Streams groups (KIP-1071) in the form of Kafka's records.
#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/protocol/messages/consumer_group_target_assignment_metadata_value.hpp"
#include "jackdaw/protocol/messages/streams_group_current_member_assignment_value.hpp"
#include "jackdaw/protocol/messages/streams_group_member_metadata_value.hpp"
#include "jackdaw/protocol/messages/streams_group_metadata_value.hpp"
#include "jackdaw/protocol/messages/streams_group_target_assignment_member_value.hpp"
#include "jackdaw/protocol/messages/streams_group_topology_value.hpp"
#include "record_parts.hpp"

namespace jackdaw::coordinator {
namespace {

using metadata::task_role;
using topology_value = protocol::streams_group_topology_value;

std::vector<topology_value::topic_info> infos_of(const std::vector<metadata::streams_topic>& topics) {
  std::vector<topology_value::topic_info> rows;
  for (const auto& t : topics) {
    auto& row = rows.emplace_back();
    row.name = t.name;
    row.partitions = t.partitions;
    row.replication_factor = t.replication_factor;
    for (const auto& [key, value] : t.configs) row.topic_configs.push_back({key, value, {}});
  }
  return rows;
}

// Sources that belong together are named by their places among all sources.
topology_value::copartition_group places_of(const metadata::streams_subtopology& s,
                                            const std::vector<std::string>& together) {
  topology_value::copartition_group row;
  for (std::size_t i = 0; i < s.source_topics.size(); ++i) {
    if (std::find(together.begin(), together.end(), s.source_topics[i]) != together.end())
      row.source_topics.push_back(static_cast<std::int16_t>(i));
  }
  for (std::size_t i = 0; i < s.repartition_sources.size(); ++i) {
    if (std::find(together.begin(), together.end(), s.repartition_sources[i].name) != together.end())
      row.repartition_source_topics.push_back(static_cast<std::int16_t>(i));
  }
  return row;
}

void add_topology(state_records& out, const std::string& group, const metadata::streams_topology& topology) {
  topology_value value;
  value.epoch = topology.epoch;
  for (const auto& s : topology.subtopologies) {
    auto& row = value.subtopologies.emplace_back();
    row.subtopology_id = s.id;
    row.source_topics = views_of(s.source_topics);
    row.state_changelog_topics = infos_of(s.changelogs);
    row.repartition_sink_topics = views_of(s.repartition_sinks);
    row.repartition_source_topics = infos_of(s.repartition_sources);
    for (const auto& together : s.copartitioned) row.copartition_groups.push_back(places_of(s, together));
  }
  add_record(out, record_kind::streams_topology, group, value);
}

template <class Row>
std::vector<Row> tasks_of(const metadata::task_list& tasks, task_role role) {
  std::vector<Row> rows;
  for (const auto& t : tasks) {
    if (t.role != role) continue;
    if (rows.empty() || rows.back().subtopology_id != t.id.subtopology)
      rows.emplace_back().subtopology_id = t.id.subtopology;
    rows.back().partitions.push_back(t.id.partition);
    if constexpr (requires(Row r) { r.assignment_epochs; }) {
      if (role != task_role::active) continue;
      if (!rows.back().assignment_epochs) rows.back().assignment_epochs.emplace();
      rows.back().assignment_epochs->push_back(t.since_epoch);
    }
  }
  return rows;
}

void add_member(state_records& out, const std::string& group, const metadata::streams_member& m) {
  protocol::streams_group_member_metadata_value value;
  value.instance_id = view_of(m.instance_id);
  value.rack_id = view_of(m.rack);
  value.client_id = m.client_id;
  value.client_host = m.client_host;
  value.rebalance_timeout_ms = m.rebalance_timeout_ms;
  value.topology_epoch = m.topology_epoch;
  value.process_id = m.process_id;
  if (m.endpoint) {
    protocol::streams_group_member_metadata_value::endpoint at;
    at.host = m.endpoint->host;
    at.port = m.endpoint->port;
    value.user_endpoint = at;
  }
  for (const auto& [key, tag] : m.client_tags) value.client_tags.push_back({key, tag, {}});
  add_record(out, record_kind::streams_member, group, m.member_id, value);
}

void add_target(state_records& out, const std::string& group, const metadata::streams_member& m) {
  using value_type = protocol::streams_group_target_assignment_member_value;
  value_type value;
  value.active_tasks = tasks_of<value_type::task_ids>(m.target, task_role::active);
  value.standby_tasks = tasks_of<value_type::task_ids>(m.target, task_role::standby);
  value.warmup_tasks = tasks_of<value_type::task_ids>(m.target, task_role::warmup);
  add_record(out, record_kind::streams_member_target, group, m.member_id, value);
}

void add_current(state_records& out, const std::string& group, const metadata::streams_member& m) {
  using value_type = protocol::streams_group_current_member_assignment_value;
  value_type value;
  value.member_epoch = m.epoch;
  value.previous_member_epoch = m.previous_epoch;
  value.state = static_cast<std::int8_t>(static_cast<int>(m.state) + first_streams_member_state);
  value.active_tasks = tasks_of<value_type::task_ids>(m.assigned, task_role::active);
  value.standby_tasks = tasks_of<value_type::task_ids>(m.assigned, task_role::standby);
  value.warmup_tasks = tasks_of<value_type::task_ids>(m.assigned, task_role::warmup);
  value.active_tasks_pending_revocation = tasks_of<value_type::task_ids>(m.to_revoke, task_role::active);
  value.standby_tasks_pending_revocation = tasks_of<value_type::task_ids>(m.to_revoke, task_role::standby);
  value.warmup_tasks_pending_revocation = tasks_of<value_type::task_ids>(m.to_revoke, task_role::warmup);
  add_record(out, record_kind::streams_member_current, group, m.member_id, value);
}

}  // namespace

void add_streams_group(state_records& out, const std::string& group, const stored_kind& kind) {
  const auto& g = std::get<stored_streams_group>(kind.state);
  const std::string standby_replicas = std::to_string(g.head().standby_replicas);
  protocol::streams_group_metadata_value head;
  head.epoch = g.head().group_epoch;
  if (g.topology() && !g.head().sizes.empty()) head.validated_topology_epoch = g.topology()->epoch;
  head.last_assignment_configs.emplace().push_back({"num.standby.replicas", standby_replicas, {}});
  if (g.description()) head.stored_description_topology_epoch = g.description()->topology_epoch;
  add_record(out, record_kind::streams_group, group, head);
  if (g.topology()) add_topology(out, group, *g.topology());
  for (const auto& [id, m] : g.members()) add_member(out, group, *m);
  for (const auto& [id, m] : g.members()) add_target(out, group, *m);
  protocol::consumer_group_target_assignment_metadata_value target;
  target.assignment_epoch = g.head().assignment_epoch;
  add_record(out, record_kind::streams_target, group, target);
  for (const auto& [id, m] : g.members()) add_current(out, group, *m);
}

}  // namespace jackdaw::coordinator
