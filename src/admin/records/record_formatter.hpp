// Converts records to text of a bounded size.
#pragma once

#include "jackdaw/admin/records.hpp"
#include "jackdaw/admin/registered_values.hpp"

namespace jackdaw::admin {

// UTF-8 without control characters other than whitespace.
bool is_printable_text(std::string_view bytes) noexcept;
// Ignores whitespace. Nothing if `text` is not pairs of hexadecimal digits.
std::optional<std::string> bytes_from_hex(std::string_view text);

// Reserves the memory of schemas while they are parsed.
schema::memory_charge schema_charge(record_memory& memory);

class record_formatter {
 public:
  record_formatter(net::client& client, const record_formats& formats, record_memory& memory);

  formatted_record format(partition_id partition, const protocol::record_view& record);
  // Nothing if the format or the bytes do not call for the registry.
  std::optional<decoded_value> decode(protocol::record_part part, bytes_view bytes,
                                      const protocol::record_headers& headers);
  requested_format format_of(protocol::record_part part) const noexcept {
    return part == protocol::record_part::key ? formats_.key : formats_.value;
  }

 private:
  record_content format_part(protocol::record_part part, bytes_view bytes, const protocol::record_headers& headers);

  const net::client& client_;
  record_formats formats_;
  record_memory& memory_;

  registered_decoder decoder_;
  std::array<std::size_t, 2> failed_lookups_{};  // by record_part
};

}  // namespace jackdaw::admin
