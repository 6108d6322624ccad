#include "leader_handovers.hpp"

#include <algorithm>
#include <utility>

#include "context/waits.hpp"

namespace jackdaw::broker {

// Polls, because the high watermark does not move below min.insync.replicas. Each poll stops at the first lagging
// partition, so the whole wait looks at each partition about once.
task<bool> leader_handovers::prepare(const std::vector<leadership>* partitions) {
  // An earlier hold must not expire just before this move. It is not extended, so that no append waits for longer.
  const auto earlier_holds = holds_.size();
  for (const auto& partition : *partitions) {
    const auto found = holds_.find(partition.key);
    if (found != holds_.end() && found->second.until < shard_.now.steady + hold_timeout / 2) release(found);
  }
  if (holds_.size() != earlier_holds) co_await next_turn(shard_);  // the released appends run first
  const auto began = shard_.now.steady;
  std::vector<std::pair<partition_key, offset>> unreplicated;
  for (const auto& [key, epoch] : *partitions) {
    auto& held = holds_.try_emplace(key, hold{epoch, began + hold_timeout}).first->second;
    if (held.epoch < epoch) held = {epoch, began + hold_timeout};
    const auto* p = table_.find(key);
    if (p != nullptr && holds(*p)) unreplicated.emplace_back(key, p->log().log_end_offset());
  }
  if (!expiry_.is_set()) expiry_.set(began + hold_timeout, [this] { expire(); });
  while (!unreplicated.empty()) {
    const auto* p = table_.find(unreplicated.back().first);
    if (p == nullptr || !holds(*p) || p->as_leading()->core.is_replicated(unreplicated.back().second)) {
      unreplicated.pop_back();
      continue;
    }
    if (shard_.now.steady >= began + replication_timeout) co_return false;
    co_await pause(shard_, std::chrono::milliseconds(1));
  }
  co_return true;
}

void leader_handovers::cancel(const std::vector<leadership>& partitions) {
  for (const auto& [key, epoch] : partitions) {
    if (const auto found = holds_.find(key); found != holds_.end() && found->second.epoch == epoch) release(found);
  }
}

bool leader_handovers::holds(const partition& p) const {
  if (holds_.empty()) return false;
  const auto found = holds_.find(p.key());
  // This shard may not know the controller's epoch yet.
  return found != holds_.end() && p.epoch() <= found->second.epoch && p.as_leading() != nullptr;
}

leader_handovers::hold_map::iterator leader_handovers::release(hold_map::iterator held) {
  if (auto* p = table_.find(held->first)) p->wake();
  return holds_.erase(held);
}

void leader_handovers::expire() {
  for (auto held = holds_.begin(); held != holds_.end();)
    held = held->second.until <= shard_.now.steady ? release(held) : std::next(held);
  const auto next = std::ranges::min_element(holds_, {}, [](const auto& entry) { return entry.second.until; });
  if (next == holds_.end()) {
    holds_ = decltype(holds_)();  // frees the buckets too
  } else {
    expiry_.set(next->second.until, [this] { expire(); });
  }
}

}  // namespace jackdaw::broker
