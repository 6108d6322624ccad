// Appends a restored cluster's initial metadata to the empty metadata log (jackdaw/restore/seed.hpp). The leader
// becomes the active controller only afterward, so no broker registers and no client is served with part of the ACLs.
#pragma once

#include <vector>

#include "context/waits.hpp"
#include "quorum/quorum.hpp"
#include "state/cluster_state.hpp"

namespace jackdaw::broker {

bool needs_seed(const shard_context& control_shard, const metadata::image& committed);

// Runs on shard 0 until the seed is committed by any leader. `first_users` replace restored credentials.
task<> seed_cluster(shard_context& control_shard, quorum* q, const cluster_state* state,
                    std::vector<metadata::record> first_users);

}  // namespace jackdaw::broker
