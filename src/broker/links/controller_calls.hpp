// A broker's requests to the active controller about a link.
#pragma once

#include <string>
#include <vector>

#include "context/calls.hpp"
#include "entry/own_requests.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/link/sync_plan.hpp"

namespace jackdaw::broker {

struct link_identity {
  std::string name;
  uuid id;
};

// It has a view of the link's name.
protocol::update_cluster_link_request link_request(const shard_context& shard, const link_identity& of,
                                                   link::action what);

struct link_verdicts {
  controller::verdict whole;
  std::vector<controller::verdict> mirrors;  // one for each update, also if the whole request failed
};
task<link_verdicts> update_link(shard_context& shard, asker sender, protocol::update_cluster_link_request request);

std::string describe_verdict(const controller::verdict& v);

}  // namespace jackdaw::broker
