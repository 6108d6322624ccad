// The inner loop of a search: decompresses a batch within the memory budget and tests its records.
#pragma once

#include <set>

#include "record_formatter.hpp"
#include "value_condition.hpp"

namespace jackdaw::admin {

struct offset_span {
  offset first;
  offset end;  // exclusive
};

class bounded_batch_reader {
 public:
  explicit bounded_batch_reader(record_memory& memory) : memory_(memory) {}

  // Visits the records in `span` until `visit` returns false. `span.first` advances past each visited record, so after
  // an error, `span` is the part that could not be read.
  result<void> read(const protocol::batch_view& batch, offset_span& span,
                    const std::function<bool(const protocol::record_view&)>& visit);

 private:
  record_memory& memory_;
  std::size_t tier_ = 0;
  std::optional<protocol::record_reader> reader_;
};

// Decodes a record's key and value at most once each. It keeps one at a time, because they share a reservation.
class record_matcher {
 public:
  // Counts undecoded values and lists the tested conditions in `totals`. Times such as "-1h" are relative to `now_ms`.
  // Throws a usage failure if a condition or a time is invalid.
  record_matcher(const scan_request& request, std::int64_t now_ms, record_formatter& formatter, scan_page& totals);

  bool matches(partition_id partition, const protocol::record_view& record);
  // Whether the last call may have taken much longer than the record's size suggests.
  bool may_be_slow() const noexcept { return has_decoded_ || !conditions_.empty(); }

 private:
  bool passes_filter(partition_id partition, const protocol::record_view& record);
  const part_text& text_of(protocol::record_part part, const protocol::record_view& record);
  const part_text* decode(protocol::record_part part, const protocol::record_view& record, bool needs_fields = false);
  const part_text& envelope_of(protocol::record_part part, std::string_view bytes);
  void count_undecoded(protocol::record_part part, std::string_view why);
  bool& compared_flag(std::size_t condition);
  bool meets_conditions(record_section last, partition_id partition, const protocol::record_view& record);
  bool meets(const value_condition& condition, partition_id partition, const protocol::record_view& record,
             bool& is_compared);
  bool part_meets(const value_condition& condition, protocol::record_part part, const protocol::record_view& record,
                  bool& is_compared);
  bool has_header(const protocol::record_headers& headers) const;
  bool contains_text(std::string_view content) const;
  bool has_key(const protocol::record_view& record);
  bool has_field(const protocol::record_view& record);
  bool has_text(protocol::record_part part, const protocol::record_view& record);
  bool has_text(const protocol::record_headers& headers) const;

  const record_filter& filter_;
  record_formatter& formatter_;
  scan_page& totals_;
  std::array<bool, 2> is_always_decoded_{};  // by record_part: even without a schema ID
  std::vector<value_condition> conditions_;  // the cheapest first
  std::set<std::string> spellings_;          // of the text filter
  std::optional<std::int64_t> from_ms_;
  std::optional<std::int64_t> to_ms_;

  // The filters as bytes, for content that is displayed as hex.
  std::optional<std::string> hex_text_;
  std::optional<std::string> hex_key_;
  std::optional<std::string> hex_header_value_;

  // The state of the current record.
  std::size_t next_condition_ = 0;
  std::optional<part_text> text_;
  std::optional<part_text> envelope_;  // of the bytes in its `original`
  protocol::record_part text_part_{};
  bool is_text_counted_ = false;
  bool has_decoded_ = false;
};

}  // namespace jackdaw::admin
