#include "jackdaw/log/evicted_tail.hpp"

#include <utility>

#include "log_upkeep.hpp"

namespace jackdaw::log {

std::optional<evicted_tail> find_evicted_tail(partition_log& log, timestamp_ms now) {
  // The kernel must write the page before it can evict it, which it hardly does sooner.
  constexpr std::int64_t idle_ms = 2000;
  auto* state = log_upkeep::state_of(log);
  if (state == nullptr || log_upkeep::is_away(log)) return std::nullopt;
  auto& active = state->last();
  if (active.size_bytes() == 0 || now.value - active.last_arrival().value < idle_ms) return std::nullopt;
  if (std::exchange(state->tail_probed_at, log.log_end_offset()) == log.log_end_offset()) return std::nullopt;
  auto opened = active.log_file(log_upkeep::disk_of(log), log.directory());
  if (!opened) return std::nullopt;
  evicted_tail tail{std::move(*opened), active.size_bytes() - 1};
  if (tail.is_loaded()) return std::nullopt;
  tail.segment->prefetch(tail.position, 1);
  return tail;
}

}  // namespace jackdaw::log
