// jackdaw schema level|mode: what holds for a subject, a context, or all.
#include <boost/json/object.hpp>

#include "registry_client.hpp"
#include "schema.hpp"
#include "schema_text.hpp"

namespace jackdaw::cli {

namespace {

struct setting_options {
  std::string scope;
  std::string value;
  bool unset = false;
};

// One of the two things that a registry lets users set, and how it calls them.
struct setting {
  std::string path;
  const char* sent;
  const char* shown;
  std::string_view (*meaning)(std::string_view value) noexcept;
};

std::string_view meaning_of_mode(std::string_view mode) noexcept {
  if (mode == "READWRITE") return "schemas can be read and registered";
  if (mode == "READONLY" || mode == "READONLY_OVERRIDE") return "schemas can be read but not registered";
  if (mode == "IMPORT") return "schemas can be imported with their existing IDs";
  return "";
}

const setting level_setting{"config", "compatibility", "compatibilityLevel", meaning_of};
const setting mode_setting{"mode", "mode", "mode", meaning_of_mode};

void show_or_change(context& ctx, const setting& what, const setting_options& o) {
  if (o.unset && !o.value.empty()) throw usage("--set and --unset are mutually exclusive");
  auto registry = connect_registry(ctx);
  registry_question question{.path = {what.path}};
  if (!o.scope.empty()) question.path.push_back(o.scope);
  if (o.unset || !o.value.empty()) {
    auto change = question;
    change.method = o.unset ? "DELETE" : "PUT";
    if (!o.unset) change.body = boost::json::object{{what.sent, o.value}};
    registry.get(change);
  }
  question.query.emplace_back("defaultToGlobal", "true");
  const auto shown = registry.get(question);
  const auto value = text_at(shown, what.shown);
  table rows({{"subject"}, {&what == &level_setting ? "level" : "mode"}, {"meaning"}});
  rows.add({o.scope.empty() ? cell() : o.scope, value, std::string(what.meaning(value))});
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
      [](context& c, const setting_options& o) { return show_or_change(c, level_setting, o); });
  add_verb<setting_options>(
      noun, ctx, "mode", "Show or set the mode of the registry or a subject",
      [](command verb, setting_options& o) { declare_setting(verb, o, "READWRITE, READONLY or IMPORT"); },
      [](context& c, const setting_options& o) { return show_or_change(c, mode_setting, o); });
}

}  // namespace jackdaw::cli
