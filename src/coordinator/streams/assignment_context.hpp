// What a decision of a streams group is made with. Private to streams_group.
#pragma once

#include <vector>

#include "jackdaw/coordinator/streams/streams_group.hpp"
#include "reconciliation.hpp"
#include "runtime/assigned_rules.hpp"
#include "streams_draft.hpp"
#include "topology.hpp"

namespace jackdaw::coordinator {

struct streams_group::assignment_context {
  const surroundings& around;
  const streams_settings& settings;
  now_t now;
  streams_draft draft;
  std::vector<rebalance_cause> causes{};  // any: the assignment is to be made again

  void because(cause_kind kind, const metadata::streams_member& m) { causes.push_back(caused_by(kind, m)); }
};

}  // namespace jackdaw::coordinator
