// Heartbeats that a broker answers from its committed group state during a confirmed quorum outage.
//
// That state can be stale, so a local response only confirms what the member already has. It never carries an
// assignment, a new epoch or an error that fences the member.
#pragma once

#include <optional>
#include <string>

#include "jackdaw/coordinator/group_table.hpp"
#include "jackdaw/coordinator/runtime/effects.hpp"

namespace jackdaw::coordinator {

struct local_groups {
  const group_table& committed;
  const surroundings& around;
};

// These return nothing if the heartbeat needs the coordinator. That includes every heartbeat that reports a change,
// because a client does not repeat a change after a successful response.
std::optional<protocol::error_code> local_heartbeat(const local_groups& groups, const std::string& group,
                                                    const member_claim& request);
std::optional<consumer_answer> local_heartbeat(const local_groups& groups, const std::string& group,
                                               const consumer_heartbeat& request);
std::optional<share_answer> local_heartbeat(const local_groups& groups, const std::string& group,
                                            const share_heartbeat& request);
std::optional<streams_answer> local_heartbeat(const local_groups& groups, const std::string& group,
                                              const streams_heartbeat& request);

}  // namespace jackdaw::coordinator
