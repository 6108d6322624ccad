#include "jackdaw/events/log_limiter.hpp"

#include <algorithm>
#include <utility>

namespace jackdaw::events {
namespace {

std::string resource_name(const event& e) {
  for (const auto* key : {"subject", "group", "topic", "resource", "user", "token_id", "link"}) {
    if (const auto* name = e.text(key)) return *name;
  }
  return {};
}

// The fields that say what was done and by whom, as opposed to those of the individual resource.
std::vector<field> common_fields(const event& e) {
  static constexpr std::string_view keys[] = {
      "principal",     "reason",       "broker",     "key",      "new",           "permission", "operation",
      "resource_type", "pattern_type", "mechanism",  "deletion", "compatibility", "mode",       "owner",
      "added",         "removed",      "old_leader", "link",     "state"};
  std::vector<field> common;
  for (const auto& f : e.fields) {
    const bool is_common = std::find(std::begin(keys), std::end(keys), f.key) != std::end(keys) ||
                           f.key.starts_with("acl_") || (f.key == "client" && e.text("principal") != nullptr);
    if (is_common) common.push_back(f);
  }
  return common;
}

}  // namespace

bool log_limiter::summary::has_room_for(const std::string& name) const {
  return names.contains(name) || name_bytes + name.size() <= value_bytes_max;
}

event log_limiter::summary::to_event(event_type type) const {
  event e(type);
  e.with("summarized_events", events);
  if (partitions != 0) e.with("partition_count", partitions);
  e.fields.insert(e.fields.end(), change.begin(), change.end());
  std::string list;
  for (const auto& name : names) list += list.empty() ? name : ',' + name;
  return e.with_optional("names", list);
}

log_limiter::summary* log_limiter::type_state::summary_for(const std::vector<field>& change) {
  for (auto& s : summaries) {
    if (s.change == change) return &s;
  }
  return summaries.size() < summaries_max || change.empty() ? &summaries.emplace_back(summary{change}) : nullptr;
}

event_list log_limiter::add(const event& e) {
  const auto& policy = info_of(e.type).log;
  auto& state = by_type_[e.type];
  if (state.logged++ < policy.burst) return {e};
  const auto name = resource_name(e);
  // Escapes could push other names out of the list, and a comma could imitate one.
  const bool is_listable = !needs_quotes(name) && name.find(',') == std::string::npos && name.size() < value_bytes_max;
  if (policy.is_audited && !is_listable) return {e};
  auto* sum = state.summary_for(common_fields(e));
  if (policy.is_audited && sum == nullptr) return {e};
  if (sum == nullptr) sum = state.summary_for({});
  event_list full;
  if (policy.is_audited && !sum->has_room_for(name))
    full.push_back(std::exchange(*sum, summary{sum->change}).to_event(e.type));
  ++sum->events;
  if (const auto* partitions = e.number("partition_count")) sum->partitions += *partitions;
  if (is_listable && sum->has_room_for(name) && sum->names.insert(name).second) sum->name_bytes += name.size() + 1;
  return full;
}

event_list log_limiter::end_window() {
  event_list lines;
  for (const auto& [type, state] : std::exchange(by_type_, {})) {
    for (const auto& s : state.summaries) lines.push_back(s.to_event(type));
  }
  return lines;
}

}  // namespace jackdaw::events
