// The other members are in node/node_pools.cpp, because the constructor needs types from the layers above.
#include "node_pools.hpp"

namespace jackdaw::broker {

unique_function<void()> node_pools::waker(shard_id shard, unique_function<void()> resume) const {
  return [this, shard, owned = std::make_shared<unique_function<void()>>(std::move(resume))] {
    run_at(shard, [weak = std::weak_ptr(owned)] {
      if (const auto alive = weak.lock()) (*alive)();
    });
  };
}

}  // namespace jackdaw::broker
