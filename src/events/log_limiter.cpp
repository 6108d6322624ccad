#include "jackdaw/events/log_limiter.hpp"

#include <utility>

namespace jackdaw::events {

bool log_limiter::admit(const event& e) {
  auto& state = by_type_[e.type];
  if (state.logged < info_of(e.type).log_burst) {
    ++state.logged;
    return true;
  }
  const auto* principal = e.text("principal");
  const bool has_own_summary =
      principal != nullptr && (state.by_principal.size() < principals_max || state.by_principal.contains(*principal));
  auto& sum = state.by_principal[has_own_summary ? *principal : std::string()];
  ++sum.events;
  if (const auto* partitions = e.number("partition_count")) sum.partitions += *partitions;
  if (const auto* name = e.text("group") != nullptr ? e.text("group") : e.text("topic")) {
    if (sum.first.empty()) sum.first = *name;
    sum.last = *name;
  }
  return false;
}

event_list log_limiter::end_window() {
  event_list summaries;
  for (const auto& [type, state] : std::exchange(by_type_, {})) {
    for (const auto& [principal, sum] : state.by_principal) {
      auto& e = summaries.emplace_back(type).with("summarized_events", sum.events);
      if (sum.partitions != 0) e.with("partition_count", sum.partitions);
      e.with_optional("first", sum.first).with_optional("last", sum.last).with_optional("principal", principal);
    }
  }
  return summaries;
}

}  // namespace jackdaw::events
