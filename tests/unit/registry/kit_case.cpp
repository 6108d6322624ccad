#include "kit_case.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "kit_json.hpp"

namespace jackdaw::registry {
namespace {

constexpr std::string_view own_prefix = "t0x1-";

std::string text_of(const boost::json::value& value) {
  return value.is_string() ? std::string(value.get_string().data(), value.get_string().size()) : compact(value);
}

std::string decoded(std::string_view text) {
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '%' && i + 2 < text.size()) {
      plain += static_cast<char>(std::stoi(std::string(text.substr(i + 1, 2)), nullptr, 16));
      i += 2;
    } else {
      plain += text[i];
    }
  }
  return plain;
}

std::vector<std::string_view> split(std::string_view text, char at) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const auto end = std::min(text.find(at), text.size());
    parts.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

// "GET /subjects/orders?deleted=true"
rest_call call_of(std::string_view line) {
  rest_call call;
  call.method = line.substr(0, line.find(' '));
  const std::string_view target = line.substr(line.find(' ') + 2);
  const auto question = std::min(target.find('?'), target.size());
  for (const auto segment : split(target.substr(0, question), '/')) call.segments.push_back(decoded(segment));
  for (const auto pair : split(target.substr(std::min(question + 1, target.size())), '&')) {
    const auto equals = std::min(pair.find('='), pair.size());
    call.query.emplace_back(decoded(pair.substr(0, equals)), decoded(pair.substr(std::min(equals + 1, pair.size()))));
  }
  return call;
}

std::string accept_of(const boost::json::object& step) {
  const auto* headers = step.if_contains("headers");
  const auto* accept = headers ? headers->get_object().if_contains("Accept") : nullptr;
  if (!accept) return std::string(content_type_for(""));
  return accept->is_null() ? std::string() : text_of(*accept);
}

// A wanted number, or a list of those that are allowed.
bool is_allowed(const boost::json::value& wanted, const boost::json::value& got) {
  if (!wanted.is_array()) return wanted == got;
  return std::find(wanted.get_array().begin(), wanted.get_array().end(), got) != wanted.get_array().end();
}

}  // namespace

std::optional<std::string> kit_case::run() {
  int number = 0;
  for (const auto& step : data_.at("steps").get_array()) {
    ++number;
    if (auto reason = run_step(step.get_object()))
      return "step " + std::to_string(number) + " " + text_of(step.at("do")) + ": " + *reason;
    table_.check();
  }
  return std::nullopt;
}

std::optional<std::string> kit_case::run_step(const boost::json::object& step) {
  const given_answer given = ask(step);
  if (auto reason = difference_of(step, given)) return reason;
  if (const auto* save = step.if_contains("save")) {
    for (const auto& pair : save->get_object()) {
      const auto* value = given.json.is_object() ? given.json.get_object().if_contains(text_of(pair.value())) : nullptr;
      if (!value) return "no field " + compact(pair.value()) + " in " + given.text;
      saved_[text_of(pair.key())] = *value;
    }
  }
  return std::nullopt;
}

