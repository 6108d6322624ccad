// Recognizes the headers that dead-letter queues add to records.
#include <charconv>

#include "jackdaw/admin/records.hpp"
#include "jackdaw/base/utf8.hpp"

namespace jackdaw::admin {
namespace {

struct dead_letter_convention {
  dead_letter_kind kind;
  std::string_view prefix;
  std::string_view reason;
  std::string_view topic = "topic";
  std::string_view partition = "partition";
  std::string_view at = "offset";
};

constexpr std::array<dead_letter_convention, 4> dead_letter_conventions{{
    {dead_letter_kind::share_group, "__dlq.errors.", "message"},
    {dead_letter_kind::connect, "__connect.errors.", "exception.message"},
    {dead_letter_kind::streams, "__streams.errors.", "message"},
    {dead_letter_kind::spring, "kafka_dlt-", "exception-message", "original-topic", "original-partition",
     "original-offset"},
}};

const dead_letter_convention* dead_letter_convention_of(std::string_view key) noexcept {
  for (const auto& convention : dead_letter_conventions) {
    if (key.starts_with(convention.prefix)) return &convention;
  }
  return nullptr;
}

// Spring writes big-endian integers; the others write decimal text.
template <class Id>
std::optional<Id> dead_letter_number(dead_letter_kind kind, std::string_view text) {
  typename Id::rep number = -1;
  if (kind == dead_letter_kind::spring) {
    if (text.size() == sizeof number) number = load_be<typename Id::rep>(as_bytes(text).data());
  } else if (std::from_chars(text.begin(), text.end(), number).ptr != text.end()) {
    return std::nullopt;
  }
  return number < 0 ? std::nullopt : std::optional(Id{number});
}

}  // namespace

bool is_dead_letter_header(std::string_view key) noexcept { return dead_letter_convention_of(key) != nullptr; }

// A record that failed repeatedly has several sets of headers. The last one applies.
std::optional<dead_letter_source> find_dead_letter_source(const protocol::record_view& record) {
  constexpr std::size_t topic_bytes_max = 249;
  constexpr std::size_t reason_bytes_max = 500;
  const dead_letter_convention* last = nullptr;
  for (const auto& header : record.headers) {
    if (const auto* found = dead_letter_convention_of(header.key)) last = found;
  }
  if (last == nullptr) return std::nullopt;
  dead_letter_source source{last->kind, {}};
  for (const auto& header : record.headers) {
    if (!header.value || !header.key.starts_with(last->prefix)) continue;
    const auto name = header.key.substr(last->prefix.size());
    const auto text = as_text(*header.value);
    if (name == last->topic && text.size() <= topic_bytes_max) source.topic = text;
    if (name == last->partition) source.partition = dead_letter_number<partition_id>(last->kind, text);
    if (name == last->at) source.at = dead_letter_number<offset>(last->kind, text);
    if (name == last->reason) source.reason = utf8_prefix(text, reason_bytes_max);
  }
  if (source.topic.empty()) return std::nullopt;
  // A record that schema validation rejected was never assigned an offset.
  if (source.kind == dead_letter_kind::share_group && !source.at) source.kind = dead_letter_kind::schema_validation;
  source.has_copy = source.kind != dead_letter_kind::share_group || record.key || record.value;
  return source;
}

}  // namespace jackdaw::admin
