// Keeps a cluster's ports from other processes, also while a node is down.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/net/unique_fd.hpp"
#include "plan.hpp"

namespace jackdaw::cli::dev {

struct port_reservation {
  std::vector<net::unique_fd> sockets;  // the ports are reserved until these are closed
  std::vector<std::string> notices;     // one for each port that is not the preferred one
};

// Gives `planned` its final ports. The first choice is the one in `preferred`, and the last is any free port. A port
// for Kafka clients has no alternative if `planned` names it. Port 0 means any free port, and is also replaced in
// `preferred`.
port_reservation reserve_ports(cluster& planned, std::vector<node>& preferred);

}  // namespace jackdaw::cli::dev
