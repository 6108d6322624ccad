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
  if (mode == "READWRITE") return "schemas are read and registered";
  if (mode == "READONLY" || mode == "READONLY_OVERRIDE") return "schemas are only read";
  if (mode == "IMPORT") return "schemas are registered with ids of their own, by an import";
  return "";
}

const setting level_setting{"config", "compatibility", "compatibilityLevel", meaning_of};
const setting mode_setting{"mode", "mode", "mode", meaning_of_mode};

void show_or_change(context& ctx, const setting& what, const setting_options& o) {
  if (o.unset && !o.value.empty()) throw usage("give one of --set and --unset");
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
  verb.add_option("subject", o.scope, "Or a context, as in :.sales: ; else what holds where nothing else is set");
  verb.add_option("--set", o.value, values);
  verb.add_flag("--unset", o.unset, "What holds for all holds for it, too");
}

}  // namespace

void add_schema_settings(command noun, context& ctx) {
  add_verb<setting_options>(
      noun, ctx, "level", "Shows or sets which schemas fit those before them",
      [](command verb, setting_options& o) {
        declare_setting(verb, o, "NONE, BACKWARD, FORWARD or FULL; all but NONE with _TRANSITIVE, too");
      },
      [](context& c, const setting_options& o) { return show_or_change(c, level_setting, o); });
  add_verb<setting_options>(
      noun, ctx, "mode", "Shows or sets whether schemas may be registered",
      [](command verb, setting_options& o) { declare_setting(verb, o, "READWRITE, READONLY or IMPORT"); },
      [](context& c, const setting_options& o) { return show_or_change(c, mode_setting, o); });
}

}  // namespace jackdaw::cli
