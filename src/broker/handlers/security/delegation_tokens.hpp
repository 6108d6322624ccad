// Delegation tokens (KIP-48), as this broker's settings have them.
#pragma once

#include "entry/shard_state.hpp"

namespace jackdaw::broker {

// Runs on shard 0 of the active controller: removes expired tokens.
void remove_expired_tokens(shard_state& control_shard);
// The same for the revocations of console sessions that have expired.
void remove_expired_revocations(shard_state& control_shard);

}  // namespace jackdaw::broker
