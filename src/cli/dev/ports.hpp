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

// Gives `planned` its final ports. Each is the first available one of: the port in `preferred`, its own and, unless
// Kafka clients connect to it, any free port. Port 0 stands for any free port, and is also replaced in `preferred`.
port_reservation reserve_ports(cluster& planned, std::vector<node>& preferred);

}  // namespace jackdaw::cli::dev
