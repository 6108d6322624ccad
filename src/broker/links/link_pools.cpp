#include "link_pools.hpp"

#include <algorithm>

namespace jackdaw::broker {

void link_limits::apply(const link::settings& settings, std::size_t task_memory_bytes, time_point now) {
  bandwidth.set_limit(settings.bytes_per_second, now);
  memory.set_limit(static_cast<std::size_t>(settings.memory_bytes));
  // A small container gets smaller fetches. The limit itself stays, because it is also that of one batch.
  const bool is_default = settings.memory_bytes == link::settings().memory_bytes;
  backlog_bytes.set_limit((is_default ? std::min(memory.limit(), task_memory_bytes) : memory.limit()) / 2);
}

std::shared_ptr<link_limits> link_pools::of(const uuid& link) {
  const auto links = links_.lock();
  std::erase_if(*links, [](const auto& entry) { return entry.second.expired(); });
  auto limits = (*links)[link].lock();
  if (!limits) (*links)[link] = limits = std::make_shared<link_limits>();
  return limits;
}

}  // namespace jackdaw::broker
