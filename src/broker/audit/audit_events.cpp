#include "audit_events.hpp"

#include <string>
#include <string_view>

namespace jackdaw::broker {
namespace {

audit::activity activity_of_event(std::string_view name) noexcept {
  if (name.ends_with("_created") || name.ends_with("_registered")) return audit::activity::create;
  return name.ends_with("_deleted") || name.ends_with("_removed") ? audit::activity::remove : audit::activity::update;
}

}  // namespace

std::optional<audit::record> audit_record_of(const events::event& e) {
  using events::event_type;
  const auto text_of = [&e](std::string_view key) {
    const auto* text = e.text(key);
    return text != nullptr ? *text : std::string();
  };
  // The record of the Produce request already has the offsets.
  const bool is_admin_change = e.type != event_type::rebalance_started && e.type != event_type::rebalance_completed &&
                               e.type != event_type::records_produced;
  if (!is_admin_change || e.text("principal") == nullptr) return std::nullopt;
  const auto name = events::info_of(e.type).name;
  audit::record entry{
      .time = e.time,
      .who = {.principal = text_of("principal"), .host = text_of("client"), .client_id = text_of("client_id")},
      .operation = std::string(name),
      .action = activity_of_event(name),
      .detail = to_string(e)};
  for (const char* type : {"topic", "group", "transactional_id", "user", "subject", "link", "feature"}) {
    if (const auto* resource = e.text(type)) entry.resources.push_back({type, *resource});
  }
  return entry;
}

}  // namespace jackdaw::broker
