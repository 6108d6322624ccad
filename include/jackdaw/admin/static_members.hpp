// Removes static members (KIP-345), which stay in their group after they stop until their session times out.
#pragma once

#include "jackdaw/admin/groups.hpp"

namespace jackdaw::admin {

// True if the group has members, and each has a group.instance.id.
bool has_only_static_members(const group_description& group);

// Requires has_only_static_members. The coordinator cannot distinguish a stopped member from a running one, so this
// waits for one heartbeat interval afterwards, and throws if a member rejoins.
void remove_static_members(coordinators& directory, const group_description& group);

}  // namespace jackdaw::admin
