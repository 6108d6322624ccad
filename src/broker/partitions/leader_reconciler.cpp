#include "leader_reconciler.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/backoff.hpp"
#include "marker_batch.hpp"
#include "restart_loader.hpp"

namespace jackdaw::broker {

const metadata::remote_log* leader_reconciler::remote_log_of(const hosted_partition& p) const {
  return shard_.image->find_remote_log(p.topic_id, p.name.partition);
}

bool leader_reconciler::is_reconciled(const hosted_partition& p) const {
  const auto* remote = remote_log_of(p);
  if (remote == nullptr) return true;
  if (!tier::continues_remote_log(*p.log, *remote)) return false;
  if (p.is_mirror()) return true;  // the link copies the missing markers again
  if (&p == taking_role_ || p.log->last_stable_offset(p.log->log_end_offset()) > remote->end) return true;
  return std::ranges::none_of(p.log->describe_producers(),
                              [&](const auto& producer) { return tier::lacks_marker(*remote, producer); });
}

void leader_reconciler::start(const hosted_partition& p) {
  if (running_.insert(p.key()).second) tasks_.spawn(run(p.key()));
}

hosted_partition* leader_reconciler::find_elected(const partition_key& key) const {
  auto* p = table_.find(key);
  const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
  if (p == nullptr || state == nullptr || steps_.is_closed()) return nullptr;
  const bool is_elected = state->leader == shard_.node_id() && state->leader_epoch == p->epoch;
  const bool can_lead = !p->is_damaged && p->log->epochs().latest().value_or(p->epoch) <= p->epoch;
  return is_elected && can_lead && std::holds_alternative<offline>(p->role) ? p : nullptr;
}

task<> leader_reconciler::run(partition_key key) {
  co_await next_turn(shard_);
  auto retries = backoff::up_to(std::chrono::seconds(1));
  while (auto* p = find_elected(key)) {
    if (is_reconciled(*p)) {
      steps_.needs().new_role(*p);  // for example, tiering was disabled
    } else {
      co_await attempt(key, p->epoch, remote_log_of(*p)->end);
    }
    if (find_elected(key) != nullptr) co_await pause(shard_, retries.next());
  }
  running_.erase(key);
}

hosted_partition* leader_reconciler::find_writable(const partition_key& key, leader_epoch epoch,
                                                   offset tiered_end) const {
  auto* p = find_elected(key);
  const auto* remote = p == nullptr ? nullptr : remote_log_of(*p);
  if (remote == nullptr || p->epoch != epoch || remote->end != tiered_end) return nullptr;
  return p->log->is_truncating() || p->log->needs_repair() || p->is_held || p->must_sync_to != offset{0} ? nullptr : p;
}

task<> leader_reconciler::attempt(partition_key key, leader_epoch epoch, offset tiered_end) {
  auto* p = find_writable(key, epoch, tiered_end);
  if (p == nullptr) co_return;
  std::optional<tier::restart_point> point = tier::restart_point{tiered_end};
  if (!remote_log_of(*p)->ranges.empty()) point = co_await steps_.loader().load(key, epoch, tiered_end);
  if (!point) co_return;
  co_await steps_.needs().without_housekeeping();
  p = find_writable(key, epoch, point->at);
  if (p != nullptr && !tier::continues_remote_log(*p->log, *remote_log_of(*p))) {
    auto restart = restart_of(*p, *point);
    co_await steps_.truncate(p, std::move(restart));
    p = find_writable(key, epoch, point->at);
  }
  if (p == nullptr || !tier::continues_remote_log(*p->log, *remote_log_of(*p))) co_return;
  if (!p->is_mirror() && !complete_transactions(*p, *point)) co_return;
  taking_role_ = p;
  steps_.needs().new_role(*p);
  taking_role_ = nullptr;
}

log_truncation leader_reconciler::restart_of(const hosted_partition& p, tier::restart_point& point) const {
  log_truncation restart{.to = point.at, .restarts = true, .reason = "behind the remote log"};
  if (!remote_log_of(p)->ranges.empty()) restart.prefix = std::move(point.prefix);
  if (p.log->log_end_offset() < point.at) return restart;
  restart.reason = "diverged from the remote log";
  restart.is_unexpected = !shard_.image->find_partition(p.topic_id, p.name.partition)->leader_recovering;
  return restart;
}

bool leader_reconciler::complete_transactions(hosted_partition& p, const tier::restart_point& point) {
  for (const auto& producer : p.log->describe_producers()) {
    if (!tier::lacks_marker(*remote_log_of(p), producer)) continue;
    const auto outcome = std::ranges::find(point.transactions, producer.id, &tier::transaction_outcome::id);
    const bool is_known = outcome != point.transactions.end();
    // The uploader never saw this transaction, because its first records were deleted. The coordinator completes it.
    if (!is_known && !point.lacks_state) continue;
    const marker_fields marker{producer.id, producer.epoch, std::max(producer.coordinator_epoch, 0),
                               is_known && outcome->is_committed};
    const auto batch = marker_batch(marker, shard_.now.wall);
    if (!steps_.append_to_log(p, {batch->data(), batch->size()}, log::append_origin::coordinator)) return false;
    shard_.log(log_level::info,
               fmt::format("Rewrote a lost transaction marker (partition={} producer_id={} result={})",
                           log::directory_name(p.name), producer.id.value(), marker.commits ? "commit" : "abort"));
  }
  return true;
}

}  // namespace jackdaw::broker
