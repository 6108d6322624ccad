#include "end_gaps.hpp"

#include <chrono>
#include <utility>

#include "context/waits.hpp"
#include "entry/shard_state.hpp"

namespace jackdaw::broker {

struct end_gaps::lookup {
  partition_key key;
  log_version version;
  log::end_gap_lookup job;
  log::end_gap found{};  // a log that can't be read has no gap: its lag is that of the offsets
};

end_gaps& end_gaps::on(shard_state& shard) {
  if (!shard.gaps) shard.gaps = std::make_shared<end_gaps>();
  return *shard.gaps;
}

end_gaps::log_version end_gaps::version_of(const partition& p) {
  // Local retention changes the size but not the gap, which could not be found again without a download.
  return {p.high_watermark(), p.log().config().remote_storage_enable ? 0 : p.log().size_bytes(), p.epoch()};
}

log::end_gap end_gaps::of(const partition& p) {
  if (p.log().log_start_offset() >= p.high_watermark()) return {};
  auto& known = known_[p.key()];
  const auto now = version_of(p);
  if (known.seen.epoch != now.epoch) known.gap = {};  // another leader may have written other records there
  if (std::exchange(known.seen, now) != now) known.is_current = false;
  if (!known.is_current && !std::exchange(known.is_due, true)) due_.push_back(p.key());
  return known.gap;
}

void end_gaps::look_up_changed(shard_state& shard, std::size_t led) {
  if (known_.size() > 2 * led) {
    std::erase_if(known_, [&shard](const auto& known) {
      const auto* p = shard.partitions.find_open(known.first);
      return p == nullptr || p->as_leading() == nullptr;
    });
  }
  if (!due_.empty() && !std::exchange(is_looking_, true)) shard.tasks.spawn(look_up_due(shard));
}

// One small job at a time, so that consumers' reads get their turn among the workers.
task<> end_gaps::look_up_due(shard_state& shard) {
  constexpr duration quiet_time = std::chrono::seconds(1);
  co_await pause(shard, quiet_time);
  for (auto some = next_lookups(shard); !some.empty(); some = next_lookups(shard)) {
    co_await on_worker(shard, work_class::read, [&some, &disk = shard.disk()] {
      for (auto& one : some) {
        if (const auto gap = one.job.run(disk)) one.found = *gap;
      }
    });
    for (const auto& one : some) {
      const auto known = known_.find(one.key);
      if (known == known_.end() || known->second.seen != one.version) continue;
      known->second.gap = one.found;
      known->second.is_current = true;
    }
  }
  is_looking_ = false;
}

// Logs that have changed since the scrape are left out.
std::vector<end_gaps::lookup> end_gaps::next_lookups(shard_state& shard) {
  constexpr std::size_t logs_at_a_time = 16;
  std::vector<lookup> some;
  for (; !due_.empty() && some.size() < logs_at_a_time; due_.pop_back()) {
    const auto known = known_.find(due_.back());
    if (known == known_.end()) continue;
    known->second.is_due = false;
    const auto* p = shard.partitions.find_open(known->first);
    if (p != nullptr && version_of(*p) == known->second.seen)
      some.push_back({known->first, known->second.seen, {p->log(), p->high_watermark()}});
  }
  return some;
}

}  // namespace jackdaw::broker
