// Decides how to recover the metadata quorum from the nodes' descriptions of their logs. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "jackdaw/protocol/messages/recover_quorum.hpp"

namespace jackdaw::cli {

using node_log = protocol::recover_quorum_response;
using node_logs = std::map<broker_id, node_log>;

struct recovery_plan {
  std::string obstacle;  // why recovery must not proceed; empty if it can
  broker_id source;      // the node with the most recent log
  std::vector<broker_id> voters;
  std::vector<broker_id> unused_logs;  // nodes that bootstrapped a log in which no broker registered
  std::vector<broker_id> diverged;     // nodes with entries that an earlier recovery abandoned
  std::vector<broker_id> unreachable;  // voters and brokers
  // Controllers with a partial copy of the log, except the source. They cannot be elected, so they are not voters.
  std::vector<broker_id> partial_controllers;
  // The node that provides the committed offsets and transactions, as of the entry `offsets_index`: the source, unless
  // its copy is partial. -1: no full copy is reachable.
  broker_id offsets_source;
  std::int64_t offsets_index = 0;
  bool may_lose_metadata = true;
};

recovery_plan plan_recovery(const node_logs& nodes);

}  // namespace jackdaw::cli
