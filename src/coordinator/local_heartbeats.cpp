#include "jackdaw/coordinator/local_heartbeats.hpp"

#include <algorithm>
#include <set>

#include "consumer/group_configs.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/coordinator/share/share_group.hpp"
#include "jackdaw/coordinator/streams/streams_settings.hpp"

namespace jackdaw::coordinator {
namespace {

// No assignment can change during an outage. The interval only limits how late a member notices its end.
std::int32_t outage_interval_ms(std::int32_t session_timeout_ms) { return std::clamp(session_timeout_ms / 3, 1, 3000); }

// Clients omit a field that has not changed.
template <class Sent, class Stored>
bool is_unchanged(const std::optional<Sent>& sent, const Stored& stored) {
  return !sent || *sent == stored;
}

bool is_same_subscription(const std::optional<std::vector<std::string>>& sent, const std::vector<std::string>& stored) {
  return !sent || std::ranges::equal(std::set<std::string>(sent->begin(), sent->end()), stored);
}

bool owns_assigned_tasks(const streams_heartbeat& request, const metadata::streams_member& member) {
  const auto is_same = [](const auto& a, const auto& b) { return a.id == b.id && a.role == b.role; };
  return !request.owned || std::ranges::equal(*request.owned, member.assigned, is_same);
}

// The fields that consumer and streams groups share.
template <class Request, class Member>
bool is_stable_member(const Request& request, std::int32_t epoch, const Member* member) {
  return member != nullptr && epoch > joining_epoch && epoch == member->epoch &&
         member->state == decltype(member->state)::stable && is_unchanged(request.instance_id, member->instance_id) &&
         is_unchanged(request.rack, member->rack) &&
         (request.rebalance_timeout_ms == -1 || request.rebalance_timeout_ms == member->rebalance_timeout_ms);
}

// Consumer groups can contain classic members, too.
bool is_current_classic_member(const group_entry* entry, const member_claim& request) {
  if (const auto* mixed = stored_as<stored_consumer_group>(entry)) {
    const auto* member = mixed->find(request.member_id);
    return member != nullptr && member->is_classic() && member->epoch == request.generation &&
           is_unchanged(request.instance_id, member->instance_id);
  }
  const auto* stored = entry != nullptr ? entry->stored() : nullptr;
  if (stored == nullptr || stored->generation != request.generation) return false;
  return std::ranges::any_of(stored->members, [&request](const auto& member) {
    return member.member_id == request.member_id && is_unchanged(request.instance_id, member.instance_id);
  });
}

}  // namespace

std::optional<protocol::error_code> local_heartbeat(const local_groups& groups, const std::string& group,
                                                    const member_claim& request) {
  if (!is_current_classic_member(groups.committed.find(group), request)) return std::nullopt;
  return protocol::error_code::none;
}

std::optional<consumer_answer> local_heartbeat(const local_groups& groups, const std::string& group,
                                               const consumer_heartbeat& request) {
  const auto* stored = stored_as<stored_consumer_group>(groups.committed.find(group));
  const auto* member = stored != nullptr ? stored->find(request.member_id) : nullptr;
  if (!is_stable_member(request, request.epoch, member) || member->is_classic()) return std::nullopt;
  if (!is_same_subscription(request.topics, member->topics) ||
      !is_unchanged(request.topic_regex, member->topic_regex) || !is_unchanged(request.assignor, member->assignor) ||
      !is_unchanged(request.owned, member->assigned))
    return std::nullopt;
  const group_configs configs(groups.around, group);
  consumer_answer response;
  response.member_id = member->member_id;
  response.epoch = member->epoch;
  response.heartbeat_interval_ms =
      configs.heartbeat_interval_ms().value_or(outage_interval_ms(configs.session_timeout_ms()));
  return response;
}

std::optional<share_answer> local_heartbeat(const local_groups& groups, const std::string& group,
                                            const share_heartbeat& request) {
  const auto* stored = stored_as<stored_share_group>(groups.committed.find(group));
  const auto* member = stored != nullptr ? stored->find(request.member_id) : nullptr;
  // Member epochs are not stored. A new coordinator also accepts any epoch up to the group's.
  if (member == nullptr || request.member_epoch <= joining_epoch || request.member_epoch > stored->head().group_epoch)
    return std::nullopt;
  if (!is_same_subscription(request.topics, member->topics) || !is_unchanged(request.rack, member->rack))
    return std::nullopt;
  const auto config = share_config_of(group, groups.around);
  share_answer response;
  response.member_epoch = request.member_epoch;
  response.heartbeat_interval_ms = config.heartbeat_interval_ms;
  return response;
}

std::optional<streams_answer> local_heartbeat(const local_groups& groups, const std::string& group,
                                              const streams_heartbeat& request) {
  const auto* stored = stored_as<stored_streams_group>(groups.committed.find(group));
  const auto* member = stored != nullptr ? stored->find(request.member_id) : nullptr;
  if (!is_stable_member(request, request.member_epoch, member)) return std::nullopt;
  // The response has no status, which would hide a shutdown request or missing topics.
  if (!stored->head().shutdown_by.empty() || stored->head().sizes.empty()) return std::nullopt;
  if (request.asks_shutdown || request.topology || !owns_assigned_tasks(request, *member) ||
      !is_unchanged(request.process_id, member->process_id) || !is_unchanged(request.endpoint, member->endpoint) ||
      !is_unchanged(request.client_tags, member->client_tags))
    return std::nullopt;
  const auto settings = streams_settings_of(group, *groups.around.image, groups.around.settings.broker_configs);
  streams_answer response;
  response.member_id = member->member_id;
  response.member_epoch = member->epoch;
  response.heartbeat_interval_ms =
      settings.heartbeat_interval_ms.value_or(outage_interval_ms(settings.session_timeout_ms));
  response.acceptable_recovery_lag = settings.acceptable_recovery_lag;
  response.task_offset_interval_ms = settings.task_offset_interval_ms;
  response.endpoint_epoch = request.endpoint_epoch;
  return response;
}

}  // namespace jackdaw::coordinator
