#include "link_pools.hpp"

namespace jackdaw::broker {

void link_limits::apply(const link::settings& settings, time_point now) {
  bandwidth.set_limit(settings.bytes_per_second, now);
  memory.set_limit(static_cast<std::size_t>(settings.memory_bytes));
  backlog_bytes.set_limit(memory.limit() / 2);
}

std::shared_ptr<link_limits> link_pools::of(const uuid& link) {
  const auto links = links_.lock();
  std::erase_if(*links, [](const auto& entry) { return entry.second.expired(); });
  auto limits = (*links)[link].lock();
  if (!limits) (*links)[link] = limits = std::make_shared<link_limits>();
  return limits;
}

}  // namespace jackdaw::broker
