// What is different between two versions, and why a registry takes the second one or doesn't.
#include <boost/json/parse.hpp>
#include <charconv>
#include <dtl/dtl.hpp>
#include <sstream>

#include "jackdaw/admin/schema_text.hpp"

namespace jackdaw::admin {

namespace {

namespace json = boost::json;

// Field names only decorate a reason, so they are omitted where they would cost much time or memory.
constexpr std::size_t reason_name_bytes_max = 512;
constexpr std::size_t reason_schema_bytes_max = 1 << 20;

using schema_lines = std::vector<std::string_view>;

schema_lines schema_lines_of(std::string_view text) {
  schema_lines lines;
  while (!text.empty()) {
    const auto end = std::min(text.find('\n'), text.size());
    lines.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

// dtl cannot be interrupted, but it finishes immediately once all lines appear equal.
struct counting_comparator {
  std::size_t* remaining = nullptr;

  bool impl(std::string_view a, std::string_view b) const {
    if (*remaining == 0) return true;
    --*remaining;
    return a == b;
  }
};

// Of "{errorType:'X', description:'...', additionalInfo:'...'}" the text behind a name: up to the quote with which the
// next name or the end follows. Some registries write ' there and some ".
std::string quoted_after(std::string_view message, std::string_view name) {
  const auto at = message.find(name);
  if (at == std::string_view::npos || at + name.size() >= message.size()) return {};
  const std::string quote(1, message[at + name.size()]);
  const std::string_view rest = message.substr(at + name.size() + 1);
  return std::string(rest.substr(0, std::min(rest.find(quote + ", additionalInfo:"), rest.rfind(quote + '}'))));
}

// The names of what lies on the way to "/fields/2/type": those of fields, in Avro's schemas.
std::string names_on(std::string_view path, const json::value& schema) {
  std::string names;
  const json::value* at = &schema;
  while (path.starts_with('/') && at != nullptr) {
    path.remove_prefix(1);
    const std::string_view step = path.substr(0, path.find('/'));
    path.remove_prefix(step.size());
    std::size_t index = 0;
    std::from_chars(step.data(), step.data() + step.size(), index);
    if (at->is_array()) {
      at = at->get_array().if_contains(index);
      const auto* name = at != nullptr && at->is_object() ? at->get_object().if_contains("name") : nullptr;
      if (name == nullptr || !name->is_string()) continue;
      if (names.size() + name->get_string().size() > reason_name_bytes_max) return {};
      names += (names.empty() ? "" : ".") + std::string(name->get_string());
    } else {
      at = at->is_object() ? at->get_object().if_contains(step) : nullptr;
    }
  }
  return names;
}

// Descriptions name the reading schema first; the path is one in that.
std::string name_in(std::string_view description, const json::value& now, const json::value& before) {
  const auto begin = description.find("'/");
  if (begin == std::string_view::npos) return {};
  const auto path = description.substr(begin + 1, description.find('\'', begin + 1) - begin - 1);
  return names_on(path, description.find("new schema") < description.find("old schema") ? now : before);
}

json::value parsed_or_null(std::string_view text) {
  if (text.size() > reason_schema_bytes_max) return {};
  boost::system::error_code bad;
  auto value = json::parse(text, bad);
  return bad ? json::value() : value;
}

std::string in_words(std::string_view message, const json::value& now, const json::value& before) {
  std::string text = quoted_after(message, "description:");
  if (text.empty()) return std::string(message);
  const auto name = name_in(text, now, before);
  const auto detail = quoted_after(message, "additionalInfo:");
  if (!name.empty() && text.find('\'' + name + '\'') == std::string::npos) text = name + ": " + text;
  if (!detail.empty() && text.find(detail.substr(0, reason_name_bytes_max)) == std::string::npos)
    text += " (" + detail + ')';
  return text;
}

}  // namespace

std::string differences(std::string_view from, std::string_view to, const std::string& name_from,
                        const std::string& name_to, std::size_t comparisons_max) {
  if (from == to) return {};
  const auto before = schema_lines_of(from);
  const auto after = schema_lines_of(to);
  std::size_t remaining = comparisons_max;
  dtl::Diff<std::string_view, schema_lines, counting_comparator> compared(before, after,
                                                                          counting_comparator{&remaining});
  compared.compose();
  std::ostringstream out;
  out << "--- " << name_from << "\n+++ " << name_to << '\n';
  if (remaining == 0) {
    out << "@@ -1," << before.size() << " +1," << after.size() << " @@\n";
    for (const auto line : before) out << '-' << line << '\n';
    for (const auto line : after) out << '+' << line << '\n';
  } else {
    compared.composeUnifiedHunks();
    compared.printUnifiedFormat(out);
  }
  return std::move(out).str();
}

incompatibility read_messages(const std::vector<std::string>& messages, std::string_view text) {
  incompatibility out;
  json::value before;
  for (const std::string_view m : messages) {
    constexpr std::string_view version = "{oldSchemaVersion: ";
    if (m.starts_with(version)) std::from_chars(m.data() + version.size(), m.data() + m.size(), out.version);
    if (m.starts_with("{oldSchema: ")) before = parsed_or_null(quoted_after(m, "oldSchema: "));
    if (m.find("compatibility: ") != std::string_view::npos) out.level = quoted_after(m, "compatibility: ");
  }
  const auto now = parsed_or_null(text);
  for (const std::string_view m : messages) {
    const bool is_reason =
        !m.starts_with("{oldSchema") && !m.starts_with("{validateFields") && !m.starts_with("{compatibility");
    if (is_reason) out.reasons.push_back(in_words(m, now, before));
  }
  return out;
}

std::string_view meaning_of(std::string_view level) noexcept {
  if (level == "NONE") return "compatibility is not checked";
  if (level == "BACKWARD") return "a new schema must read data written with the latest version";
  if (level == "BACKWARD_TRANSITIVE") return "a new schema must read data written with any earlier version";
  if (level == "FORWARD") return "the latest version must read data written with a new schema";
  if (level == "FORWARD_TRANSITIVE") return "all versions must read data written with a new schema";
  if (level == "FULL") return "a new schema and the latest version must read each other's data";
  if (level == "FULL_TRANSITIVE") return "a new schema and all versions must read each other's data";
  return "";
}

}  // namespace jackdaw::admin
