// Which member of a consumer group gets which partition (KIP-848: server-side assignors). Pure: equal questions have
// equal answers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "jackdaw/coordinator/consumer/consumer_messages.hpp"

namespace jackdaw::coordinator {

struct assignor_topic {
  uuid id;
  std::int32_t partition_count = 0;
  bool operator==(const assignor_topic&) const = default;
};

struct assignor_member {
  std::string_view name;         // orders equal members: the instance id, else the member id
  std::size_t subscription = 0;  // which of assignor_input::subscriptions
  const partition_list* target;  // the member's target until now; never null
};

struct assignor_input {
  std::vector<assignor_topic> topics;                     // in the order of ids, each once
  std::vector<std::vector<std::uint32_t>> subscriptions;  // ascending places in `topics`; members may share one
  std::vector<assignor_member> members;
};

// The partitions of each member, in the order of `members`. Every partition to which a member is subscribed has one
// owner.
using assignor_output = std::vector<partition_list>;

// Spreads partitions as evenly as the subscriptions allow, whatever their topics, and moves as few as possible.
assignor_output assign_uniformly(const assignor_input& in);

// Gives each member a range of each topic's partitions: the same range in topics with the same members and sizes, so
// that one member reads all records of a key. Members keep their order, so ranges stay near their old places.
assignor_output assign_ranges(const assignor_input& in);

}  // namespace jackdaw::coordinator
