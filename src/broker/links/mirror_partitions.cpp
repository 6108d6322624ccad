#include "mirror_partitions.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/log/failback.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration source_abort_backoff = std::chrono::milliseconds(500);

struct mirror_progress final : partition_attachment {
  leader_epoch fork_epoch;
  leader_epoch aborted_in;  // the leader epoch in which this broker aborted the source's open transactions
};

bool is_promoted(const partition& p) noexcept {
  return !p.is_mirror() && p.log().config().foreign != log::foreign_producers{};
}

std::optional<log::failback_plan> plan_for(const metadata::mirror_topic& mirror, const partition& p, bool can_copy) {
  const auto index = static_cast<std::size_t>(p.log().partition().value());
  if (index >= mirror.forks.size()) return std::nullopt;
  const metadata::fork_point& fork = mirror.forks[index];
  return log::plan_failback(p.log(), {fork.epoch, fork.end, mirror.fork_epoch, can_copy});
}

// Nothing if the log has no records beyond the partition's fork point.
std::optional<log_truncation> failback_truncation_of(const shard_context& shard, const partition& p) {
  const auto& mirror = *shard.image->find_mirror(p.topic_id());
  // A replica that was down until after the next promotion copies from the local leader instead of the source.
  const auto& state = *shard.image->find_partition(p.topic_id(), p.log().partition());
  const bool has_other_leader = state.leader != broker_id{} && std::ranges::count(state.isr, shard.node_id()) == 0;
  const auto plan = plan_for(mirror, p, mirror.is_read_only() || has_other_leader);
  if (!plan) return std::nullopt;
  return log_truncation{.to = plan->to, .restarts = plan->restarts, .reason = "failback", .is_failback = true};
}

// After the next promotion, the truncation depends on whether another replica leads. Truncating only the diverged tail
// too early would hide that a compacted log must be copied again.
bool failback_needs_leader(const shard_context& shard, const partition& p) {
  const auto& mirror = *shard.image->find_mirror(p.topic_id());
  const auto leader = shard.image->find_partition(p.topic_id(), p.log().partition())->leader;
  return !mirror.is_read_only() && leader == broker_id{} && plan_for(mirror, p, true);
}

}  // namespace

leader_epoch applied_fork_epoch(const partition& p) noexcept {
  const auto* progress = p.find_attachment<mirror_progress>();
  return progress != nullptr ? progress->fork_epoch : leader_epoch{};
}

mirror_partitions::mirror_partitions(shard_context& shard, partition_store& partitions)
    : shard_(shard), partitions_(partitions), appends_(shard, partitions) {
  partitions.attach(*this);
}

// ---- failback

std::optional<std::string_view> mirror_partitions::obstacle_to(replica::role /*role*/, partition& p) {
  const auto* mirror = shard_.image->find_mirror(p.topic_id());
  if (mirror == nullptr || mirror->fork_epoch == applied_fork_epoch(p)) return std::nullopt;
  if (p.log().is_truncating() || failback_needs_leader(shard_, p) || failback_truncation_of(shard_, p))
    return "this replica is truncating its log for a failback";
  p.attachment<mirror_progress>().fork_epoch = mirror->fork_epoch;
  return std::nullopt;
}

task<> mirror_partitions::prepare(partition_key key, leader_epoch /*epoch*/) {
  auto lease = co_await partitions_.find_open(key)->reserve(operation::truncation);
  if (!lease || lease->preparer() != this || partitions_.is_closed()) co_return;
  if (shard_.image->find_mirror(key.topic_id) == nullptr || failback_needs_leader(shard_, *lease)) co_return;
  auto wanted = failback_truncation_of(shard_, *lease);
  if (!wanted) co_return;
  [[maybe_unused]] const auto logged = co_await partition::truncate(std::move(lease), std::move(*wanted));
}

// An empty mirror keeps the source's epoch: nothing else shows that its log end offset is from after the failback.
void mirror_partitions::limit(const partition& p, deletion_limits& limits) const {
  const auto& log = p.log();
  if (p.is_mirror() && log.log_start_offset() == log.log_end_offset() && log.epochs().latest() >= applied_fork_epoch(p))
    limits.keeps_last_epoch = true;
  // Other segment boundaries or outdated configs must not make retention delete records that the source still has.
  if (p.is_mirror())
    limits.retention_below = std::min(limits.retention_below, std::max(log.log_start_offset(), known_source_start(p)));
}

// ---- promotion

bool mirror_partitions::abort_source_transactions(partition& p) {
  if (!is_promoted(p)) return true;
  auto& aborted_in = p.attachment<mirror_progress>().aborted_in;
  if (aborted_in != p.epoch() && appends_.abort_mirrored_transactions(p)) aborted_in = p.epoch();
  return aborted_in == p.epoch();
}

// Without a retry, read_committed consumers would be blocked until the next Produce request.
void mirror_partitions::on_leading(partition& p) {
  // A recovery can lose the markers, and starts the same epoch again.
  if (is_promoted(p)) p.attachment<mirror_progress>().aborted_in = leader_epoch{};
  if (abort_source_transactions(p)) return;
  shard_.timers.schedule(shard_.now.steady + source_abort_backoff, [this, key = p.key(), epoch = p.epoch()] {
    auto* still = partitions_.find_open(key);
    if (still != nullptr && still->as_leading() != nullptr && still->epoch() == epoch) on_leading(*still);
  });
}

// Both errors are retriable, so producers that move to this cluster early lose nothing.
bool mirror_partitions::admits(partition& p, append_item& item) {
  if (!p.is_mirror()) {
    if (abort_source_transactions(p)) return true;
    item.error = protocol::error_code::kafka_storage_error;
    item.error_message = "failed to abort the open transactions of the source cluster";
  } else if (!item.is_marker()) {
    const auto* mirror = shard_.image->find_mirror(p.topic_id());
    item.error = protocol::error_code::not_enough_replicas;
    item.error_message = fmt::format(
        "topic {0} is a read-only mirror of cluster link {1}. To make it writable, run: "
        "jackdaw link promote {1} --topics {0}",
        p.name().topic, mirror != nullptr ? mirror->link : std::string());
  }
  return false;
}

}  // namespace jackdaw::broker
