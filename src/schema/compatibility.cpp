#include "jackdaw/schema/compatibility.hpp"

#include <fmt/format.h>

#include <boost/algorithm/string/replace.hpp>
#include <utility>

#include "jackdaw/base/utf8.hpp"
#include "json/lenient.hpp"

namespace jackdaw::schema {
namespace {

// Reasons asked for in each direction: whoever mends a thousand begins with the first ones.
constexpr std::size_t reasons_max = 1000;
// Confluent shows no more of an old schema's text.
constexpr std::size_t shown_text_bytes_max = 10 * 1024;

constexpr std::pair<compatibility, std::string_view> level_names[] = {
    {compatibility::none, "NONE"},
    {compatibility::backward, "BACKWARD"},
    {compatibility::backward_transitive, "BACKWARD_TRANSITIVE"},
    {compatibility::forward, "FORWARD"},
    {compatibility::forward_transitive, "FORWARD_TRANSITIVE"},
    {compatibility::full, "FULL"},
    {compatibility::full_transitive, "FULL_TRANSITIVE"},
};

struct requirement {
  bool reads_earlier = false;    // the new schema reads what an earlier one wrote
  bool read_by_earlier = false;  // an earlier schema reads what the new one writes
  bool of_all_versions = false;  // else of the last one only
};

requirement requirement_of(compatibility level) noexcept {
  switch (level) {
    case compatibility::none: return {};
    case compatibility::backward: return {true, false, false};
    case compatibility::backward_transitive: return {true, false, true};
    case compatibility::forward: return {false, true, false};
    case compatibility::forward_transitive: return {false, true, true};
    case compatibility::full: return {true, true, false};
    case compatibility::full_transitive: return {true, true, true};
  }
  return {};
}

// Adds why `reader` can't read what `writer` wrote, each called by the age that it has; true if there is a reason.
bool add_reasons(std::vector<std::string>& messages, const parsed_schema& reader, std::string_view reader_age,
                 const parsed_schema& writer, std::string_view writer_age, compatibility_policy policy) {
  const bool is_lenient = policy == compatibility_policy::lenient && reader.type() == schema_type::json;
  const std::vector<difference> reasons = is_lenient
                                              ? json_schema::why_unreadable_leniently(reader, writer, reasons_max)
                                              : reader.why_unreadable(writer, reasons_max);
  for (const difference& reason : reasons) {
    std::string description = reason.description;
    boost::algorithm::replace_all(description, "{reader}", reader_age);
    boost::algorithm::replace_all(description, "{writer}", writer_age);
    const std::string detail = reason.detail.empty() ? "" : fmt::format(", additionalInfo:'{}'", reason.detail);
    messages.push_back(fmt::format("{{errorType:'{}', description:'{}'{}}}", reason.kind, description, detail));
  }
  return !reasons.empty();
}

std::string shown_schema(std::string_view text) {
  if (text.size() <= shown_text_bytes_max) return fmt::format("{{oldSchema: '{}'}}", text);
  return fmt::format("{{oldSchema: <truncated> '{}...'}}", utf8_prefix(text, shown_text_bytes_max));
}

// Confluent names the version and its text after the reasons of the last direction that it looks at; at FULL, that is
// whether the new schema reads what the old one wrote.
std::vector<std::string> messages_about(const parsed_schema& candidate, const earlier_version& earlier,
                                        const requirement& needed, compatibility_policy policy) {
  if (candidate.type() != earlier.schema->type()) return {"Incompatible because of different schema type"};
  std::vector<std::string> messages;
  bool shows_earlier = false;
  if (needed.read_by_earlier) shows_earlier = add_reasons(messages, *earlier.schema, "old", candidate, "new", policy);
  if (needed.reads_earlier) shows_earlier = add_reasons(messages, candidate, "new", *earlier.schema, "old", policy);
  if (shows_earlier) {
    messages.push_back(fmt::format("{{oldSchemaVersion: {}}}", earlier.version));
    messages.push_back(shown_schema(earlier.schema->canonical()));
  }
  return messages;
}

}  // namespace

std::string_view name_of(compatibility level) noexcept {
  for (const auto& [known, name] : level_names)
    if (known == level) return name;
  return "NONE";
}

std::optional<compatibility> compatibility_named(std::string_view name) noexcept {
  for (const auto& [level, known] : level_names)
    if (known == name) return level;
  return std::nullopt;
}

verdict check(const parsed_schema& candidate, std::span<const earlier_version> history, compatibility level,
              compatibility_policy policy) {
  const requirement needed = requirement_of(level);
  if (!needed.reads_earlier && !needed.read_by_earlier) return {};
  // The newest first: what it doesn't fit is what the author of the new schema has in mind.
  for (auto earlier = history.rbegin(); earlier != history.rend(); ++earlier) {
    std::vector<std::string> messages = messages_about(candidate, *earlier, needed, policy);
    if (!messages.empty()) {
      messages.push_back(fmt::format("{{validateFields: 'false', compatibility: '{}'}}", name_of(level)));
      return {.is_compatible = false, .messages = std::move(messages)};
    }
    if (!needed.of_all_versions) break;
  }
  return {};
}

}  // namespace jackdaw::schema
