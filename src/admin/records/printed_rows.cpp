#include "printed_rows.hpp"

#include "binary_formats.hpp"
#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/utf8.hpp"
#include "json_scan.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::string_view print_exactly_advice =
    ". Create the file with an export (jackdaw record export), or print keys and values in the format base64.";

// One JSON object of a row. An absent member is an empty string.
class printed_object {
 public:
  printed_object(std::int64_t line, std::string_view json) : line_(line) {
    if (!json.starts_with('{')) return;
    for_each_json_child(json, [this](const std::string& name, std::string_view value) {
      if (members.size() == file_cells_max) throw invalid_import(line_, {}, {}, "too many members. Remove some.");
      add(name, std::string(value));
    });
  }

  std::string_view at(std::string_view name) const {
    const auto found = std::ranges::find(members, name, &json_members::value_type::first);
    return found == members.end() ? std::string_view() : std::string_view(found->second);
  }
  bool has(std::string_view name) const { return !at(name).empty(); }

  std::string take(std::string_view name) {
    const auto found = std::ranges::find(members, name, &json_members::value_type::first);
    if (found == members.end()) return {};
    auto value = std::move(found->second);
    members.erase(found);
    return value;
  }

  // Keeps a member of the same name, so that the parser reports the conflict.
  void add(const std::string& name, std::string value) {
    if (!value.empty()) members.emplace_back(name, std::move(value));
  }

  std::string json() const {
    std::string out = "{";
    for (const auto& [name, value] : members) {
      // A header has no member whose name needs an escape, and the parser rejects the empty name.
      const bool is_plain = name.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") == std::string::npos;
      out.append(out.size() > 1 ? ",\"" : "\"").append(is_plain ? name : "").append("\":").append(value);
    }
    return out + '}';
  }

  // These apply to any row, because a script can have removed the members that identify a printed one.
  void convert_part(const std::string& name) {
    if (take(name + "_truncated") == "true") throw inexact(name, "it was truncated when it was printed");
    if (auto encoded = take(name + "_base64"); !encoded.empty()) {
      add(name, std::move(encoded));
      add(name + "_format", R"("base64")");
    }
    if (at(name).starts_with("\"{") || at(name).starts_with("\"[")) unquote_json_part(name);
  }

  void convert_printed_part(const std::string& name) {
    const printed_object info(line_, take(name + "_info"));
    add(name + "_format", std::string(info.at("format")));
    if (info.at("truncated") == "true") throw inexact(name, "it was truncated when it was printed");
    // Jackdaw prints bytes that it cannot decode, but kcat prints null.
    if (!take(name + "_error").empty() && at(name) == "null") throw inexact(name, "kcat could not decode it");
    convert_part(name);
    unquote_json_part(name);
    if (is_decoded(name)) throw inexact(name, "it was decoded when it was printed, so its bytes are unknown");
    if (has(name + "_format")) return;
    if (at(name) == "null") add(name + "_format", R"("null")");
    if (!at(name).starts_with('"')) return;
    const bool is_text = is_utf8(at(name));
    if (!is_text) add(name, '"' + to_base64(bytes_of(take(name))) + '"');
    add(name + "_format", is_text ? R"("text")" : R"("base64")");
  }

  failure inexact(std::string_view name, std::string_view why) const {
    return invalid_import(line_, name, {}, std::string(why).append(print_exactly_advice));
  }

  json_members members;

 private:
  // A JSON parser would reject a string that is not UTF-8.
  static std::string bytes_of(std::string_view quoted) {
    value_token token{token_kind::string, quoted.substr(1, quoted.size() - 2), true};
    std::string bytes;
    token.take_text(quoted.size(), bytes);
    return bytes;
  }

  // An export embeds JSON, but a search prints it in a string.
  void unquote_json_part(const std::string& name) {
    if (at(name + "_format") != R"("json")" || !at(name).starts_with('"')) return;
    take(name + "_format");
    add(name + "_format", R"("text")");
  }

