// Events of the schema registry.
#include "derive.hpp"
#include "jackdaw/metadata/registry_changes.hpp"
#include "jackdaw/registry/rights.hpp"
#include "value_lists.hpp"

namespace jackdaw::broker {
namespace {

using events::event_type;

struct schema_event_builder {
  events::event_list out;

  void operator()(const auto&) {}

  void operator()(const metadata::subject_version_stored& r) {
    add(event_type::schema_registered, r.subject).with("version", r.version).with("schema_id", r.schema_id);
  }

  void operator()(const metadata::subject_versions_deleted& r) {
    std::string versions;
    for (const auto version : r.versions) append_to_list(versions, std::to_string(version));
    auto& e = add(event_type::schema_deleted, r.subject).with("versions", versions);
    e.with("deletion", r.is_permanent ? "permanent" : "soft");
  }

  void operator()(const metadata::registry_settings_stored& r) {
    if (r.scope.starts_with('\x1f')) return;  // an internal scope that accompanies the one that the client changed
    const auto level = r.settings ? r.settings->compatibility_level : std::nullopt;
    add(event_type::schema_config_changed, r.scope).with("compatibility", level.value_or("[default]"));
  }

  void operator()(const metadata::registry_mode_stored& r) {
    add(event_type::schema_config_changed, r.scope).with("mode", r.mode.value_or("[default]"));
  }

  // As in the registry, the subject's topic decides which callers may see the event.
  events::event& add(event_type type, std::string_view subject) {
    return out.emplace_back(type).with_optional("subject", subject).with_optional("topic", registry::topic_of(subject));
  }
};

}  // namespace

events::event_list derive_schema_events(record_span records, const events::origin& from) {
  schema_event_builder builder;
  for (const auto& r : records) {
    if (const auto* changed = std::get_if<metadata::registry_changed>(&r)) std::visit(builder, changed->change->what);
  }
  for (auto& e : builder.out) e.with(from);
  return std::move(builder.out);
}

}  // namespace jackdaw::broker
