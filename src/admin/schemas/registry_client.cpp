#include "jackdaw/admin/registry_client.hpp"

#include <boost/json/parse.hpp>

namespace jackdaw::admin {
namespace {

namespace json = boost::json;

const char* registry_advice(const registry_answer& answer) {
  switch (answer.error_code) {
    case subject_is_unknown: return "see: jackdaw schema list";
    case 40402: return "list its versions with: jackdaw schema list SUBJECT";
    case 409: return "for details, run: jackdaw schema check SUBJECT FILE";
    case 42206: return "first delete the schemas that reference it";
    default: break;
  }
  if (answer.status == 401) {
    return "provide credentials with --registry https://user:password@host, or basic.auth.user.info in the --config "
           "file; to send the brokers' password, set basic.auth.credentials.source=SASL_INHERIT there; for a bearer "
           "token, set bearer.auth.credentials.source";
  }
  return answer.status == 403 ? "permission denied; contact the registry's administrator. Jackdaw's registry uses the "
                                "topic's ACLs; see: jackdaw acl explain --help"
                              : "";
}

// The Kafka error with the same meaning, if there is one.
protocol::error_code kafka_error_for(const registry_answer& answer) {
  constexpr std::int32_t not_permitted_in_mode = 42205;
  constexpr std::int32_t still_referenced = 42206;
  if (answer.error_code == not_permitted_in_mode || answer.error_code == still_referenced)
    return protocol::error_code::none;
  if (answer.status == 403) return protocol::error_code::topic_authorization_failed;
  if (answer.status == 400 || answer.status == 422) return protocol::error_code::invalid_request;
  return protocol::error_code::none;
}

}  // namespace

std::string text_at(const json::value& object, std::string_view name) {
  const auto* found = object.is_object() ? object.get_object().if_contains(name) : nullptr;
  return found != nullptr && found->is_string() ? std::string(found->get_string()) : std::string();
}

std::int32_t number_at(const json::value& object, std::string_view name) {
  const auto* found = object.is_object() ? object.get_object().if_contains(name) : nullptr;
  boost::system::error_code bad;
  const auto number = found == nullptr ? 0 : found->to_number<std::int32_t>(bad);
  return bad ? 0 : number;
}

const json::array& elements_of(const json::value& value) {
  static const json::array none;
  return value.is_array() ? value.get_array() : none;
}

failure refused(const registry_answer& answer) {
  std::string text = answer.message;
  while (text.ends_with('.')) text.pop_back();
  failure why{answer.status == 404 ? failure_kind::not_found : failure_kind::failed, std::move(text),
              registry_advice(answer)};
  why.code = kafka_error_for(answer);
  return why;
}

registry_answer registry_client::ask(const registry_question& question) {
  const auto answer = transport_->send(question);
  registry_answer out{.status = answer.status};
  boost::system::error_code bad;
  if (!answer.body.empty()) out.body = json::parse(answer.body, bad);
  const bool is_done = answer.status / 100 == 2;
  if (is_done && !bad) return out;
  out.error_code = number_at(out.body, "error_code");
  out.message = text_at(out.body, "message");
  if (!is_done && out.error_code != 0) return out;
  // Whoever stands in front of a registry refuses in its own words.
  const bool is_before_registry = answer.status == 401 || answer.status == 403 || answer.status >= 500;
  const std::string said = url() + " returned HTTP status " + std::to_string(answer.status);
  if (is_before_registry) return registry_answer{.status = answer.status, .error_code = answer.status, .message = said};
  throw failure{failure_kind::failed, said + " and does not appear to be a schema registry",
                "specify one with --registry URL"};
}

json::value registry_client::get(const registry_question& question) {
  auto answer = ask(question);
  if (answer.is_refusal()) throw refused(answer);
  return std::move(answer.body);
}

}  // namespace jackdaw::admin
