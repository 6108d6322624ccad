// An old primary keeps its ACLs from before the failover, and they would apply to the records of a new mirror.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "jackdaw/link/sync_plan.hpp"
#include "link_command.hpp"

namespace jackdaw::broker {

// By topic: the reason why its mirror is not created.
using withheld_mirrors = std::map<std::string, std::string>;

// Also records a failback if a new mirror is a topic that the source took over from this cluster.
task<result<withheld_mirrors>> find_mirrors_with_revoked_grants(const link_session* session,
                                                                const std::vector<link::mirror_update>* creations);

}  // namespace jackdaw::broker
