// Conditions that hold for a whole run: distances between nodes, disk speeds and the firewall. The seed selects them.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "jackdaw/base/random.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::sim {

class option_values;

// What happens when a dedicated controller connects to a node that is only a broker.
enum class firewall_policy : std::uint8_t { accept, drop, reject };

struct infrastructure {
  struct machine {
    int site = 0;
    duration fsync{};
  };
  std::map<int, machine> machines;  // by node id; empty on a fast local network
  duration round_trip{};            // between sites
  int handshake_round_trips = 0;    // for TLS and SASL, after the TCP handshake
  firewall_policy firewall = firewall_policy::accept;
  duration extra_client_timeout{};  // the workloads' own timeouts assume a fast cluster

  // One way. Clients are close to every node.
  duration latency(int from, int to) const;
  duration fsync_time(int node) const;
};

// `options` are those of the scenario's `infrastructure` directive.
infrastructure draw_infrastructure(const option_values& options, int nodes, random_source random);
std::string to_string(const infrastructure& conditions);

}  // namespace jackdaw::sim
