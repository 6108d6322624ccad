// Encodes the control batch that completes a transaction.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::protocol {

// The record header in which a marker of transaction protocol 1 lists the transaction's partitions.
inline constexpr std::string_view marker_partitions_header = "p";

struct marker_fields {
  producer_id id;
  producer_epoch epoch;
  std::int32_t coordinator_epoch = 0;
  bool commits = false;
  bytes_view partitions{};  // the value of that header; empty for none
};

std::vector<std::byte> encode_marker(const marker_fields& marker, timestamp_ms now);

}  // namespace jackdaw::protocol
