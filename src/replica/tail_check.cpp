#include "jackdaw/replica/tail_check.hpp"

#include <tuple>

namespace jackdaw::replica {

void tail_check::on_rejected(const peer& successor) {
  if (has_response(successor)) {
    tails_.at(successor.id).extends_leader = false;
  } else {
    tails_.erase(successor.id);
  }
}

bool tail_check::is_ruled_out(broker_id id) const {
  const auto found = tails_.find(id);
  return found != tails_.end() && !found->second.extends_leader;
}

bool tail_check::has_response(const peer& from) const {
  const auto found = tails_.find(from.id);
  if (found == tails_.end()) return false;
  return !found->second.extends_leader || (from.is_online && found->second.registration == from.registration);
}

tail_check::verdict tail_check::decide(std::span<const peer> peers, waits_for waits) const {
  using enum verdict::kind;
  verdict out{confirmed};
  const replica_tail* longest = nullptr;
  for (const peer& other : peers) {
    if (is_ruled_out(other.id)) continue;
    if (!has_response(other)) {
      if (other.is_online ? waits.online : waits.offline) return {wait};
      if (longest == nullptr) out = {timed_out};
      continue;
    }
    const replica_tail& tail = tails_.at(other.id);
    if (longest != nullptr && std::tie(tail.last_epoch, tail.end) <= std::tie(longest->last_epoch, longest->end))
      continue;
    longest = &tail;
    out = {hand_over, other};
  }
  return out;
}

}  // namespace jackdaw::replica
