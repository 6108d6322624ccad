#include "jackdaw/admin/schema_text.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>

namespace jackdaw::admin {

namespace {

namespace json = boost::json;

constexpr std::size_t line_width = 100;

// Where the string that begins at `at` ends: behind its quote.
std::size_t string_end(std::string_view text, std::size_t at) {
  for (++at; at < text.size() && text[at] != '"'; ++at)
    if (text[at] == '\\') ++at;
  return std::min(at + 1, text.size());
}

std::string on_one_line(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    if (text[at] == '"') {
      const auto end = string_end(text, at);
      out += text.substr(at, end - at);
      at = end;
      continue;
    }
    const char c = text[at++];
    if (c == ' ' || c == '\n' || c == '\t' || c == '\r') continue;
    out += c;
    if (c == ',' || c == ':') out += ' ';
  }
  return out;
}

// Of an array or object on one line: its elements, or its members with their keys.
std::vector<std::string_view> members_of(std::string_view container) {
  std::vector<std::string_view> members;
  int depth = 0;
  std::size_t begin = 1;
  for (std::size_t at = 1; at + 1 < container.size(); ++at) {
    const char c = container[at];
    if (c == '"') at = string_end(container, at) - 1;
    if (c == '[' || c == '{') ++depth;
    if (c == ']' || c == '}') --depth;
    if (c != ',' || depth != 0) continue;
    members.push_back(container.substr(begin, at - begin));
    begin = at + 2;
  }
  if (container.size() > 2) members.push_back(container.substr(begin, container.size() - 1 - begin));
  return members;
}

bool is_container(std::string_view value) { return value.starts_with('{') || value.starts_with('['); }

// Lists of fields and of properties have a line for each, however short they are.
bool has_rows(std::string_view text) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '"') {
      at = string_end(text, at) - 1;
    } else if (text.substr(at).starts_with("[{")) {
      return true;
    } else if (text.substr(at).starts_with("{\"") && text.substr(string_end(text, at + 1)).starts_with(": {")) {
      return true;
    }
  }
  return false;
}

void lay_out(std::string& out, std::string_view value, std::size_t indent) {
  const bool is_short = indent != 0 && indent + value.size() <= line_width && !has_rows(value);
  if (!is_container(value) || value.size() == 2 || is_short) {
    out += value;
    return;
  }
  out += value.front();
  std::string_view between = "\n";
  for (const std::string_view member : members_of(value)) {
    out += between;
    out.append(indent + 2, ' ');
    const auto key = value.front() == '{' ? string_end(member, 0) + 2 : 0;  // and the colon
    out += member.substr(0, key);
    lay_out(out, member.substr(key), indent + 2);
    between = ",\n";
  }
  out += '\n';
  out.append(indent, ' ');
  out += value.back();
}

bool has_any(const json::object& o, std::initializer_list<const char*> names) {
  return std::any_of(names.begin(), names.end(), [&](const char* name) { return o.contains(name); });
}

bool is_json_schema(const json::value& text) {
  if (text.is_bool()) return true;
  if (!text.is_object()) return false;
  const auto& o = text.get_object();
  if (has_any(o, {"$schema", "$ref", "$id", "properties", "oneOf", "anyOf", "allOf"})) return true;
  const auto* type = o.if_contains("type");
  return type != nullptr && type->is_string() &&
         (type->get_string() == "object" || type->get_string() == "number" || type->get_string() == "integer");
}

}  // namespace

std::string laid_out(std::string_view schema) {
  boost::system::error_code bad;
  json::parse(schema, bad);
  if (bad) return std::string(schema);
  std::string out;
  lay_out(out, on_one_line(schema), 0);
  return out;
}

schema::schema_type guess_type(std::string_view path, std::string_view text) {
  if (path.ends_with(".proto")) return schema::schema_type::protobuf;
  if (path.ends_with(".avsc")) return schema::schema_type::avro;
  const auto first = text.find_first_not_of(" \t\r\n");
  const bool is_json =
      first != std::string_view::npos && std::string_view("{[\"").find(text[first]) != std::string::npos;
  boost::system::error_code bad;
  json::parse_options as_the_registry;
  as_the_registry.allow_comments = true;
  const auto parsed = json::parse(text, bad, {}, as_the_registry);
  if (bad) return is_json || path.ends_with(".json") ? schema::schema_type::avro : schema::schema_type::protobuf;
  return is_json_schema(parsed) ? schema::schema_type::json : schema::schema_type::avro;
}

}  // namespace jackdaw::admin
