#include "registry_import.hpp"

#include <boost/json/serialize.hpp>
#include <set>

#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"

namespace jackdaw::cli {

namespace {

namespace json = boost::json;

constexpr std::string_view import_mode = "IMPORT";

// "config" or "mode" of a scope; nothing where it has none of its own.
std::optional<json::value> read_own(registry_client& registry, const std::string& what, const std::string& scope) {
  registry_question question{.path = {what}};
  if (!scope.empty()) question.path.push_back(scope);
  auto answer = registry.ask(question);
  if (answer.status == 404) return std::optional<json::value>();
  if (answer.is_refusal()) throw refused(answer);
  return std::optional(std::move(answer.body));
}

std::vector<std::string> read_scopes(registry_client& registry, const registry_contents& found) {
  std::set<std::string> scopes{""};
  scopes.insert(found.scopes.begin(), found.scopes.end());
  const auto contexts = registry.ask({.path = {"contexts"}});
  if (!contexts.is_refusal() && contexts.body.is_array()) {
    for (const auto& context : contexts.body.get_array()) {
      if (context.is_string() && context.get_string() != ".")
        scopes.insert(':' + std::string(context.get_string()) + ':');
    }
  }
  // Older registries refuse this name; newer ones show their defaults there, which need no copy.
  const std::pair<const char*, json::object> defaults[] = {{"config", {{"compatibility", "BACKWARD"}}},
                                                           {"mode", {{"mode", "READWRITE"}}}};
  for (const auto& [what, unset] : defaults) {
    const auto answer = registry.ask({.path = {what, scope_of_all_contexts}});
    if (!answer.is_refusal() && sendable(answer.body) != unset) scopes.insert(scope_of_all_contexts);
  }
  for (const auto& [key, version] : found.versions) {
    scopes.insert(key.first);
    const auto* aliases = version.body.is_object() ? version.body.get_object().if_contains("aliases") : nullptr;
    if (aliases == nullptr || !aliases->is_array()) continue;
    for (const auto& alias : aliases->get_array())
      if (alias.is_string()) scopes.emplace(alias.get_string());
  }
  return std::vector<std::string>(scopes.begin(), scopes.end());
}

// A registry's own settings file may give a level that no scope shows as its own.
void read_levels_of_contexts(registry_client& registry, registry_contents& into) {
  for (const auto& scope : into.scopes) {
    if (scope.empty() || scope == scope_of_all_contexts || context_scope_of(scope) != scope) continue;
    const auto answer = registry.ask({.path = {"config", scope}, .query = {{"defaultToGlobal", "true"}}});
    if (!answer.is_refusal()) into.levels_of_contexts.emplace(scope, text_at(answer.body, "compatibilityLevel"));
  }
}

class registry_importer {
 public:
  registry_importer(registry_client& to, const registry_contents& from, const registry_contents& there,
                    const import_progress& on_progress)
      : to_(to), from_(from), there_(there), on_progress_(on_progress), plan_(plan_import(from, there)) {}

  refusals run() {
    open_scopes();
    auto copied = attempt([&] { return copy_versions(); });
    // Whatever became of the versions, nobody else could register any before this is done.
    auto settled = attempt([&] { return settle(copied && refusals_.empty()); });
    if (!settled) {
      throw failure{
          settled.error().status,
          settled.error().text + "; the registry may remain in IMPORT mode until you rerun this command successfully"};
    }
    if (!copied) throw failure(copied.error());
    return std::move(refusals_);
  }

 private:
  // What is refused is remembered, and the work goes on.
  void send(const version_key& about, const registry_question& question) {
    const auto answer = to_.ask(question);
    if (answer.is_refusal()) refusals_.emplace(about, answer.message);
  }

  void set_mode(const std::string& scope, const std::string* mode) {
    registry_question question{.method = mode ? "PUT" : "DELETE", .path = {"mode"}};
    if (!scope.empty()) question.path.push_back(scope);
    if (mode) {
      question.query = {{"force", "true"}};
      question.body = json::object{{"mode", *mode}};
    }
    return send({scope, 0}, question);
  }

  // Ids are given only in this mode. A subject's own mode counts more than that of its context.
  void open_scopes() {
    for (const auto* keys : {&plan_.registered, &plan_.deleted}) {
      for (const auto& [subject, version] : *keys) {
        opened_.insert(context_scope_of(subject));
        if (there_.modes.contains(subject)) opened_.insert(subject);
      }
    }
    // A read-only registry also rejects the settings.
    const auto global = there_.modes.find("");
    if (global != there_.modes.end() && global->second == "READONLY" && from_.settings != there_.settings)
      opened_.insert("");
    const std::string mode(import_mode);
    for (const auto& scope : opened_) set_mode(scope, &mode);
  }

