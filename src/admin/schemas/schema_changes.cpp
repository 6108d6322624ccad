// Checks, registers and deletes schemas, and changes the registry's settings.
#include <boost/json/serialize.hpp>

#include "jackdaw/admin/name_checks.hpp"
#include "jackdaw/admin/schemas.hpp"

namespace jackdaw::admin {
namespace {

namespace json = boost::json;

registry_question candidate_request(const std::string& subject, const schema_candidate& candidate) {
  json::array references;
  for (const auto& r : candidate.references)
    references.emplace_back(json::object{{"name", r.name}, {"subject", r.subject}, {"version", r.version}});
  registry_question request{.method = "POST", .path = {"subjects", subject}};
  request.body = json::object{{"schemaType", schema::name_of(candidate.type)},
                              {"schema", candidate.schema},
                              {"references", std::move(references)}};
  if (candidate.must_normalize) request.query.emplace_back("normalize", "true");
  return request;
}

registry_question setting_request(const char* method, registry_setting what, const std::string& scope) {
  registry_question request{.method = method, .path = {what == registry_setting::level ? "config" : "mode"}};
  if (!scope.empty()) request.path.push_back(scope);
  return request;
}

std::vector<std::string> texts_in(const json::value& answer, std::string_view name) {
  std::vector<std::string> texts;
  const auto* list = answer.is_object() ? answer.get_object().if_contains(name) : nullptr;
  if (list == nullptr || !list->is_array()) return texts;
  for (const auto& text : list->get_array())
    if (text.is_string()) texts.emplace_back(text.get_string());
  return texts;
}

// What is deleted for good has to be deleted in the other way first; it may be already.
bool is_deleted_already(const registry_answer& answer) {
  return answer.error_code == 40404 || answer.error_code == 40406;
}

}  // namespace

schema_verdict check_schema(registry_client& registry, const std::string& subject, const std::string& version,
                            const schema_candidate& candidate) {
  auto question = candidate_request(subject, candidate);
  question.path = {"compatibility", "subjects", subject, "versions"};
  if (!version.empty()) question.path.push_back(version);
  question.query.emplace_back("verbose", "true");
  const auto answer = registry.get(question);
  // A lone message may say that the schema is invalid, which a registry refuses unless it is asked for reasons.
  if (texts_in(answer, "messages").size() == 1) {
    question.query.pop_back();
    registry.get(question);
  }
  const auto* is_fit = answer.is_object() ? answer.get_object().if_contains("is_compatible") : nullptr;
  return schema_verdict{is_fit != nullptr && is_fit->is_bool() && is_fit->get_bool(),
                        read_messages(texts_in(answer, "messages"), candidate.schema)};
}

failure unfit(const std::string& subject, const incompatibility& why) {
  std::string text = "the schema is incompatible with ";
  text += why.version == 0 ? subject : "version " + std::to_string(why.version) + " of " + subject;
  const auto meaning = meaning_of(why.level);
  if (!meaning.empty()) text += " at compatibility level " + why.level + ", where " + std::string(meaning);
  return {failure_kind::failed, std::move(text)};
}

subject_version register_schema(registry_client& registry, const std::string& subject,
                                const schema_candidate& candidate) {
  check_name_whitespace("subject", subject);
  auto question = candidate_request(subject, candidate);
  question.path.emplace_back("versions");
  const auto registered = registry.ask(question);
  if (registered.status == 409) {
    const auto verdict = attempt([&] { return check_schema(registry, subject, "", candidate); });
    if (!verdict || verdict->is_compatible || verdict->why.reasons.empty()) throw refused(registered);
    failure why = unfit(subject, verdict->why);
    for (const auto& reason : verdict->why.reasons) why.text += "\n- " + reason;
    throw why;
  }
  if (registered.is_refusal()) throw refused(registered);
  return read_subject_version(registry.get(candidate_request(subject, candidate)));
}

std::string delete_versions(registry_client& registry, const std::string& subject, const std::string& version,
                            bool is_permanent) {
  registry_question question{.method = "DELETE", .path = {"subjects", subject}};
  if (!version.empty()) question.path.insert(question.path.end(), {"versions", version});
  auto done = registry.ask(question);
  if (done.is_refusal() && !(is_permanent && is_deleted_already(done))) throw refused(done);
  // The answer is the version's number: `latest` is another one by now.
  if (!version.empty() && done.body.is_number()) question.path.back() = json::serialize(done.body);
  if (is_permanent) {
    question.query.emplace_back("permanent", "true");
    done = registry.ask(question);
    if (done.is_refusal()) throw refused(done);
  }
  return version.empty() ? version : question.path.back();
}

std::string fetch_setting(registry_client& registry, registry_setting what, const std::string& scope) {
  auto request = setting_request("GET", what, scope);
  request.query.emplace_back("defaultToGlobal", "true");
  return text_at(registry.get(request), what == registry_setting::level ? "compatibilityLevel" : "mode");
}

void change_setting(registry_client& registry, registry_setting what, const std::string& scope,
                    const std::optional<std::string>& value) {
  auto request = setting_request("PUT", what, scope);
  auto& member = request.body.emplace_object()[what == registry_setting::level ? "compatibility" : "mode"];
  if (value) member = *value;
  registry.get(request);
}

void delete_setting(registry_client& registry, registry_setting what, const std::string& scope) {
  registry.get(setting_request("DELETE", what, scope));
}

}  // namespace jackdaw::admin
