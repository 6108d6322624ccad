// The nodes' IP addresses, and what DNS returns for them.
#pragma once

#include <map>
#include <optional>

#include "jackdaw/base/time.hpp"

namespace jackdaw::sim {

// An address is the N of 10.0.0.N. A node's first address is its id.
class name_service {
 public:
  // Set during an outage: how long a lookup takes to fail.
  std::optional<duration> fails_after;

  void assign(int node, int address) { addresses_[node] = address; }
  int address_of(int node) const { return addresses_.at(node); }
  std::optional<int> node_at(int address) const {
    for (const auto& [node, assigned] : addresses_) {
      if (assigned == address) return node;
    }
    return std::nullopt;
  }

  // The resolver of this node returns the current addresses until then, even if they change.
  void cache_until(int node, duration expiry) { caches_[node] = {addresses_, expiry}; }
  std::optional<int> resolve(int from, int node, duration now) const {
    if (fails_after) return std::nullopt;
    const auto cached = caches_.find(from);
    return (cached != caches_.end() && now < cached->second.expiry ? cached->second.addresses : addresses_).at(node);
  }

 private:
  struct cache {
    std::map<int, int> addresses;
    duration expiry{};
  };
  std::map<int, int> addresses_;
  std::map<int, cache> caches_;
};

}  // namespace jackdaw::sim
