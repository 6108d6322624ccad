#include "group_membership.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "jackdaw/coordinator/group_repair.hpp"
#include "jackdaw/coordinator/streams/wire_topology.hpp"
#include "jackdaw/protocol/messages/consumer_group_current_member_assignment_value.hpp"
#include "jackdaw/protocol/messages/consumer_group_member_metadata_key.hpp"
#include "jackdaw/protocol/messages/consumer_group_member_metadata_value.hpp"
#include "jackdaw/protocol/messages/consumer_group_metadata_value.hpp"
#include "jackdaw/protocol/messages/consumer_group_target_assignment_member_value.hpp"
#include "jackdaw/protocol/messages/consumer_group_target_assignment_metadata_value.hpp"
#include "jackdaw/protocol/messages/streams_group_current_member_assignment_value.hpp"
#include "jackdaw/protocol/messages/streams_group_member_metadata_value.hpp"
#include "jackdaw/protocol/messages/streams_group_metadata_value.hpp"
#include "jackdaw/protocol/messages/streams_group_target_assignment_member_value.hpp"
#include "jackdaw/protocol/messages/streams_group_topology_value.hpp"

namespace jackdaw::migration {

using coordinator::record_kind;

void membership_index::add(const live_record& record, bool has_id) {
  auto& of_type = records_[static_cast<record_kind>(record.type)];
  if (!has_id) {
    of_type[{}] = &record;
  } else if (protocol::consumer_group_member_metadata_key key; decode_state_message(record.key, 0, key)) {
    of_type[key.member_id] = &record;
  } else {
    has_invalid_records_ = true;
  }
}

namespace {

template <class Member, class Value>
Member identified_member(std::string_view id, const Value& value) {
  Member m;
  m.member_id = id;
  m.instance_id = value.instance_id;
  m.rack = value.rack_id;
  m.client_id = value.client_id;
  m.client_host = value.client_host;
  m.rebalance_timeout_ms = value.rebalance_timeout_ms;
  return m;
}

// Returns false for an unknown state.
template <class Member, class Value>
bool set_member_epochs(Member& m, const Value& current, int first_state) {
  constexpr int state_count = 3;
  if (current.state < first_state || current.state >= first_state + state_count) return false;
  m.state = static_cast<decltype(m.state)>(current.state - first_state);
  m.epoch = current.member_epoch;
  m.previous_epoch = current.previous_member_epoch;
  return true;
}

// Kafka versions without assignment epochs (KIP-1251) accept commits only with the current member epoch.
template <class Entry>
std::int32_t assignment_epoch_at(const Entry& entry, std::size_t index, std::int32_t member_epoch) {
  if constexpr (requires { entry.assignment_epochs; }) {
    if (entry.assignment_epochs && entry.assignment_epochs->size() == entry.partitions.size())
      return (*entry.assignment_epochs)[index];
  }
  return std::max(member_epoch, 0);
}

std::int32_t target_epoch_in(membership_index& records, record_kind type) {
  const auto target = records.find<protocol::consumer_group_target_assignment_metadata_value>(type);
  return target ? target->assignment_epoch : 0;
}

// ---- consumer groups

// Appends the assignment epochs to `epochs`, in the order of the result.
template <class Entry>
std::vector<metadata::topic_partitions> sorted_assignment(const std::vector<Entry>& entries, std::int32_t member_epoch,
                                                          std::vector<std::int32_t>& epochs) {
  std::map<std::pair<uuid, partition_id>, std::int32_t> sorted;
  for (const auto& entry : entries) {
    for (std::size_t i = 0; i < entry.partitions.size(); ++i)
      sorted[{entry.topic_id, entry.partitions[i]}] = assignment_epoch_at(entry, i, member_epoch);
  }
  std::vector<metadata::topic_partitions> list;
  for (const auto& [at, epoch] : sorted) {
    if (list.empty() || list.back().topic != at.first) list.push_back({at.first, {}});
    list.back().partitions.push_back(at.second);
    epochs.push_back(epoch);
  }
  return list;
}

std::optional<metadata::consumer_member> import_consumer_member(membership_index& records, std::string_view id) {
  using target_value = protocol::consumer_group_target_assignment_member_value;
  using current_value = protocol::consumer_group_current_member_assignment_value;
  const auto value = records.find<protocol::consumer_group_member_metadata_value>(record_kind::consumer_member, id);
  if (!value) return std::nullopt;
  auto m = identified_member<metadata::consumer_member>(id, *value);
  m.topics = coordinator::ascending_names(value->subscribed_topic_names);
  m.topic_regex = value->subscribed_topic_regex.value_or("");
  m.assignor = value->server_assignor;
  // An absent tagged field decodes as an empty struct.
  if (const auto& classic = value->classic_member_metadata; classic && !classic->supported_protocols.empty()) {
    m.classic_session_timeout_ms = std::max(classic->session_timeout_ms, 0);
    for (const auto& p : classic->supported_protocols)
      m.classic_protocols.push_back({std::string(p.name), {p.metadata.begin(), p.metadata.end()}});
  }
  if (const auto target = records.find<target_value>(record_kind::consumer_member_target, id)) {
    std::vector<std::int32_t> unused;
    m.target = sorted_assignment(target->topic_partitions, 0, unused);
  }
  if (const auto current = records.find<current_value>(record_kind::consumer_member_current, id)) {
    if (!set_member_epochs(m, *current, 0)) return std::nullopt;
    m.assigned = sorted_assignment(current->assigned_partitions, m.epoch, m.since_epochs);
    m.to_revoke = sorted_assignment(current->partitions_pending_revocation, m.epoch, m.since_epochs);
  }
  return m;
}

// Kafka does not store the assignor. The next assignment also applies group.consumer.assignors.
std::string preferred_assignor(const std::vector<metadata::consumer_member>& members) {
  const auto votes = [&members](std::string_view name) {
    return std::ranges::count_if(members, [name](const auto& m) { return m.assignor == name; });
  };
  return votes("range") > votes("uniform") ? "range" : "uniform";
}

// ---- streams groups

template <class Entries>
metadata::task_list sorted_tasks(const Entries& active, const Entries& standby, const Entries& warmup,
                                 std::int32_t member_epoch) {
  metadata::task_list list;
  const auto add = [&](const Entries& entries, metadata::task_role role) {
    for (const auto& entry : entries) {
      for (std::size_t i = 0; i < entry.partitions.size(); ++i) {
        if (entry.partitions[i].value() < 0) continue;
        list.push_back({{std::string(entry.subtopology_id), entry.partitions[i]},
                        role,
                        assignment_epoch_at(entry, i, member_epoch)});
      }
    }
  };
  add(active, metadata::task_role::active);
  add(standby, metadata::task_role::standby);
  add(warmup, metadata::task_role::warmup);
  std::ranges::stable_sort(list, {}, &metadata::held_task::id);
  list.erase(std::unique(list.begin(), list.end(), [](const auto& a, const auto& b) { return a.id == b.id; }),
             list.end());
  return list;
}

std::optional<metadata::streams_member> import_streams_member(membership_index& records, std::string_view id) {
  using target_value = protocol::streams_group_target_assignment_member_value;
  using current_value = protocol::streams_group_current_member_assignment_value;
  const auto value = records.find<protocol::streams_group_member_metadata_value>(record_kind::streams_member, id);
  if (!value) return std::nullopt;
  auto m = identified_member<metadata::streams_member>(id, *value);
  m.process_id = value->process_id;
  m.topology_epoch = value->topology_epoch;
  m.client_tags = coordinator::ascending_pairs(value->client_tags);
  if (const auto& at = value->user_endpoint) m.endpoint = metadata::streams_endpoint{std::string(at->host), at->port};
  if (const auto target = records.find<target_value>(record_kind::streams_member_target, id))
    m.target = sorted_tasks(target->active_tasks, target->standby_tasks, target->warmup_tasks, 0);
  if (const auto current = records.find<current_value>(record_kind::streams_member_current, id)) {
    if (!set_member_epochs(m, *current, coordinator::first_streams_member_state)) return std::nullopt;
    m.assigned = sorted_tasks(current->active_tasks, current->standby_tasks, current->warmup_tasks, m.epoch);
    m.to_revoke = sorted_tasks(current->active_tasks_pending_revocation, current->standby_tasks_pending_revocation,
                               current->warmup_tasks_pending_revocation, m.epoch);
  }
  return m;
}

std::shared_ptr<const metadata::streams_topology> import_topology(membership_index& records) {
  const auto value = records.find<protocol::streams_group_topology_value>(record_kind::streams_topology);
  if (!value) return nullptr;
  metadata::streams_topology topology{value->epoch, {}};
  for (const auto& from : value->subtopologies) {
    auto& to = topology.subtopologies.emplace_back(coordinator::subtopology_of(from));
    if (!from.source_topic_regex.empty() || !coordinator::add_copartitioned(from, to)) return nullptr;
  }
  std::ranges::sort(topology.subtopologies, {}, &metadata::streams_subtopology::id);
  return std::make_shared<const metadata::streams_topology>(std::move(topology));
}

std::int32_t standby_replicas_in(const protocol::streams_group_metadata_value& value) {
  std::int32_t count = 0;
  if (!value.last_assignment_configs) return count;
  for (const auto& config : *value.last_assignment_configs) {
    if (config.key == "num.standby.replicas")
      std::from_chars(config.value.data(), config.value.data() + config.value.size(), count);
  }
  return count;
}

}  // namespace

metadata::consumer_group_change import_consumer_group(membership_index& records) {
  metadata::consumer_group_change group;
  if (const auto value = records.find<protocol::consumer_group_metadata_value>(record_kind::consumer_group))
    group.head.group_epoch = value->epoch;
  group.head.assignment_epoch = target_epoch_in(records, record_kind::consumer_target);
  for (const auto& [id, record] : records.all(record_kind::consumer_member)) {
    if (auto member = import_consumer_member(records, id)) group.members.push_back(std::move(*member));
  }
  coordinator::repair_group(group);
  group.head.assignor = preferred_assignor(group.members);
  // Kafka resolves a new regular expression in the background, and only then increments the group epoch.
  const bool is_resolving = std::ranges::any_of(group.members, [&records](const auto& m) {
    return !m.topic_regex.empty() && !records.all(record_kind::consumer_pattern).contains(m.topic_regex);
  });
  if (is_resolving && group.head.group_epoch == group.head.assignment_epoch) ++group.head.group_epoch;
  return group;
}

metadata::streams_group_change import_streams_group(membership_index& records) {
  metadata::streams_group_change group;
  auto& head = group.members.head;
  if (const auto value = records.find<protocol::streams_group_metadata_value>(record_kind::streams_group)) {
    head.group_epoch = value->epoch;
    head.standby_replicas = standby_replicas_in(*value);
  }
  head.assignment_epoch = target_epoch_in(records, record_kind::streams_target);
  group.topology = import_topology(records);
  for (const auto& [id, record] : records.all(record_kind::streams_member)) {
    if (auto member = import_streams_member(records, id)) group.members.members.push_back(std::move(*member));
  }
  coordinator::repair_group(group);
  // Kafka does not store this epoch. With 0, a new member would not receive the endpoints.
  head.endpoint_epoch = head.group_epoch;
  return group;
}

}  // namespace jackdaw::migration
