// Converts keys and values to text in the formats of a search, for a caller that fetches the records itself.
#pragma once

#include <memory>

#include "jackdaw/admin/records.hpp"
#include "jackdaw/protocol/schema_id.hpp"

namespace jackdaw::admin {

class record_formatter;

struct decoded_part {
  std::optional<std::string> text{};  // nothing: the bytes are their own text, or decoding failed
  bool is_json = false;
  std::optional<std::int32_t> schema_id{};
  std::string why_not{};                         // set if decoding failed: "has 3 bytes, but an int32 has 4"
  content_format format = content_format::text;  // of `text`
};

class record_decoder {
 public:
  // Throws a failure if the formats are invalid. `client` must outlive this object.
  record_decoder(net::client& client, const record_formats& formats, record_memory memory);
  ~record_decoder();

  decoded_part decode(protocol::record_part part, bytes_view bytes, const protocol::record_headers& headers);

 private:
  record_memory memory_;
  std::unique_ptr<record_formatter> formatter_;
};

}  // namespace jackdaw::admin
