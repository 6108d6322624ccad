#include "link_pools.hpp"

namespace jackdaw::broker {

std::shared_ptr<link_limits> link_pools::of(const uuid& link) {
  const auto links = links_.lock();
  std::erase_if(*links, [](const auto& entry) { return entry.second.expired(); });
  auto limits = (*links)[link].lock();
  if (!limits) (*links)[link] = limits = std::make_shared<link_limits>();
  return limits;
}

}  // namespace jackdaw::broker
