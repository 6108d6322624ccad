// The parsed schemas that record validation uses. All shards share them.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>

#include "context/node_pools.hpp"
#include "jackdaw/base/guarded.hpp"
#include "schema_validator.hpp"

namespace jackdaw::broker {

// Thread-safe.
class schema_cache final : public feature_pools {
 public:
  explicit schema_cache(std::size_t bytes_max) noexcept : bytes_max_(bytes_max) {}

  // Null while the cache is empty. Holding a snapshot keeps evicted schemas in memory.
  std::shared_ptr<const read_schemas> snapshot() const { return state_.lock()->schemas; }

  // Beyond the limit, only `added` stays. Older schemas that are still in use are parsed again.
  void add(read_schemas added) {
    if (added.empty()) return;
    std::size_t bytes = 0;
    for (const auto& [id, schema] : added) bytes += schema->bytes;
    state old;  // freed after the lock is released
    const auto s = state_.lock();
    if (s->schemas != nullptr && s->bytes + bytes <= bytes_max_) {
      added.insert(s->schemas->begin(), s->schemas->end());
      bytes += s->bytes;
    }
    old = std::exchange(*s, {std::make_shared<const read_schemas>(std::move(added)), bytes});
  }

 private:
  struct state {
    std::shared_ptr<const read_schemas> schemas;
    std::size_t bytes = 0;
  };
  std::size_t bytes_max_;
  guarded<state> state_;
};

}  // namespace jackdaw::broker
