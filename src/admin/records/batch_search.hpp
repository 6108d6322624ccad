// The inner loop of a search: decompresses a batch within the memory budget and tests its records.
#pragma once

#include <set>

#include "record_formatter.hpp"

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

class record_matcher {
 public:
  // Counts undecoded values in `totals`.
  record_matcher(const record_filter& filter, record_formatter& formatter, scan_page& totals);

  bool matches(const protocol::record_view& record);
  // Whether the last call used the registry, which can take much longer than the record's size suggests.
  bool has_decoded() const noexcept { return has_decoded_; }

 private:
  std::optional<decoded_value> decode(protocol::record_part part, bytes_view bytes,
                                      const protocol::record_view& record);
  bool has_header(const protocol::record_headers& headers) const;
  bool is_malformed(const protocol::record_view& record);
  bool contains_text(std::string_view content) const;
  bool has_key(const protocol::record_view& record);
  bool has_field(const protocol::record_view& record);
  bool has_text(protocol::record_part part, const protocol::record_view& record);
  bool has_text(const protocol::record_headers& headers) const;

  const record_filter& filter_;
  record_formatter& formatter_;
  scan_page& totals_;
  std::set<std::string> spellings_;  // of the text filter
                                     // The filters as bytes, for content that is displayed as hex.
  std::optional<std::string> hex_text_;
  std::optional<std::string> hex_key_;
  std::optional<std::string> hex_header_value_;
  bool has_decoded_ = false;
};

}  // namespace jackdaw::admin
