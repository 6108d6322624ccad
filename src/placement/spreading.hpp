// Who holds what, so that the load is even, racks are apart, and as little as possible moves. Pure.
//
// This is a flow of least cost: items want brokers. Where a chain of moves (a replica from A to B, another one from B
// to C) makes things better, it is done, the shortest such chain first; when there is none left, nothing better exists.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace jackdaw::placement {

// A partition's replicas, or its leadership. Brokers are named by their index.
struct spread_item {
  std::vector<std::size_t> on;      // each once; how many there are stays as it is
  std::vector<std::size_t> before;  // where being costs no move
  std::vector<std::size_t> may;     // only there; empty: wherever it is open
};

struct spread_broker {
  std::size_t rack = 0;
  std::int64_t load = 0;  // items on it, and whatever else counts
  bool is_open = true;    // else nothing comes here
};

enum class spread_aim {
  least_moves,  // nothing moves that needn't; among what is left racks count first, then the load
  even_load,    // racks first, then the load, then moves
};

// Changes `on` and the loads, which must count the items already. Exact for chains of up to seven brokers.
void spread(std::vector<spread_item>& items, std::vector<spread_broker>& brokers, spread_aim aim);

}  // namespace jackdaw::placement
