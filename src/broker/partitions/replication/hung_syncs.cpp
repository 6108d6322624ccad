#include "hung_syncs.hpp"

#include <fmt/format.h>

#include "context/waits.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration sync_check_interval = std::chrono::milliseconds(100);

bool leads_unstored_records(const partition* p) {
  return p != nullptr && p->as_leading() != nullptr && has_unstored_records(*p);
}

}  // namespace

void hung_syncs::on_append(const partition& p) {
  if (!leads_unstored_records(&p) || p.as_leading()->core.isr_size() == 1) return;
  auto& directory = directories_[p.directory()];
  if (directory.waiting.empty()) directory.silent_checks = 0;
  directory.waiting.insert(p.key());
  check_later();
}

void hung_syncs::on_stored(partition& p) {
  auto& directory = directories_[p.directory()];
  directory.silent_checks = 0;
  if (!has_unstored_records(p)) directory.waiting.erase(p.key());
  if (!given_up_.empty() && given_up_.erase(p.key()) != 0) roles_.writable_again(p);
}

void hung_syncs::check_later() {
  if (!next_check_.is_set()) next_check_.set(shard_.now.steady + sync_check_interval, [this] { check(); });
}

void hung_syncs::check() {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    auto& directory = directories_[i];
    if (directory.waiting.empty()) continue;
    check_later();
    const auto silence = directory.silent_checks++ * sync_check_interval;
    if (silence == duration::zero()) continue;
    std::erase_if(directory.waiting, [&](const partition_key& key) {
      const auto* p = table_.find(key);
      return !leads_unstored_records(p) || p->directory() != i;
    });
    // Later than an exclusion, which also moves the broker's groups.
    const auto timeout =
        duration_of_ms(setting<std::int32_t>(*shard_.image, shard_.config(), "jackdaw.slow.follower.timeout.ms"));
    if (timeout > duration::zero() && silence >= 2 * timeout && tasks_.is_idle()) tasks_.spawn(hand_over(i));
  }
}

task<> hung_syncs::hand_over(std::size_t directory) {
  const auto is_replaceable = [](const partition& p, offset end) {
    return leads_unstored_records(&p) && p.as_leading()->core.can_spare_leader(end);
  };
  std::vector<leader_handovers::leadership> stuck;
  for (const auto& key : directories_[directory].waiting) {
    const auto* p = table_.find(key);
    if (p != nullptr && is_replaceable(*p, p->stored_end() + 1) && !given_up_.contains(key))
      stuck.push_back({key, p->epoch()});
  }
  if (stuck.empty()) co_return;
  // The followers must also have the records that were acknowledged with acks=1. A sync that ends meanwhile cancels it.
  std::vector<offset> stored;
  for (const auto& one : stuck) stored.push_back(table_.find(one.key)->stored_end());
  co_await handovers_.prepare(&stuck);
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
