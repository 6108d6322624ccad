// One round of ListOffsets requests to the leaders in the client's metadata. Callers decide what to retry.
#pragma once

#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

struct offset_lookup {
  std::string_view topic;
  partition_id partition;
  // The result.
  broker_id leader{};  // -1 if the partition is offline or unknown
  protocol::error_code code = protocol::error_code::leader_not_available;
  std::optional<error> transport_error{};  // with the code NETWORK_EXCEPTION
  offset at = no_offset;
};

// The partitions must be distinct, and those of one topic adjacent.
void look_up_offsets(net::client& client, std::vector<offset_lookup>& lookups, std::int64_t timestamp,
                     bool is_read_committed = false);

}  // namespace jackdaw::admin
