#include "batch_search.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/utf8.hpp"
#include "record_columns.hpp"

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

// Whether the format converts bytes that have no schema ID.
bool needs_no_schema_id(requested_format format) noexcept {
  using enum requested_format;
  return format != automatic && format != text && format != json && format != registry && format != hex;
}

// The other sections need no decoding.
int decoding_cost(record_section section) noexcept {
  if (section == record_section::value) return 2;
  return section == record_section::key ? 1 : 0;
}

std::vector<value_condition> prepare_conditions(const std::vector<record_condition>& conditions, std::int64_t now_ms) {
  if (conditions.size() > record_conditions_max)
    throw usage(fmt::format("Too many conditions: a search can have at most {}", record_conditions_max));
  std::vector<value_condition> prepared;
  for (const auto& condition : conditions) {
    need(check_record_condition(condition));
    prepared.emplace_back(condition, now_ms);
  }
  std::ranges::stable_sort(prepared, {}, [](const auto& one) { return decoding_cost(one.field().section); });
  return prepared;
}

std::optional<std::int64_t> timestamp_bound(const std::optional<std::string>& time, std::int64_t now_ms) {
  if (!time) return std::nullopt;
  return need(parse_time_ms(*time, now_ms));
}

// These set `is_compared` if the condition could compare the content.

bool accepts_token(const value_condition& condition, value_token token, bool& is_compared) {
  const bool is_accepted = condition.accepts(token);
  is_compared = is_compared || is_accepted || condition.can_compare(token);
  return is_accepted;
}

bool accepts_content(const value_condition& condition, std::optional<bytes_view> bytes, bool is_hex,
                     bool& is_compared) {
  if (!bytes) return accepts_token(condition, {token_kind::null, "null"}, is_compared);
  const bool is_accepted = condition.accepts_bytes(as_text(*bytes), is_hex);
  is_compared = is_compared || is_accepted || condition.can_compare({token_kind::string, as_text(*bytes)});
  return is_accepted;
}

bool accepts_header(const value_condition& condition, const protocol::record_headers& headers, bool& is_compared) {
  for (const auto& header : headers) {
    if (header.key == condition.field().path && accepts_content(condition, header.value, false, is_compared))
      return true;
  }
  return false;
}

bool is_shown_as_hex(std::string_view bytes, requested_format format = requested_format::automatic) noexcept {
  return format == requested_format::hex || !is_printable_text(bytes);
}

std::optional<std::string> hex_filter(const std::optional<std::string>& text) {
  auto bytes = text ? bytes_from_hex(*text) : std::nullopt;
  return bytes == "" ? std::nullopt : bytes;
}

