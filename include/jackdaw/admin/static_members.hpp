// Removes static members (KIP-345), which stay in their group after they stop until their session times out.
#pragma once

#include "jackdaw/admin/groups.hpp"

namespace jackdaw::admin {

// True if the group has members, and each has a group.instance.id.
bool has_only_static_members(const group_description& group);

// Longer than the default heartbeat intervals: 3 seconds in classic groups, and 5 in consumer groups.
inline constexpr std::chrono::seconds static_rejoin_timeout{6};

// Requires has_only_static_members. The coordinator cannot distinguish a stopped member from a running one, so this
// waits afterwards, and throws if a member rejoins. `rejoin_timeout` must exceed the members' heartbeat interval.
void remove_static_members(coordinators& directory, const group_description& group,
                           std::chrono::milliseconds rejoin_timeout);

}  // namespace jackdaw::admin
