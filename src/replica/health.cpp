#include "jackdaw/replica/health.hpp"

#include <algorithm>

namespace jackdaw::replica {

void health::apply(health_event event) noexcept {
  using enum health_event;
  switch (event) {
    case unclean_shutdown: tail_ = std::max(tail_, tail_state::unverified); break;
    case tail_lost: tail_ = std::max(tail_, tail_state::truncated); break;
    case only_copy_truncated: tail_ = tail_state::awaits_backup; break;
    // Unless it returns from a crash, a replica that is elected uncleanly was out of sync.
    case elected_uncleanly: tail_ = tail_ == tail_state::complete ? tail_state::truncated : tail_; break;
    case role_started: tail_ = std::min(tail_, tail_state::truncated); break;
    case tail_confirmed: tail_ = tail_state::complete; break;
    case records_missing: is_incomplete_ = true; break;
    case records_resolved: is_incomplete_ = false; break;
    case reported_loss: unreported_ = fault::lost_records; break;
    case reported_unusable: unreported_ = std::max(unreported_, fault::unusable); break;
    case report_recorded: unreported_ = fault::none; break;
    case write_failed: is_unwritable_ = true; break;
    case write_succeeded: is_unwritable_ = false; break;
    case move_announced: is_move_announced_ = true; break;
    case move_ended: is_move_announced_ = false; break;
  }
}

bool health::lacks_discarded(offset log_end) const noexcept {
  const auto discarded = missing_.first(missing_range::cause::discarded);
  return discarded && log_end < discarded->end;
}

bool health::has_unresolved_loss(offset log_end, bool has_open_transaction) const noexcept {
  return has_unreported_fault() || needs_backup() || (has_lost_tail() && has_open_transaction) ||
         lacks_discarded(log_end);
}

}  // namespace jackdaw::replica
