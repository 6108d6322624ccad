// Tagged field 10000 of a coordinator's WriteTxnMarkers request: what a leader needs to recognize a late request
// (partitions/requests/marker_fence.hpp). docs/development/formats/forwarding.md has the layout.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "partitions/requests/marker_fence.hpp"

namespace jackdaw::broker {

struct marker_tag {
  static constexpr std::uint32_t number = 10000;
  struct partition {
    uuid topic_id;
    leader_epoch epoch;
  };

  marker_attempt attempt;
  std::vector<partition> partitions;  // in the order of the request

  std::vector<std::byte> encode() const;
  static std::optional<marker_tag> decode(bytes_view bytes, std::size_t partition_count);
};

}  // namespace jackdaw::broker
