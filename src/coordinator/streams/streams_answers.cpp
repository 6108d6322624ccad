// What a streams group answers its members, and how it is described.
#include <algorithm>
#include <map>
#include <utility>

#include "assignment_context.hpp"

namespace jackdaw::coordinator {

using metadata::streams_member;
using metadata::streams_member_state;
using metadata::streams_topology;
using metadata::task_role;
using protocol::error_code;

namespace {

// Of all members together, if no interval is configured.
constexpr std::size_t heartbeats_per_second = 1000;

using shares = std::map<std::string, std::vector<partition_id>>;

std::vector<topic_share> to_list(shares from) {
  std::vector<topic_share> all;
  for (auto& [topic, partitions] : from) {
    std::sort(partitions.begin(), partitions.end());
    all.push_back({topic, std::move(partitions)});
  }
  return all;
}

// The partitions that a member's tasks read. A standby counts, too: it has the state made from them.
endpoint_share share_of(const streams_member& m, const streams_topology& topology, const metadata::image& image) {
  shares active;
  shares standby;
  for (const auto& held : m.assigned) {
    const auto* s = find_subtopology(topology, held.id.subtopology);
    if (s == nullptr) continue;
    auto& to = held.role == task_role::active ? active : standby;
    const auto add = [&](const std::string& topic) {
      if (held.id.partition.value() < partitions_of(image, topic).value_or(0)) to[topic].push_back(held.id.partition);
    };
    for (const auto& topic : s->source_topics) add(topic);
    for (const auto& topic : s->repartition_sources) add(topic.name);
  }
  return {*m.endpoint, to_list(std::move(active)), to_list(std::move(standby))};
}

}  // namespace

streams_answer streams_group::answer(const assignment_context& t, const streams_heartbeat& r,
                                     const streams_member* before) const {
  const auto& head = t.draft.head;
  const auto& m = *t.draft.find(r.member_id);
  streams_answer a;
  a.member_id = m.member_id;
  a.member_epoch = m.epoch;
  const bool has_all = is_reconciled(m, head) && head.group_epoch == head.assignment_epoch;
  a.heartbeat_interval_ms = t.settings.heartbeat_interval_ms.value_or(
      has_all ? heartbeat_pace_ms(t.around.members, heartbeats_per_second) : heartbeat_fastest_ms);
  a.acceptable_recovery_lag = t.settings.acceptable_recovery_lag;
  a.task_offset_interval_ms = t.settings.task_offset_interval_ms;
  a.status = status_of(t, m);
  // A member is told its tasks again until it has given back what it was asked for, and if it may have missed an
  // answer.
  const bool is_news = before == nullptr || before->assigned != m.assigned || r.owned || r.member_epoch != m.epoch ||
                       m.state == streams_member_state::unrevoked_tasks;
  if (is_news) a.tasks = m.assigned;
  a.wants_description = wants_description(t);
  a.endpoint_epoch = head.endpoint_epoch;
  if (r.endpoint_epoch != head.endpoint_epoch) {
    a.endpoints.emplace();
    for (const auto* each : t.draft.members()) {
      if (each->endpoint) a.endpoints->push_back(share_of(*each, *t.draft.topology, *t.around.image));
    }
  }
  if (resolved_) a.to_create = resolved_->to_create;
  return a;
}

bool streams_group::wants_description(const assignment_context& t) const noexcept {
  const auto& known = stored().description();
  return !known || known->topology_epoch != t.draft.topology->epoch;
}

std::vector<status_report> streams_group::status_of(const assignment_context& t, const streams_member& m) const {
  std::vector<status_report> all;
  const auto& head = t.draft.head;
  const auto epoch = t.draft.topology->epoch;
  if (m.topology_epoch < epoch)
    all.push_back({streams_status::stale_topology, "Stale topology: the member has topology epoch " +
                                                       std::to_string(m.topology_epoch) + ", but the group has epoch " +
                                                       std::to_string(epoch) + "."});
  if (resolved_) all.insert(all.end(), resolved_->problems.begin(), resolved_->problems.end());
  if (!head.shutdown_by.empty())
    all.push_back(
        {streams_status::shutdown_application, "Member " + head.shutdown_by + " requested an application shutdown."});
  if (delayed_until_ && head.group_epoch != head.assignment_epoch)
    all.push_back(
        {streams_status::assignment_delayed, "Task assignment is delayed to give other members time to join."});
  std::string missing;
  for (const auto& tag : t.settings.rack_tags) {
    const bool has =
        std::any_of(m.client_tags.begin(), m.client_tags.end(), [&](const auto& p) { return p.first == tag; });
    if (!has) missing += (missing.empty() ? "" : ", ") + tag;
  }
  if (!missing.empty())
    all.push_back({streams_status::missing_client_tags,
                   "The member is missing client tags required for rack-aware standby assignment: " + missing + "."});
  return all;
}

// ---- for commits and describing

error_code streams_group::check_commit(const member_claim& claim, now_t /*now*/) {
  const auto& group = stored();
  if (claim.generation < 0 && group.members().empty()) return error_code::none;
  const auto* m = group.find(claim.member_id);
  if (m == nullptr) return error_code::unknown_member_id;
  if (!claim.knows_epochs) return error_code::unsupported_version;
  const bool may_be = claim.generation == m->epoch || (claim.generation > 0 && claim.generation < m->epoch);
  return may_be ? error_code::none : error_code::stale_member_epoch;
}

// The member's epoch may have risen while the commit was on its way.
offset_check streams_group::may_commit(const member_claim& claim) const {
  const auto& group = stored();
  const auto* m = group.find(claim.member_id);
  if (m == nullptr || claim.generation == m->epoch || !group.topology()) return nullptr;
  std::multimap<std::string_view, std::string_view> readers;  // subtopologies, by topic
  for (const auto& s : group.topology()->subtopologies) {
    for (const auto& topic : s.source_topics) readers.emplace(topic, s.id);
    for (const auto& topic : s.repartition_sources) readers.emplace(topic.name, s.id);
  }
  return [m, readers = std::move(readers), epoch = claim.generation](const metadata::committed_offset& o) {
    const auto has_had = [&](const metadata::task_list& list, std::string_view subtopology) {
      const auto* held = find_task(list, {std::string(subtopology), o.partition});
      return held != nullptr && held->role == task_role::active && held->since_epoch <= epoch;
    };
    const auto [from, to] = readers.equal_range(o.topic);
    const bool is_allowed = std::any_of(
        from, to, [&](const auto& r) { return has_had(m->assigned, r.second) || has_had(m->to_revoke, r.second); });
    return is_allowed ? error_code::none : error_code::stale_member_epoch;
  };
}

const char* state_name(const stored_streams_group& group) noexcept {
  return !group.members().empty() && group.head().sizes.empty() ? "NotReady" : reconciliation_state(group);
}

const char* state_name(const streams_group& group) noexcept { return state_name(group.stored()); }

group_description describe(const streams_group& group) {
  auto d = describe_assigned(group, &group.stored());
  d.topics = use_of_offsets(group).topics.value_or(std::set<std::string>{});
  return d;
}

offsets_use use_of_offsets(const streams_group& group) {
  offsets_use use;
  use.has_members = !group.stored().members().empty();
  use.is_by_topic = true;
  use.is_settled = true;
  if (!use.has_members) return use;
  for (const auto& s : group.stored().topology()->subtopologies) {
    use.topics->insert(s.source_topics.begin(), s.source_topics.end());
    for (const auto& t : s.repartition_sources) use.topics->insert(t.name);
  }
  return use;
}

}  // namespace jackdaw::coordinator