  // Whether different bytes can be printed as this text. Embedded JSON with a format and a schema ID is a request to
  // encode it, because no command prints that.
  bool is_decoded(const std::string& name) const {
    const auto format = at(name + "_format");
    if (has(name + "_schema_id")) return format.empty() || at(name).starts_with('"');
    if (format == R"("float")" || format == R"("double")") return at(name) == R"("NaN")";
    constexpr std::string_view decoded[] = {R"("uuid")", R"("windowed")", R"("avro")", R"("protobuf")",
                                            R"("json_schema")"};
    return std::ranges::count(decoded, format) != 0;
  }

  std::int64_t line_;
};

// kcat prints the keys and values of headers in turn.
std::string headers_of_kcat(std::string_view json) {
  if (!json.starts_with('[')) return json.empty() ? "[]" : std::string(json);
  std::string out = "[";
  std::size_t count = 0;
  for_each_json_child(json, [&](const std::string&, std::string_view text) {
    if (count++ % 2 == 0)
      out.append(count > 1 ? "," : "").append("{\"key\":").append(text);
    else
      out.append(",\"value\":").append(text) += '}';
  });
  return out + (count % 2 == 0 ? "]" : "}]");
}

bool convert_kcat_row(printed_object& row) {
  if (!row.has("payload") || !row.has("topic") || !row.has("partition") || !row.has("offset") || row.has("value"))
    return false;
  row.take("tstype");
  row.take("broker");
  row.add("timestamp", row.take("ts"));
  row.add("value", row.take("payload"));
  row.add("value_error", row.take("payload_error"));
  row.add("headers", headers_of_kcat(row.take("headers")));
  return true;
}

// An export writes its timestamps as strings, and has the original bytes of everything that it has decoded.
bool is_printed_row(const printed_object& row) {
  return row.has("partition") && (row.has("offset") || row.has("line")) && row.at("headers").starts_with('[') &&
         row.has("timestamp") && !row.at("timestamp").starts_with('"') && !row.has("json_style") &&
         !row.has("key_original") && !row.has("value_original");
}

void convert_printed_headers(std::int64_t line, printed_object& row, bool is_kcat) {
  if (!row.at("headers").starts_with('[')) return;
  std::string out = "[";
  std::size_t count = 0;
  for_each_json_child(row.take("headers"), [&](const std::string&, std::string_view json) {
    printed_object header(line, json);
    if (!is_kcat && unquoted_json(header.at("key")).find(utf8_replacement) != std::string_view::npos)
      throw invalid_import(line, "headers", {},
                           "a key that is not UTF-8 was changed when it was printed. Use an export.");
    header.convert_printed_part("key");
    header.convert_printed_part("value");
    out.append(count++ > 0 ? "," : "").append(header.json());
  });
  if (const auto total = row.take("header_count"); !total.empty() && total != std::to_string(count))
    throw invalid_import(line, "headers", {}, "only some of the headers were printed. Use an export.");
  row.add("headers", out + ']');
}

}  // namespace

bool starts_like_kcat_row(std::string_view text) noexcept {
  const auto start = text.substr(0, std::min<std::size_t>(text.find("\"key\":"), 512));
  return start.starts_with("{\"topic\":") &&
         (start.find("\"tstype\":") != std::string_view::npos || start.find("\"broker\":") != std::string_view::npos);
}

json_members exported_members_of(std::int64_t line, std::string_view json) {
  printed_object row(line, json);
  if (row.has("items") && row.has("next_cursor"))
    throw invalid_import(line, {}, {},
                         "this is a page of records. Write one per line, for example with jq -c '.items[]'.");
  const bool is_kcat = convert_kcat_row(row);
  if (!is_kcat && !is_printed_row(row)) {
    row.convert_part("key");
    row.convert_part("value");
    return std::move(row.members);
  }
  for (const auto* name : {"line", "transaction", "columns", "dead_letter"}) row.take(name);
  if (const auto ms = row.take("timestamp"); !ms.empty())
    row.add("timestamp", ms == "null" || ms.starts_with('"') ? ms : '"' + ms + "ms\"");
  row.convert_printed_part("key");
  row.convert_printed_part("value");
  convert_printed_headers(line, row, is_kcat);
  return std::move(row.members);
}

}  // namespace jackdaw::admin
