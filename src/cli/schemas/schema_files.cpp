#include "schema_files.hpp"

#include <boost/json/array.hpp>
#include <charconv>

#include "jackdaw/disk/whole_file.hpp"

namespace jackdaw::cli {

namespace {

namespace json = boost::json;

constexpr const char* standard_input = "/dev/stdin";

template <class Number>
std::optional<Number> number_above_0(std::string_view text) {
  Number value = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), value);
  const bool is_number = read.ec == std::errc() && read.ptr == text.data() + text.size() && value > 0;
  return is_number ? std::optional(value) : std::nullopt;
}

// Subjects may have colons in their names, versions don't.
json::object parse_reference(const std::string& text) {
  const auto equals = text.find('=');
  const auto colon = text.rfind(':');
  const auto version = colon == std::string::npos ? std::nullopt : number_above_0<std::int32_t>(text.substr(colon + 1));
  if (equals == std::string::npos || !version || colon < equals + 2) {
    throw usage("'" + text + "' is not a valid reference; expected NAME=SUBJECT:VERSION, such as " +
                "org.example.Address=address-value:1");
  }
  return json::object{{"name", text.substr(0, equals)},
                      {"subject", text.substr(equals + 1, colon - equals - 1)},
                      {"version", *version}};
}

schema::schema_type type_of(const schema_file& file, std::string_view text) {
  if (file.type.empty()) return guess_type(file.path, text);
  if (file.type == "avro") return schema::schema_type::avro;
  return file.type == "protobuf" ? schema::schema_type::protobuf : schema::schema_type::json;
}

registry_question about(const std::string& subject, const schema_file& file, json::object body) {
  registry_question question{.method = "POST", .path = {"subjects", subject}, .body = std::move(body)};
  if (file.must_normalize) question.query.emplace_back("normalize", "true");
  return question;
}

std::vector<std::string> texts_in(const json::value& answer, std::string_view name) {
  std::vector<std::string> texts;
  const auto* list = answer.is_object() ? answer.get_object().if_contains(name) : nullptr;
  if (list == nullptr || !list->is_array()) return texts;
  for (const auto& text : list->get_array())
    if (text.is_string()) texts.emplace_back(text.get_string());
  return texts;
}

}  // namespace

void declare_schema_file(command verb, schema_file& file) {
  verb.add_option("file", file.path, "Schema file (default: standard input)");
  verb.add_option("--type", file.type, "Schema type (default: detected from the file)")
      .one_of({"avro", "protobuf", "json-schema"});
  verb.add_option("--reference", file.references, "Referenced schema: NAME=SUBJECT:VERSION (repeatable)").repeatable();
  verb.add_flag("--normalize", file.must_normalize,
                "Normalize the schema, so that cosmetic changes create no new version");
}

std::int32_t parse_schema_id(const std::string& text) {
  const auto id = number_above_0<std::int32_t>(text);
  if (!id) throw usage("'" + text + "' is not a valid schema ID; expected an integer >= 1");
  return *id;
}

json::object read_schema(const schema_file& file) {
  const bool is_input = file.path.empty() || file.path == "-";
  const auto text = disk::text_file(is_input ? standard_input : file.path);
  if (!text && text.error().code == errc::invalid_argument) throw failure{exit_status::failed, text.error().detail};
  if (!text && is_input) throw usage("no schema on standard input; specify a schema file");
  if (!text) throw failure{exit_status::not_found, text.error().detail};
  const auto type = type_of(file, *text);
  json::array references;
  for (const auto& reference : file.references) {
    auto parsed = parse_reference(reference);
    references.emplace_back(std::move(parsed));
  }
  return json::object{{"schemaType", schema::name_of(type)}, {"schema", *text}, {"references", std::move(references)}};
}

schema_verdict check_schema(registry_client& registry, const std::string& subject, const std::string& version,
                            const schema_file& file, const json::object& body) {
  auto question = about(subject, file, body);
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
                        read_messages(texts_in(answer, "messages"), text_at(body, "schema"))};
}

failure unfit(const std::string& subject, const incompatibility& why) {
  std::string text = "the schema is incompatible with ";
  text += why.version == 0 ? subject : "version " + std::to_string(why.version) + " of " + subject;
  const auto meaning = meaning_of(why.level);
  if (!meaning.empty()) text += " at compatibility level " + why.level + ", where " + std::string(meaning);
  return {exit_status::failed, std::move(text)};
}

json::value register_schema(registry_client& registry, const std::string& subject, const schema_file& file) {
  const auto body = read_schema(file);
  auto question = about(subject, file, body);
  question.path.emplace_back("versions");
  const auto registered = registry.ask(question);
  if (registered.status == 409) {
    const auto verdict = attempt([&] { return check_schema(registry, subject, "", file, body); });
    if (!verdict || verdict->is_compatible || verdict->why.reasons.empty()) throw refused(registered);
    failure why = unfit(subject, verdict->why);
    for (const auto& reason : verdict->why.reasons) why.text += "\n- " + reason;
    throw why;
  }
  if (registered.is_refusal()) throw refused(registered);
  return registry.get(about(subject, file, body));
}

}  // namespace jackdaw::cli
