#include "jackdaw/admin/record_decoder.hpp"

#include <boost/algorithm/hex.hpp>

#include "json_scan.hpp"
#include "record_formatter.hpp"

namespace jackdaw::admin {

record_decoder::record_decoder(net::client& client, const record_formats& formats, record_memory memory)
    : memory_(std::move(memory)), formatter_(std::make_unique<record_formatter>(client, "", formats, memory_)) {}

record_decoder::~record_decoder() = default;

decoded_part record_decoder::decode(protocol::record_part part, bytes_view bytes,
                                    const protocol::record_headers& headers) {
  auto text = formatter_->text_of(part, bytes, headers);
  if (!text.used_decoder() && formatter_->format_of(part) == requested_format::hex)
    return {.text = boost::algorithm::hex_lower(std::string(text.original)), .format = content_format::hex};
  const bool is_json = text.decoded && text.format != content_format::base64 && is_json_text(*text.decoded);
  return {std::move(text.decoded), is_json, text.schema_id, std::move(text.why_not), text.format};
}

}  // namespace jackdaw::admin
