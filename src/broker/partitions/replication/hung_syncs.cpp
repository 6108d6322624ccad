#include "hung_syncs.hpp"

#include <fmt/format.h>

#include "context/waits.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {

// Later than an exclusion, which also moves the broker's groups.
void hung_syncs::on_silence(duration silence) {
  const auto timeout =
      duration_of_ms(setting<std::int32_t>(*shard_.image, shard_.config(), "jackdaw.slow.follower.timeout.ms"));
  if (timeout > duration::zero() && silence >= 2 * timeout && tasks_.is_idle()) tasks_.spawn(hand_over());
}

task<> hung_syncs::hand_over() {
  const auto is_replaceable = [](const partition& p, offset end) {
    return p.as_leading() != nullptr && has_unstored_records(p) && p.as_leading()->core.can_spare_leader(end);
  };
  std::vector<leader_handovers::leadership> stuck;
  table_.for_each([&](const partition& p) {
    if (is_replaceable(p, p.stored_end() + 1) && !given_up_.contains(p.key())) stuck.push_back({p.key(), p.epoch()});
  });
  // The followers must also have the records that were acknowledged with acks=1. A sync that ends meanwhile cancels it.
  std::vector<offset> stored;
  for (const auto& one : stuck) stored.push_back(table_.find(one.key)->stored_end());
  if (!stuck.empty()) co_await handovers_.prepare(&stuck);
  std::vector<leader_handovers::leadership> kept;
  for (std::size_t i = 0; i < stuck.size(); ++i) {
    auto* p = table_.find(stuck[i].key);
    if (p == nullptr || p->epoch() != stuck[i].epoch || p->stored_end() != stored[i] ||
        !is_replaceable(*p, p->log().log_end_offset())) {
      kept.push_back(stuck[i]);
      continue;
    }
    given_up_.insert(p->key());
    roles_.mark_unwritable(*p);
  }
  handovers_.cancel(kept);
  if (kept.size() != stuck.size()) {
    shard_.log(log_level::warning, fmt::format("Fsync hangs; moving leadership to other replicas (partitions={})",
                                               stuck.size() - kept.size()));
  }
  co_await pause(shard_, std::chrono::seconds(1));
}

}  // namespace jackdaw::broker
