#include "schema_files.hpp"

#include <charconv>

#include "jackdaw/disk/whole_file.hpp"

namespace jackdaw::cli {

namespace {

constexpr const char* standard_input = "/dev/stdin";

template <class Number>
std::optional<Number> number_above_0(std::string_view text) {
  Number value = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), value);
  const bool is_number = read.ec == std::errc() && read.ptr == text.data() + text.size() && value > 0;
  return is_number ? std::optional(value) : std::nullopt;
}

// Subjects may have colons in their names, versions don't.
schema_reference parse_reference(const std::string& text) {
  const auto equals = text.find('=');
  const auto colon = text.rfind(':');
  const auto version = colon == std::string::npos ? std::nullopt : number_above_0<std::int32_t>(text.substr(colon + 1));
  if (equals == std::string::npos || !version || colon < equals + 2) {
    throw usage("'" + text + "' is not a valid reference; expected NAME=SUBJECT:VERSION, such as " +
                "org.example.Address=address-value:1");
  }
  return {text.substr(0, equals), text.substr(equals + 1, colon - equals - 1), *version};
}

schema::schema_type type_of(const schema_file& file, std::string_view text) {
  if (file.type.empty()) return guess_type(file.path, text);
  if (file.type == "avro") return schema::schema_type::avro;
  return file.type == "protobuf" ? schema::schema_type::protobuf : schema::schema_type::json;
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

schema_candidate read_schema(const schema_file& file) {
  const bool is_input = file.path.empty() || file.path == "-";
  const auto text = disk::text_file(is_input ? standard_input : file.path);
  if (!text && text.error().code == errc::invalid_argument) throw failure{exit_status::failed, text.error().detail};
  if (!text && is_input) throw usage("no schema on standard input; specify a schema file");
  if (!text) throw failure{exit_status::not_found, text.error().detail};
  schema_candidate candidate{type_of(file, *text), *text, {}, file.must_normalize};
  for (const auto& reference : file.references) candidate.references.push_back(parse_reference(reference));
  return candidate;
}

}  // namespace jackdaw::cli