// JSON is displayed with a space after each colon.
std::set<std::string> json_spellings(const std::string& text) {
  return {text, boost::algorithm::replace_all_copy(text, "\": ", "\":")};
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

record_matcher::record_matcher(const scan_request& request, std::int64_t now_ms, record_formatter& formatter,
                               scan_page& totals)
    : filter_(request.filter),
      formatter_(formatter),
      totals_(totals),
      conditions_(prepare_conditions(filter_.conditions, now_ms)),
      spellings_(json_spellings(filter_.text.value_or(""))),
      from_ms_(timestamp_bound(filter_.from_time, now_ms)),
      to_ms_(timestamp_bound(filter_.to_time, now_ms)),
      hex_text_(hex_filter(filter_.text)),
      hex_key_(hex_filter(filter_.key)),
      hex_header_value_(hex_filter(filter_.header_value)) {
  const auto& formats = request.formats;
  is_always_decoded_[static_cast<std::size_t>(protocol::record_part::key)] =
      needs_no_schema_id(formats.key) || formats.key_window != window_layout::none;
  is_always_decoded_[static_cast<std::size_t>(protocol::record_part::value)] = needs_no_schema_id(formats.value);
}

bool record_matcher::matches(partition_id partition, const protocol::record_view& record) {
  has_decoded_ = false;
  next_condition_ = 0;
  const bool is_match = passes_filter(partition, record);
  text_.reset();
  envelope_.reset();
  return is_match;
}

// All tests of the key precede all tests of the value.
bool record_matcher::passes_filter(partition_id partition, const protocol::record_view& record) {
  using enum protocol::record_part;
  const auto meets_up_to = [&](record_section last) {
    return conditions_.empty() || meets_conditions(last, partition, record);
  };
  if ((from_ms_ && record.timestamp.value < *from_ms_) || (to_ms_ && record.timestamp.value >= *to_ms_)) return false;
  if ((filter_.header || filter_.header_value) && !has_header(record.headers)) return false;
  if (!meets_up_to(record_section::header)) return false;
  if ((filter_.key && !has_key(record)) || !meets_up_to(record_section::key)) return false;
  const bool is_key_searched = filter_.text && text_;
  const bool key_has_text = is_key_searched && has_text(key, record);
  if (filter_.is_malformed && !(record.value && formatter_.is_malformed(text_of(value, record)))) return false;
  if ((filter_.field && !has_field(record)) || !meets_up_to(record_section::value)) return false;
  return !filter_.text || key_has_text || has_text(value, record) || (!is_key_searched && has_text(key, record)) ||
         has_text(record.headers);
}

// The part is not null. The result is valid until the other part is requested.
const part_text& record_matcher::text_of(protocol::record_part part, const protocol::record_view& record) {
  if (text_ && text_part_ == part) return *text_;
  text_.reset();
  text_ = formatter_.text_of(part, part == protocol::record_part::key ? *record.key : *record.value, record.headers);
  text_part_ = part;
  is_text_counted_ = false;
  has_decoded_ |= text_->used_decoder() || !text_->failed_guess.empty();
  return *text_;
}

void record_matcher::count_undecoded(protocol::record_part part, std::string_view why) {
  constexpr std::size_t reason_bytes_max = 500;
  if (why.empty() || totals_.undecoded_values++ > 0) return;
  totals_.undecoded_reason =
      "A " + std::string(protocol::name_of(part)) + ' ' + std::string(utf8_prefix(why, reason_bytes_max));
}

// Null if the bytes are their own text. Counts a part that fails to decode. A search for a field expects a structure,
// so for it, a failed guess is a failure too.
const part_text* record_matcher::decode(protocol::record_part part, const protocol::record_view& record,
                                        bool needs_fields) {
  const auto bytes = part == protocol::record_part::key ? *record.key : *record.value;
  if (!is_always_decoded_[static_cast<std::size_t>(part)] && !protocol::find_schema(part, bytes, record.headers))
    return nullptr;
  const auto& text = text_of(part, record);
  const auto& why = needs_fields && text.why_not.empty() ? text.failed_guess : text.why_not;
  if (!why.empty() && !std::exchange(is_text_counted_, true)) count_undecoded(part, why);
  return text.decoded || !why.empty() ? &text : nullptr;
}

const part_text& record_matcher::envelope_of(protocol::record_part part, std::string_view bytes) {
  if (envelope_ && envelope_->original.data() == bytes.data()) return *envelope_;
  envelope_.reset();
  envelope_ = formatter_.readable_envelope(part, bytes);
  count_undecoded(part, envelope_->why_not);
  return *envelope_;
}

// Conditions are tested in order, so the tested ones are always the first ones.
bool& record_matcher::compared_flag(std::size_t condition) {
  auto& tested = totals_.tested_conditions;
  if (condition == tested.size()) tested.push_back({to_string(conditions_[condition].source())});
  return tested[condition].is_compared;
}

// Continues with the conditions that cost no more than `last`. False once the record cannot match.
bool record_matcher::meets_conditions(record_section last, partition_id partition,
                                      const protocol::record_view& record) {
  while (next_condition_ < conditions_.size()) {
    const auto& condition = conditions_[next_condition_];
    if (decoding_cost(condition.field().section) > decoding_cost(last)) break;
    if (meets(condition, partition, record, compared_flag(next_condition_++))) {
      if (filter_.match == condition_match::any) next_condition_ = conditions_.size();
    } else if (filter_.match == condition_match::all || next_condition_ == conditions_.size()) {
      return false;
    }
  }
  return true;
}

bool record_matcher::meets(const value_condition& condition, partition_id partition,
                           const protocol::record_view& record, bool& is_compared) {
  const bool is_negated = condition.is_negated();
  is_compared |= condition.field().section >= record_section::timestamp;
  switch (condition.field().section) {
    case record_section::timestamp: return condition.accepts_number(record.timestamp.value) != is_negated;
    case record_section::partition: return condition.accepts_number(partition.value()) != is_negated;
    case record_section::at: return condition.accepts_number(record.offset.value()) != is_negated;
    case record_section::header: return accepts_header(condition, record.headers, is_compared) != is_negated;
    case record_section::key: return part_meets(condition, protocol::record_part::key, record, is_compared);
    case record_section::value: break;
  }
  return part_meets(condition, protocol::record_part::value, record, is_compared);
}

bool record_matcher::part_meets(const value_condition& condition, protocol::record_part part,
                                const protocol::record_view& record, bool& is_compared) {
  const auto& bytes = part == protocol::record_part::key ? record.key : record.value;
  const auto& path = condition.field().path;
  if (!bytes) return (path.empty() && accepts_content(condition, bytes, false, is_compared)) != condition.is_negated();
  const part_text plain{as_text(*bytes)};
  const auto* decoded = decode(part, record, !path.empty());
  const auto& text = decoded != nullptr ? *decoded : path.empty() ? plain : envelope_of(part, plain.original);
  // The fields of undecoded content are unknown, which is no evidence that they are absent or different.
  if (condition.is_negated() && (!text.why_not.empty() || !text.failed_guess.empty())) return false;
  const bool is_hex = formatter_.format_of(part) == requested_format::hex;
  if (path.empty() && !is_json_content(text))
    return accepts_content(condition, as_bytes(text.text()), is_hex, is_compared) != condition.is_negated();
  bool has_compared = false;
  const auto accepts = [&](value_token token) { return accepts_token(condition, token, has_compared); };
  bool is_found = any_json_value(text.text(), path_in(text, path), accepts);
  // An envelope is displayed as stored, so the stored text and the stored number of a time match, too.
  const bool is_envelope = decoded == nullptr && text.decoded;
  if (is_envelope && !is_found && (condition.matches_text() || (condition.has_number() && !has_compared)))
    is_found = any_json_value(plain.original, {path}, accepts);
  is_compared |= has_compared;
  return is_found != condition.is_negated();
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

bool record_matcher::contains_text(std::string_view content) const {
  // Serializers differ in what they escape: slashes, ampersands, plus signs or everything outside ASCII.
  const bool has_escapes = content.find('\\') != std::string_view::npos;
  return std::ranges::any_of(spellings_, [&](const auto& text) {
    return contains_bytes(content, text) ||
           (has_escapes && contains_unescaped({token_kind::string, content, true}, text));
  });
}

bool record_matcher::has_key(const protocol::record_view& record) {
  if (!record.key) return false;
  const auto bytes = as_text(*record.key);
  if (bytes == *filter_.key) return true;
  if (bytes == hex_key_ && is_shown_as_hex(bytes, formatter_.format_of(protocol::record_part::key))) return true;
  const auto* text = decode(protocol::record_part::key, record);
  if (text == nullptr || !text->decoded) return false;
  return text->decoded == filter_.key ||
         (is_json_content(*text) && has_json_field(*text->decoded, {"", true}, *filter_.key));
}

bool record_matcher::has_field(const protocol::record_view& record) {
  if (!record.value) return false;
  const auto* text = decode(protocol::record_part::value, record, true);
  if (text == nullptr) return has_json_field(as_text(*record.value), {*filter_.field}, filter_.field_value);
  return has_json_field(text->text(), path_in(*text, *filter_.field), filter_.field_value);
}

bool record_matcher::has_text(protocol::record_part part, const protocol::record_view& record) {
  const auto& content = part == protocol::record_part::key ? record.key : record.value;
  if (!content) return false;
  if (const auto* text = decode(part, record); text != nullptr && text->decoded) return contains_text(*text->decoded);
  const auto bytes = as_text(*content);
  return contains_text(bytes) ||
         (hex_text_ && contains_bytes(bytes, *hex_text_) && is_shown_as_hex(bytes, formatter_.format_of(part)));
}

bool record_matcher::has_text(const protocol::record_headers& headers) const {
  for (const auto& header : headers) {
    if (contains_bytes(header.key, *filter_.text)) return true;
    if (header.value && contains_text(as_text(*header.value))) return true;
  }
  return false;
}

}  // namespace jackdaw::admin
