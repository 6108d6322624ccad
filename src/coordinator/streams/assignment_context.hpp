// What a decision of a streams group is made with. Private to streams_group.
#pragma once

#include <vector>

#include "group_draft.hpp"
#include "jackdaw/coordinator/streams/streams_group.hpp"
#include "reconciliation.hpp"
#include "topology.hpp"

namespace jackdaw::coordinator {

struct streams_group::assignment_context {
  const surroundings& around;
  const streams_settings& settings;
  now_t now;
  group_draft draft;
  std::vector<rebalance_cause> causes{};  // any: the assignment is to be thought over

  void because(cause_kind kind, const metadata::streams_member& m) {
    causes.push_back({kind, m.member_id, "", m.client_id, m.client_host});
  }
};

}  // namespace jackdaw::coordinator
