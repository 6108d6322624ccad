// jackdaw schema level|mode: what holds for a subject, a context, or all.
#include "jackdaw/admin/schemas.hpp"
#include "registry_client.hpp"
#include "schema.hpp"

namespace jackdaw::cli {

namespace {

struct setting_options {
  std::string scope;
  std::string value;
  bool unset = false;
};

std::string_view meaning_of_mode(std::string_view mode) noexcept {
  if (mode == "READWRITE") return "schemas can be read and registered";
  if (mode == "READONLY" || mode == "READONLY_OVERRIDE") return "schemas can be read but not registered";
  if (mode == "IMPORT") return "schemas can be imported with their existing IDs";
  return "";
}

void show_or_change(context& ctx, registry_setting what, const setting_options& o) {
  if (o.unset && !o.value.empty()) throw usage("--set and --unset are mutually exclusive");
  auto registry = connect_registry(ctx);
  if (o.unset) delete_setting(registry, what, o.scope);
  if (!o.value.empty()) change_setting(registry, what, o.scope, o.value);
  const auto value = fetch_setting(registry, what, o.scope);
  const bool is_level = what == registry_setting::level;
  table rows({{"subject"}, {is_level ? "level" : "mode"}, {"meaning"}});
  rows.add(
      {o.scope.empty() ? cell() : o.scope, value, std::string(is_level ? meaning_of(value) : meaning_of_mode(value))});
  ctx.print(rows);
}

void declare_setting(command verb, setting_options& o, const char* values) {
  verb.add_option("subject", o.scope, "Subject, or a context such as :.sales: (default: the global setting)");
  verb.add_option("--set", o.value, values);
  verb.add_flag("--unset", o.unset, "Remove the override and inherit the default");
}

}  // namespace

void add_schema_settings(command noun, context& ctx) {
  add_verb<setting_options>(
      noun, ctx, "level", "Show or set the compatibility level",
      [](command verb, setting_options& o) {
        declare_setting(verb, o, "NONE, BACKWARD, FORWARD or FULL; the last three accept a _TRANSITIVE suffix");
      },
      [](context& c, const setting_options& o) { return show_or_change(c, registry_setting::level, o); });
  add_verb<setting_options>(
      noun, ctx, "mode", "Show or set the mode of the registry or a subject",
      [](command verb, setting_options& o) { declare_setting(verb, o, "READWRITE, READONLY or IMPORT"); },
      [](context& c, const setting_options& o) { return show_or_change(c, registry_setting::mode, o); });
}

}  // namespace jackdaw::cli
