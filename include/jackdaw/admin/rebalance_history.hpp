// A group's recent rebalances. See docs/development/formats/group_history.md.
#pragma once

#include "jackdaw/admin/group_story.hpp"
#include "jackdaw/admin/groups.hpp"

namespace jackdaw::admin {

struct rebalance_history {
  buffer frame;  // the strings of `history` point into it
  protocol::group_history history;
  rebalance_style style = rebalance_style::together;
};

rebalance_history read_rebalances(coordinators& directory, const std::string& name);

}  // namespace jackdaw::admin
