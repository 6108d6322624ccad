#include "batch_search.hpp"

#include <cstring>

#include <fmt/format.h>
#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <boost/locale/encoding_utf.hpp>
#include "jackdaw/base/utf8.hpp"
#include "json_scan.hpp"

namespace jackdaw::admin {
namespace {

// Decompression streams, but it holds one record, and the codec holds a block or a window. A zstd window can be as
// large as the output so far. Most batches need only the first tier.
struct decompression_tier {
  std::size_t record_bytes;
  std::size_t zstd_batch_bytes;
  std::size_t memory_bytes;
};
constexpr std::array<decompression_tier, 3> decompression_tiers{
    {{1U << 20, 4U << 20, 6U << 20}, {4U << 20, 16U << 20, 22U << 20}, {8U << 20, 16U << 20, 28U << 20}}};
// Bounds the time that one batch can take.
constexpr std::size_t decompressed_batch_bytes_max = 64U << 20;

result<void> visit_batch_records(protocol::record_reader& reader, const protocol::batch_view& batch, offset_span& span,
                                 const std::function<bool(const protocol::record_view&)>& visit) {
  if (auto opened = reader.open(batch); !opened) return opened;
  for (protocol::record_view record; span.first < span.end;) {
    const auto more = reader.next(record);
    if (!more) return more.error();
    if (!*more || record.offset >= span.end) break;
    if (record.offset < span.first) continue;
    span.first = record.offset + 1;
    if (!visit(record)) break;
  }
  return {};
}

// Unlike string_view::find, memmem takes linear time for any input.
bool contains_bytes(std::string_view bytes, std::string_view part) noexcept {
  if (part.empty() || bytes.size() < part.size()) return part.empty();
  return ::memmem(bytes.data(), bytes.size(), part.data(), part.size()) != nullptr;
}

bool is_shown_as_hex(std::string_view bytes, requested_format format = requested_format::automatic) noexcept {
  return format == requested_format::hex || !is_printable_text(bytes);
}

std::optional<std::string> hex_filter(const std::optional<std::string>& text) {
  auto bytes = text ? bytes_from_hex(*text) : std::nullopt;
  return bytes == "" ? std::nullopt : bytes;
}

// JSON is displayed with a space after each colon, and some producers escape all characters outside ASCII.
std::set<std::string> json_spellings(const std::string& text) {
  const auto compact = boost::algorithm::replace_all_copy(text, "\": ", "\":");
  std::set<std::string> spellings{text, compact};
  if (!is_utf8(text)) return spellings;
  for (const auto& plain : {text, compact}) {
    std::string escaped;
    for (const char16_t unit : boost::locale::conv::utf_to_utf<char16_t>(plain))
      escaped += unit < 0x80 ? std::string(1, static_cast<char>(unit)) : fmt::format("\\u{:04x}", int{unit});
    spellings.insert(std::move(escaped));
  }
  return spellings;
}

}  // namespace

result<void> bounded_batch_reader::read(const protocol::batch_view& batch, offset_span& span,
                                        const std::function<bool(const protocol::record_view&)>& visit) {
  if (auto valid = protocol::validate(batch); !valid) return valid;
  const auto codec = batch.compressed_by();
  for (std::size_t tier = tier_;; ++tier) {
    const auto& limits = decompression_tiers[tier];
    if (codec != protocol::codec::none && !memory_.try_hold(record_memory::decompressing, limits.memory_bytes))
      return fail(errc::too_large, "decompressing the batch would exceed the memory limit");
    if (std::exchange(tier_, tier) != tier || !reader_) reader_.emplace(limits.record_bytes);
    reader_->limit_unpacked(codec == protocol::codec::zstd ? limits.zstd_batch_bytes : decompressed_batch_bytes_max);
    auto visited = visit_batch_records(*reader_, batch, span, visit);
    if (visited || visited.error().code != errc::too_large || tier + 1 == decompression_tiers.size()) return visited;
  }
}

record_matcher::record_matcher(const record_filter& filter, record_formatter& formatter, scan_page& totals)
    : filter_(filter),
      formatter_(formatter),
      totals_(totals),
      spellings_(json_spellings(filter.text.value_or(""))),
      hex_text_(hex_filter(filter.text)),
      hex_key_(hex_filter(filter.key)),
      hex_header_value_(hex_filter(filter.header_value)) {}

bool record_matcher::matches(const protocol::record_view& record) {
  has_decoded_ = false;
  if ((filter_.header || filter_.header_value) && !has_header(record.headers)) return false;
  if (filter_.key && !has_key(record)) return false;
  if (filter_.is_malformed && !is_malformed(record)) return false;
  if (filter_.field && !has_field(record)) return false;
  return !filter_.text || has_text(protocol::record_part::value, record) ||
         has_text(protocol::record_part::key, record) || has_text(record.headers);
}

// Nothing unless the result has JSON.
std::optional<decoded_value> record_matcher::decode(protocol::record_part part, bytes_view bytes,
                                                    const protocol::record_view& record) {
  constexpr std::size_t reason_bytes_max = 500;
  if (!protocol::find_schema(part, bytes, record.headers)) return std::nullopt;
  auto decoded = formatter_.decode(part, bytes, record.headers);
  has_decoded_ |= decoded.has_value();
  if (!decoded || decoded->json) return decoded;
  if (totals_.undecoded_values++ == 0) {
    totals_.undecoded_reason =
        "A " + std::string(protocol::name_of(part)) + ' ' + std::string(utf8_prefix(decoded->why, reason_bytes_max));
  }
  return std::nullopt;
}

bool record_matcher::has_header(const protocol::record_headers& headers) const {
  for (const auto& header : headers) {
    if (filter_.header && header.key != *filter_.header) continue;
    if (!filter_.header_value) return true;
    if (!header.value) continue;
    const auto bytes = as_text(*header.value);
    if (bytes == *filter_.header_value || (bytes == hex_header_value_ && is_shown_as_hex(bytes))) return true;
  }
  return false;
}

bool record_matcher::is_malformed(const protocol::record_view& record) {
  constexpr auto part = protocol::record_part::value;
  if (!record.value) return false;
  if (formatter_.format_of(part) == requested_format::text) return !is_utf8(as_text(*record.value));
  const auto decoded = formatter_.decode(part, *record.value, record.headers);
  has_decoded_ |= decoded.has_value();
  return decoded ? decoded->is_invalid : !is_json_text(as_text(*record.value));
}

bool record_matcher::contains_text(std::string_view content) const {
  return std::ranges::any_of(spellings_, [content](const auto& text) { return contains_bytes(content, text); });
}

bool record_matcher::has_key(const protocol::record_view& record) {
  if (!record.key) return false;
  const auto bytes = as_text(*record.key);
  if (bytes == *filter_.key) return true;
  if (bytes == hex_key_ && is_shown_as_hex(bytes, formatter_.format_of(protocol::record_part::key))) return true;
  const auto decoded = decode(protocol::record_part::key, *record.key, record);
  return decoded && (decoded->json == filter_.key || has_json_field(*decoded->json, {"", *filter_.key, true}));
}

bool record_matcher::has_field(const protocol::record_view& record) {
  if (!record.value) return false;
  const auto decoded = decode(protocol::record_part::value, *record.value, record);
  return has_json_field(decoded ? *decoded->json : as_text(*record.value),
                        {*filter_.field, filter_.field_value, decoded && decoded->type == schema::schema_type::avro});
}

bool record_matcher::has_text(protocol::record_part part, const protocol::record_view& record) {
  const auto& content = part == protocol::record_part::key ? record.key : record.value;
  if (!content) return false;
  if (const auto decoded = decode(part, *content, record)) return contains_text(*decoded->json);
  const auto bytes = as_text(*content);
  return contains_text(bytes) ||
         (hex_text_ && contains_bytes(bytes, *hex_text_) && is_shown_as_hex(bytes, formatter_.format_of(part)));
}

bool record_matcher::has_text(const protocol::record_headers& headers) const {
  for (const auto& header : headers) {
    if (contains_bytes(header.key, *filter_.text)) return true;
    if (header.value && contains_bytes(as_text(*header.value), *filter_.text)) return true;
  }
  return false;
}

}  // namespace jackdaw::admin
