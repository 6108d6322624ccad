// Partitions with equal states share one immutable copy. A cluster has far fewer distinct states than partitions,
// because partitions with the same replicas go through the same failovers.
#pragma once

#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <boost/smart_ptr/intrusive_ref_counter.hpp>
#include <cstddef>
#include <unordered_map>
#include <utility>

#include "jackdaw/metadata/records.hpp"

namespace jackdaw::metadata {

struct pooled_state : boost::intrusive_ref_counter<pooled_state> {
  explicit pooled_state(partition_state initial) : state(std::move(initial)) {}
  partition_state state;
};
using pooled_state_ptr = boost::intrusive_ptr<const pooled_state>;

std::size_t hash_state(const partition_state& state) noexcept;

// Used by one thread. The states can be read on any thread, and can outlive the pool.
class state_pool {
 public:
  pooled_state_ptr intern(const partition_state& state);

 private:
  std::unordered_map<std::size_t, pooled_state_ptr> by_hash_;
  std::size_t live_ = 0;  // the size after unused states were last removed
};

}  // namespace jackdaw::metadata
