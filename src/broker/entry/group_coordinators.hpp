// Which broker is named to clients as the coordinator of a group, a transactional id or a share group's partition. The
// active controller decides about groups, whichever broker is named, and every broker forwards requests to it. But
// clients ask each broker for its groups and add up the answers, and the members of a group must not be spread over
// several coordinators.
#pragma once

#include <optional>
#include <set>
#include <string_view>

#include "context/shard_context.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/coordinator/views/state_records.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::broker {

// As in Kafka the leader of the partition of `topic` that the key's hash gives. While this leader doesn't serve, or the
// topic doesn't exist, another serving broker: the same one on every broker that has this image. Nothing: no broker
// serves. `unavailable` brokers are skipped; no controller could fence them.
std::optional<broker_id> coordinator_of(const metadata::image& image, coordinator::state_topic topic,
                                        std::string_view key, const std::set<broker_id>& unavailable = {});
// The first running replica of that partition. An exclusion does not change it, and an excluded broker still forwards
// transaction requests.
std::optional<broker_id> stable_coordinator_of(const metadata::image& image, coordinator::state_topic topic,
                                               std::string_view key, const std::set<broker_id>& unavailable = {});

// Removes the rows that another broker than this one coordinates.
template <class Rows, class Key>
void keep_own(Rows& rows, const shard_context& shard, coordinator::state_topic topic, Key key_of) {
  std::erase_if(rows,
                [&](const auto& row) { return coordinator_of(*shard.image, topic, key_of(row)) != shard.node_id(); });
}

// Whether the broker is about to stop and hands over its partitions: then it coordinates no groups either.
bool is_leaving(const metadata::image& image, broker_id id);
// Neither does an excluded one.
bool is_excluded(const metadata::image& image, broker_id id);

}  // namespace jackdaw::broker
