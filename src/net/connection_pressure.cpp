// The memory of a partially received request, and how long a slow peer may keep it.
#include <algorithm>
#include <utility>

#include "connection.hpp"
#include "connection_table.hpp"

namespace jackdaw::net {

void connection::charge_reader() {
  const auto adjust = [this](memory_budget::kind of, std::size_t from, std::size_t to) {
    if (to > from) budget_->take(of, to - from);
    if (to < from) budget_->give_back(of, from - to);
  };
  const auto pooled = reader_bytes_ - overdraft_bytes_;
  const auto held = reader_.held_bytes();
  const auto overdraft = is_admitted() && held > pooled ? held - pooled : 0;
  adjust(memory_budget::kind::partial, pooled, held - overdraft);
  adjust(memory_budget::kind::overdraft, std::exchange(overdraft_bytes_, overdraft), overdraft);
  held_bytes_ = held_bytes_ - std::exchange(reader_bytes_, held) + held;
  reserved.reset();
}

void connection::note_progress(std::size_t received, bool was_inside_frame) noexcept {
  constexpr std::size_t progress_min_bytes = 64 * 1024;
  const auto now = table_.now().steady;
  const bool was_held_back = std::exchange(was_held_back_, is_waiting || is_paused_ || is_gated_);
  const auto timeout = table_.options().stall_under_pressure;
  if (was_held_back && now - progress_at_ >= timeout) has_waited_long_ = true;
  // Bytes that arrive after a gap were not queued during the wait, so the peer is alive.
  if (!was_held_back && received != 0 && now - progress_at_ >= timeout / 20) has_waited_long_ = false;
  progress_bytes_ += received;
  if (was_inside_frame && !was_held_back && progress_bytes_ < progress_min_bytes) return;
  progress_bytes_ = 0;
  progress_at_ = now;
}

bool connection::is_stalled() noexcept {
  const auto now = table_.now().steady;
  const auto timeout = table_.options().stall_under_pressure;
  if (has_unsent()) return now - touched >= timeout;
  if (!waits_for_peer() || was_held_back_) return false;
  // After a long wait a healthy peer has its data ready. A full timeout for each stalled one would add up.
  const bool is_silent = has_waited_long_ && now - std::max(touched, progress_at_) >= timeout / 5;
  return is_silent || now - progress_at_ >= timeout;
}

}  // namespace jackdaw::net
