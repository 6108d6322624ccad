// The records of Kafka's internal topics as JSON, in the shape of kafka-dump-log's decoders. Pure.
#pragma once

#include <optional>
#include <string>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw::cli {

enum class internal_log { offsets, transactions, share_states };

struct internal_record_text {
  std::string key;    // {"type":"1","data":{...}}
  std::string value;  // {"version":"4","data":{...}}, or <DELETE>
};

// errc::unsupported: a type of record that isn't known; errc::corrupt: the bytes aren't of that log.
result<internal_record_text> decode_internal_record(internal_log of, bytes_view key, std::optional<bytes_view> value);

}  // namespace jackdaw::cli