kit_case::given_answer kit_case::ask(const boost::json::object& step) {
  rest_call call = call_of(filled(text_of(step.at("do"))));
  if (const auto* raw = step.if_contains("raw")) call.body = text_of(*raw);
  if (const auto* send = step.if_contains("send")) {
    boost::json::value content = filled(*send);
    auto* schema = content.is_object() ? content.get_object().if_contains("schema") : nullptr;
    if (schema && !schema->is_string()) *schema = compact(*schema);
    call.body = compact(content);
  }
  rest_decision decision = interface_.answer(table_, call, timestamp_ms{1'000});
  for (const auto& change : decision.changes) table_.replay(change);
  if (const auto misfits = table_.take_invalid_records(); !misfits.empty())
    return {0, misfits[0].why, {}, nullptr, false};
  given_answer given{decision.answer.status, decision.answer.body, std::string(content_type_for(accept_of(step))),
                     nullptr, false};
  if (auto json = parsed_json(given.text)) {
    given.json = std::move(*json);
    given.is_json = true;
  }
  return given;
}

std::optional<std::string> kit_case::difference_of(const boost::json::object& step, const given_answer& given) {
  const auto* status = step.if_contains("status");
  if (!is_allowed(status ? *status : boost::json::value(200), given.status))
    return "status " + std::to_string(given.status) + ": " + given.text;
  if (const auto* code = step.if_contains("error_code")) {
    const auto* got = given.json.is_object() ? given.json.get_object().if_contains("error_code") : nullptr;
    if (!got || !is_allowed(*code, *got)) return "error code isn't " + compact(*code) + ": " + given.text;
  }
  if (const auto* answer = step.if_contains("answer")) {
    if (!given.is_json) return "not JSON: " + given.text;
    if (auto reason = difference(filled(*answer), given.json, "answer")) return reason;
  }
  if (auto reason = elements_difference(step, given)) return reason;
  return text_difference(step, given);
}

std::optional<std::string> kit_case::elements_difference(const boost::json::object& step,
                                                         const given_answer& given) const {
  std::vector<boost::json::value> elements;  // or names of fields
  if (given.json.is_array()) elements.assign(given.json.get_array().begin(), given.json.get_array().end());
  if (given.json.is_object()) {
    for (const auto& pair : given.json.get_object()) elements.emplace_back(pair.key());
  }
  const auto has = [&](const boost::json::value& item) {
    return std::any_of(elements.begin(), elements.end(),
                       [&](const auto& element) { return !difference(filled(item), element, ""); });
  };
  if (const auto* items = step.if_contains("has")) {
    for (const auto& item : items->get_array()) {
      if (!has(item)) return "no " + compact(item) + " in " + given.text;
    }
  }
  if (const auto* items = step.if_contains("lacks")) {
    for (const auto& item : items->get_array()) {
      if (has(item)) return compact(item) + " in " + given.text;
    }
  }
  if (const auto* length = step.if_contains("length");
      length && (!given.json.is_array() || static_cast<std::int64_t>(elements.size()) != length->get_int64()))
    return "not " + compact(*length) + " elements: " + given.text;
  return std::nullopt;
}

std::optional<std::string> kit_case::text_difference(const boost::json::object& step, const given_answer& given) const {
  std::string plain = given.text;  // a schema within JSON has a backslash before each quote
  for (std::size_t at = 0; (at = plain.find("\\\"", at)) != std::string::npos; ++at) plain.erase(at, 1);
  const auto is_there = [&](const boost::json::value& item) {
    const std::string wanted = filled(text_of(item));
    return given.text.find(wanted) != std::string::npos || plain.find(wanted) != std::string::npos;
  };
  if (const auto* items = step.if_contains("text")) {
    for (const auto& item : items->get_array()) {
      if (!is_there(item)) return "no text " + compact(item) + " in " + given.text;
    }
  }
  if (const auto* items = step.if_contains("no_text")) {
    for (const auto& item : items->get_array()) {
      if (is_there(item)) return "text " + compact(item) + " in " + given.text;
    }
  }
  if (const auto* fields = step.if_contains("unlike")) {
    for (const auto& pair : fields->get_object()) {
      const auto* got = given.json.is_object() ? given.json.get_object().if_contains(pair.key()) : nullptr;
      if (!got || *got == filled(pair.value())) return "should differ: " + given.text;
    }
  }
  if (const auto* headers = step.if_contains("header")) {
    const std::string wanted = text_of(headers->at("Content-Type"));
    if (given.content_type.find(wanted) == std::string::npos) return "type " + given.content_type + ", not " + wanted;
  }
  return std::nullopt;
}

std::string kit_case::filled(std::string_view text) const {
  std::string result;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto end = text[i] == '{' ? text.find('}', i) : std::string_view::npos;
    const auto saved =
        end == std::string_view::npos ? saved_.end() : saved_.find(std::string(text.substr(i + 1, end - i - 1)));
    if (saved != saved_.end()) {
      result += text_of(saved->second);
      i = end;
    } else if (text[i] == '~') {
      result += own_prefix;
    } else {
      result += text[i];
    }
  }
  return result;
}

boost::json::value kit_case::filled(const boost::json::value& value) const {
  if (value.is_array()) {
    boost::json::array list;
    for (const auto& item : value.get_array()) list.push_back(filled(item));
    return list;
  }
  if (value.is_object()) {
    boost::json::object object;
    for (const auto& pair : value.get_object())
      object[filled(std::string_view(pair.key().data(), pair.key().size()))] =
          pair.key() == "schema" ? pair.value() : filled(pair.value());
    return object;
  }
  if (!value.is_string()) return value;
  const std::string text = text_of(value);
  if (text.size() > 2 && text.front() == '{' && text.back() == '}') {
    const auto saved = saved_.find(text.substr(1, text.size() - 2));
    if (saved != saved_.end()) return saved->second;  // a number stays one
  }
  return boost::json::value(filled(std::string_view(text)));
}

}  // namespace jackdaw::registry
