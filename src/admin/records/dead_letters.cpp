// Recognizes the headers that dead-letter queues add to records.
#include <algorithm>
#include <charconv>

#include "jackdaw/admin/records.hpp"
#include "jackdaw/base/utf8.hpp"

namespace jackdaw::admin {
namespace {

struct dead_letter_convention {
  dead_letter_kind kind;
  std::string_view origin;  // the prefix of the headers "topic", "partition" and "offset"
  std::string_view reason;
  std::array<std::string_view, 5> prefixes;  // of all headers that describe the failure
  bool is_first_origin = false;              // later ones are retry topics
};

// Applications have their own headers that start with "x-original-", so those are listed individually.
constexpr std::array<dead_letter_convention, 7> dead_letter_conventions{{
    {dead_letter_kind::share_group, "__dlq.errors.", "__dlq.errors.message", {"__dlq.errors."}},
    {dead_letter_kind::connect, "__connect.errors.", "__connect.errors.exception.message", {"__connect.errors."}},
    {dead_letter_kind::streams, "__streams.errors.", "__streams.errors.message", {"__streams.errors."}},
    {dead_letter_kind::spring, "kafka_dlt-original-", "kafka_dlt-exception-message", {"kafka_dlt-"}},
    {dead_letter_kind::spring,
     "kafka_original-",
     "kafka_exception-message",
     {"kafka_original-", "kafka_exception-", "retry_topic-"},
     true},
    {dead_letter_kind::spring_cloud_stream,
     "x-original-",
     "x-exception-message",
     {"x-original-topic", "x-original-partition", "x-original-offset", "x-original-timestamp", "x-exception-"}},
    {dead_letter_kind::quarkus, "dead-letter-", "dead-letter-reason", {"dead-letter-"}},
}};

// Spring writes big-endian integers, which start with a zero byte. The others write decimal text.
template <class Id>
std::optional<Id> dead_letter_number(std::string_view text) {
  typename Id::rep number = -1;
  if (text.size() == sizeof number && text.front() == '\0') {
    number = load_be<typename Id::rep>(as_bytes(text).data());
  } else if (std::from_chars(text.begin(), text.end(), number).ptr != text.end()) {
    return std::nullopt;
  }
  return number < 0 ? std::nullopt : std::optional(Id{number});
}

// A record that failed repeatedly has several sets of headers. The last one applies.
const dead_letter_convention* dead_letter_convention_of(const protocol::record_view& record) {
  const dead_letter_convention* last = nullptr;
  for (const auto& header : record.headers) {
    if (!header.key.ends_with("topic")) continue;
    for (const auto& convention : dead_letter_conventions) {
      if (header.key.starts_with(convention.origin) && header.key.substr(convention.origin.size()) == "topic")
        last = &convention;
    }
  }
  return last;
}

}  // namespace

bool is_dead_letter_header(std::string_view key) noexcept {
  return std::ranges::any_of(dead_letter_conventions, [&](const auto& convention) {
    return std::ranges::any_of(convention.prefixes,
                               [&](auto prefix) { return !prefix.empty() && key.starts_with(prefix); });
  });
}

std::optional<dead_letter_source> find_dead_letter_source(const protocol::record_view& record) {
  constexpr std::size_t topic_bytes_max = 249;
  constexpr std::size_t reason_bytes_max = 500;
  const auto* convention = dead_letter_convention_of(record);
  if (convention == nullptr) return std::nullopt;
  dead_letter_source source{convention->kind, {}};
  const bool overwrites = !convention->is_first_origin;
  for (const auto& header : record.headers) {
    if (!header.value) continue;
    const auto text = as_text(*header.value);
    if (header.key == convention->reason) source.reason = utf8_prefix(text, reason_bytes_max);
    if (!header.key.starts_with(convention->origin)) continue;
    const auto name = header.key.substr(convention->origin.size());
    if (name == "topic" && text.size() <= topic_bytes_max && (overwrites || source.topic.empty())) source.topic = text;
    if (name == "partition" && (overwrites || !source.partition))
      source.partition = dead_letter_number<partition_id>(text);
    if (name == "offset" && (overwrites || !source.at)) source.at = dead_letter_number<offset>(text);
  }
  if (source.topic.empty()) return std::nullopt;
  // A record that schema validation rejected was never assigned an offset.
  if (source.kind == dead_letter_kind::share_group && !source.at) source.kind = dead_letter_kind::schema_validation;
  source.has_copy = source.kind != dead_letter_kind::share_group || record.key || record.value;
  return source;
}

}  // namespace jackdaw::admin