  void copy_versions() {
    std::size_t done = 0;
    for (const auto& key : plan_.registered) {
      if (interrupted()) throw failure{exit_status::failed, "import interrupted; rerun the command to resume"};
      const registry_question question{.method = "POST",
                                       .path = {"subjects", key.first, "versions"},
                                       .body = registration_of(from_.versions.at(key))};
      send(key, question);
      on_progress_(std::to_string(++done) + " of " + counted(plan_.registered.size(), "version") + " imported");
    }
    for (const auto& key : plan_.deleted) {
      const registry_question question{.method = "DELETE",
                                       .path = {"subjects", key.first, "versions", std::to_string(key.second)}};
      send(key, question);
    }
  }

  // Levels and modes come last: they could refuse what the other registry took before it had them.
  void settle(bool has_all_versions) {
    for (const auto& scope : from_.scopes) settle_settings(scope);
    std::set<std::string> scopes = opened_;
    scopes.insert(from_.scopes.begin(), from_.scopes.end());
    for (const auto& scope : scopes) {
      const auto wanted = from_.modes.find(scope);
      const auto known = there_.modes.find(scope);
      const std::string* mode = wanted == from_.modes.end() ? nullptr : &wanted->second;
      const std::string* before = known == there_.modes.end() ? nullptr : &known->second;
      // New schemas must not get the IDs of those that are still missing.
      if (!has_all_versions && before && *before == "READONLY") mode = before;
      const bool is_same = mode == before || (mode && before && *mode == *before);
      if (is_same && !opened_.contains(scope)) continue;
      set_mode(scope, mode);
    }
  }

  void settle_settings(const std::string& scope) {
    const auto wanted = from_.settings.find(scope);
    const auto known = there_.settings.find(scope);
    const bool is_there = known != there_.settings.end();
    registry_question question{.method = "PUT", .path = {"config"}};
    if (!scope.empty()) question.path.push_back(scope);
    if (wanted == from_.settings.end()) {
      question.method = "DELETE";
      if (is_there) send({scope, 0}, question);
      return;
    }
    if (is_there && known->second == wanted->second) return;
    json::object body = wanted->second;
    if (is_there) {
      for (const auto& member : known->second) {
        if (!body.contains(member.key())) body[member.key()] = nullptr;  // takes it away
      }
    }
    question.body = body;
    const auto answer = to_.ask(question);
    if (!answer.is_refusal()) return;
    refusals_.emplace(version_key{scope, 0}, answer.message);
    // One unsupported setting must not cost the level, and the other settings.
    for (const auto& member : body) {
      question.body = json::object{{member.key(), member.value()}};
      send({scope, 0}, question);
    }
  }

  registry_client& to_;
  const registry_contents& from_;
  const registry_contents& there_;
  const import_progress& on_progress_;
  import_plan plan_;
  std::set<std::string> opened_;
  refusals refusals_;
};

}  // namespace

registry_contents read_contents(registry_client& registry, const import_progress& on_progress,
                                const std::vector<std::string>& more_scopes) {
  auto versions = list_versions(registry, {.with_deleted = true, .on_progress = [&](std::size_t count) {
                                             on_progress(counted(count, "version") + " read from " + registry.url());
                                           }});
  registry_contents out;
  out.scopes = more_scopes;
  for (auto& version : versions) {
    const version_key key{version.subject, version.version};
    out.versions.emplace(key, std::move(version));
  }
  out.scopes = read_scopes(registry, out);
  for (const auto& scope : out.scopes) {
    auto settings = read_own(registry, "config", scope);
    if (settings) out.settings.emplace(scope, sendable(*settings));
    auto mode = read_own(registry, "mode", scope);
    if (mode) out.modes.emplace(scope, text_at(*mode, "mode"));
    on_progress("compatibility levels and modes read from " + registry.url());
  }
  read_levels_of_contexts(registry, out);
  return out;
}

refusals import_contents(registry_client& to, const registry_contents& from, const registry_contents& there,
                         const import_progress& on_progress) {
  return registry_importer(to, from, there, on_progress).run();
}

}  // namespace jackdaw::cli
