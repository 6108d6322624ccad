#include "failback_truncation.hpp"

#include <algorithm>

#include "jackdaw/base/backoff.hpp"
#include "jackdaw/log/failback.hpp"

namespace jackdaw::broker {

namespace {

std::optional<log::failback_plan> plan_for(const metadata::mirror_topic& mirror, const hosted_partition& p,
                                           bool can_copy) {
  const auto index = static_cast<std::size_t>(p.log->partition().value());
  if (index >= mirror.forks.size()) return std::nullopt;
  const metadata::fork_point& fork = mirror.forks[index];
  return log::plan_failback(*p.log, {fork.epoch, fork.end, mirror.fork_epoch, can_copy});
}

}  // namespace

std::optional<log_truncation> failback_truncation_of(const shard_context& shard, const hosted_partition& p) {
  const auto& mirror = *shard.image->find_mirror(p.topic_id);
  // A replica that was down until after the next promotion copies from the local leader instead of the source.
  const auto& state = *shard.image->find_partition(p.topic_id, p.log->partition());
  const bool has_other_leader = state.leader != broker_id{} && std::ranges::count(state.isr, shard.node_id()) == 0;
  const auto plan = plan_for(mirror, p, mirror.is_read_only() || has_other_leader);
  if (!plan) return std::nullopt;
  return log_truncation{.to = plan->to, .restarts = plan->restarts, .reason = "failback", .is_failback = true};
}

bool failback_needs_leader(const shard_context& shard, const hosted_partition& p) {
  const auto& mirror = *shard.image->find_mirror(p.topic_id);
  const auto leader = shard.image->find_partition(p.topic_id, p.log->partition())->leader;
  return !mirror.is_read_only() && leader == broker_id{} && !p.log->is_truncating() && plan_for(mirror, p, true);
}

void drop_unused_epoch(hosted_partition& p) {
  const offset end = p.log->log_end_offset();
  const bool is_empty_mirror = p.is_mirror() && p.log->log_start_offset() == end;
  if (!is_empty_mirror || p.log->epochs().latest() < p.applied_fork_epoch) static_cast<void>(p.log->truncate_to(end));
}

void failback_truncator::start(const hosted_partition& p) {
  if (running_.insert(p.key()).second) tasks_.spawn(run(p.key()));
}

hosted_partition* failback_truncator::find_pending(const partition_key& key) const {
  auto* p = table_.find(key);
  const auto* mirror = shard_.image->find_mirror(key.topic_id);
  if (p == nullptr || mirror == nullptr || steps_.is_closed()) return nullptr;
  return p->applied_fork_epoch != mirror->fork_epoch && std::holds_alternative<offline>(p->role) ? p : nullptr;
}

task<> failback_truncator::run(partition_key key) {
  co_await next_turn(shard_);
  auto retries = backoff::up_to(std::chrono::seconds(1));
  while (find_pending(key) != nullptr) {
    co_await attempt(key);
    if (find_pending(key) != nullptr) co_await pause(shard_, retries.next());
  }
  running_.erase(key);
}

task<> failback_truncator::attempt(partition_key key) {
  co_await steps_.needs().without_housekeeping();
  auto* p = find_pending(key);
  if (p == nullptr || p->log->is_truncating() || p->log->needs_repair() || p->is_held || p->must_sync_to != offset{0})
    co_return;
  if (failback_needs_leader(shard_, *p)) co_return;
  auto wanted = failback_truncation_of(shard_, *p);
  if (!wanted) co_return steps_.needs().new_role(*p);
  co_await steps_.truncate(p, std::move(*wanted));
}

}  // namespace jackdaw::broker
