#include "jackdaw/replica/tail_check.hpp"

#include <tuple>

namespace jackdaw::replica {

void tail_check::expire() {
  std::erase_if(tails_, [](const auto& entry) { return !entry.second.extends_leader; });
  for (auto& [id, tail] : tails_) tail.registration = broker_epoch{};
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
  // Logs that extend this one can diverge from each other, and only an eligible one surely has the committed records.
  const auto rank = [this](const peer& other) {
    const replica_tail& tail = tails_.at(other.id);
    return std::tuple(other.is_eligible, tail.last_epoch, tail.end);
  };
  verdict out{confirmed};
  for (const peer& other : peers) {
    if (is_ruled_out(other.id)) continue;
    if (has_response(other)) {
      if (out.what != hand_over || rank(other) > rank(out.replica)) out = {hand_over, other};
    } else if (other.is_online || tails_.contains(other.id) ? waits.online : waits.offline) {
      return {wait, other};
    } else if (out.what != hand_over) {
      out = {timed_out, other};
    }
  }
  return out;
}

}  // namespace jackdaw::replica
