#include "audit_events.hpp"

#include <string>
#include <string_view>
#include <vector>

#include "audit_rules.hpp"
#include "jackdaw/security/acl_words.hpp"

namespace jackdaw::broker {
namespace {

audit::activity activity_of_event(std::string_view name) noexcept {
  if (name.ends_with("_created") || name.ends_with("_registered")) return audit::activity::create;
  return name.ends_with("_deleted") || name.ends_with("_removed") ? audit::activity::remove : audit::activity::update;
}

std::string text_of_field(const events::event& e, std::string_view key) {
  if (const auto* number = e.number(key)) return std::to_string(*number);
  const auto* text = e.text(key);
  return text != nullptr ? *text : std::string();
}

audit::resource resource_of_acl(const events::event& e, const std::string& name) {
  const auto type = security::resource_type_named(text_of_field(e, "resource_type"));
  audit::resource resource{std::string(audit_type_of(type.value_or(metadata::resource_type::cluster))), name};
  if (text_of_field(e, "pattern_type") == "PREFIXED") {
    resource.pattern = audit::prefixed_pattern;
  } else if (name == "*") {
    resource.pattern = audit::wildcard_pattern;
  }
  return resource;
}

std::vector<audit::resource> resources_of_event(const events::event& e) {
  std::vector<audit::resource> all;
  for (const auto& declared : events::info_of(e.type).resources) {
    const auto value = text_of_field(e, declared.key);
    if (value.empty() || !value.starts_with(declared.prefix)) continue;
    all.push_back(declared.type.empty()
                      ? resource_of_acl(e, value)
                      : audit::resource{std::string(declared.type), value.substr(declared.prefix.size())});
  }
  if (all.empty()) all.push_back({"cluster", std::string(metadata::cluster_resource)});
  return all;
}

}  // namespace

std::optional<audit::record> audit_record_of(const events::event& e) {
  using events::event_type;
  const auto text_of = [&e](std::string_view key) { return text_of_field(e, key); };
  // The record of the Produce request already has the offsets.
  const bool is_admin_change = e.type != event_type::rebalance_started && e.type != event_type::rebalance_completed &&
                               e.type != event_type::records_produced;
  if (!is_admin_change || e.text("principal") == nullptr) return std::nullopt;
  const auto name = events::info_of(e.type).name;
  return audit::record{
      .time = e.time,
      .who = {.principal = text_of("principal"), .host = text_of("client"), .client_id = text_of("client_id")},
      .operation = std::string(name),
      .action = activity_of_event(name),
      .resources = resources_of_event(e),
      .detail = to_string(e)};
}

}  // namespace jackdaw::broker
