// Which shard fetches an owner's partitions from a leader. Pure.
//
// The data shards form one group per fetcher. One member fetches for the whole group, a different one for each leader.
// With at least as many fetchers as data shards, every owner fetches for itself. Otherwise, the default is one
// group while there is no backlog, because each group repeats the messages that small batches cost.
#pragma once

#include <algorithm>
#include <cstdint>
#include <set>

#include "context/shard_ownership.hpp"

namespace jackdaw::broker {

struct fetcher_placement {
  static constexpr std::uint32_t default_fetchers = 4;

  std::uint32_t shards = 1;
  std::uint32_t configured = 0;  // num.replica.fetchers; 0: unset
  std::set<shard_id> stalled{};

  std::uint32_t fetchers_per_leader() const noexcept {
    return std::min(configured != 0 ? configured : default_fetchers, data_shard_count(shards));
  }

  shard_id host_of(broker_id leader, shard_id owner, bool has_backlog) const {
    const bool is_shared = configured == 0 && !has_backlog && default_fetchers < data_shard_count(shards);
    const auto groups = is_shared ? 1 : fetchers_per_leader();
    const auto first_owner = shards - data_shard_count(shards);
    const auto first_member = first_owner + (owner.value() - first_owner) % groups;
    const auto members = (shards - first_member + groups - 1) / groups;
    for (std::uint32_t skipped = 0; skipped < members; ++skipped) {
      const shard_id host{first_member + (static_cast<std::uint32_t>(leader.value()) + skipped) % members * groups};
      if (!stalled.contains(host)) return host;
    }
    return owner;
  }
};

}  // namespace jackdaw::broker
