#include "jackdaw/metadata/remote_updates.hpp"

#include <algorithm>

#include "jackdaw/base/crc32c.hpp"

namespace jackdaw::metadata {
namespace {

// These bounds keep sums from overflowing, and lookups through manifests short.
constexpr std::int64_t range_bytes_max = std::int64_t{1} << 55;
constexpr std::int32_t range_level_max = 31;

bool is_valid_range(const remote_range& r) {
  return r.base >= offset{0} && r.base < r.end && r.level >= 0 && r.level <= range_level_max && r.size_bytes >= 0 &&
         r.size_bytes <= range_bytes_max && r.segment_count > 0 && r.index_bytes >= 0 && r.root.value() >= 0;
}

// The ranges that make up exactly the offsets of `whole`; empty if the boundaries differ.
std::span<const remote_range> ranges_covered_by(std::span<const remote_range> ranges, const remote_range& whole) {
  const auto first = std::ranges::find(ranges, whole.base, &remote_range::base);
  const auto last = std::ranges::find(first, ranges.end(), whole.end, &remote_range::end);
  if (last == ranges.end()) return {};
  return {first, last + 1};
}

bool insert_range(std::vector<remote_range>& ranges, const remote_range& range) {
  if (ranges.empty() || ranges.back().end == range.base) {
    ranges.push_back(range);
    return true;
  }
  const auto covered = ranges_covered_by(ranges, range);
  if (covered.empty()) return false;
  const auto first = ranges.begin() + (covered.data() - ranges.data());
  *first = range;
  ranges.erase(first + 1, first + std::ssize(covered));
  return true;
}

bool has_valid_start(const remote_log& log) {
  if (log.deleted_to > log.start || log.expired_bytes < 0 || log.expired_segments < 0) return false;
  if (log.ranges.empty()) return log.expired_bytes == 0 && log.expired_segments == 0;
  const auto& first = log.ranges.front();
  return first.base <= log.start && log.expired_bytes <= first.size_bytes && log.expired_segments < first.segment_count;
}

// Evaluates a change without regard to the leader epoch, and adds it to `record` if it is applicable.
struct change_evaluator {
  using enum update_status;

  const remote_log& log;
  std::int64_t root_count;
  remote_log_changed& record;

  update_status operator()(const append_range& append) const {
    const auto& range = append.range;
    if (const auto status = status_of_range(range); status != applicable) return status;
    if (range.base < log.end) return rejected;
    if (range.base > log.end || log.ranges.size() >= remote_ranges_max) return blocked;
    record.ranges.push_back(range);
    return applicable;
  }

  update_status operator()(const advance_start& advance) const {
    if (advance.start < log.start) return applied;
    const auto unchanged = record;
    record.start = advance.start;
    const auto first = std::ranges::upper_bound(log.ranges, advance.start, {}, &remote_range::end);
    if (first != log.ranges.begin()) record.expired_bytes = record.expired_segments = 0;
    if (first != log.ranges.end() && first->level > 0 && first->id == advance.counted_manifest) {
      record.expired_bytes = std::max(record.expired_bytes, advance.expired_bytes);
      record.expired_segments = std::max(record.expired_segments, advance.expired_segments);
    }
    return record == unchanged ? applied : applicable;
  }

  update_status operator()(const spill_ranges& spill) const {
    const auto& manifest = spill.manifest;
    if (const auto status = status_of_range(manifest); status != applicable) return status;
    if (manifest.end > log.end) return blocked;
    std::int64_t bytes = 0;
    std::int64_t segments = 0;
    const auto children = ranges_covered_by(log.ranges, manifest);
    for (const auto& child : children) {
      if (child.level >= manifest.level) return rejected;
      bytes += child.size_bytes;
      segments += child.segment_count;
    }
    if (children.empty() || bytes != manifest.size_bytes || segments != manifest.segment_count ||
        children.back().last_epoch != manifest.last_epoch)
      return rejected;
    record.ranges.push_back(manifest);
    return applicable;
  }

  update_status operator()(const mark_deleted& mark) const {
    if (mark.deleted_to <= log.deleted_to) return applied;
    record.deleted_to = mark.deleted_to;
    return mark.deleted_to <= log.start ? applicable : blocked;
  }

  update_status operator()(const mark_searched& mark) const {
    if (mark.recovery_generation <= log.searched_generation) return applied;
    record.searched_generation = mark.recovery_generation;
    return applicable;
  }

  update_status status_of_range(const remote_range& range) const {
    if (!is_valid_range(range)) return rejected;
    const auto at = std::ranges::upper_bound(log.ranges, range.base, {}, &remote_range::end);
    if (at != log.ranges.end() && at->base <= range.base && range.end <= at->end) {
      if (at->level > range.level) return hidden;
      return at->id == range.id && at->base == range.base && at->end == range.end ? applied : rejected;
    }
    return range.root.value() < root_count ? applicable : blocked;
  }
};

// An upload that was in flight during a move is repeated in the new root. If a quorum recovery lost its commit but not
// the move, no leader would search the earlier root for it.
bool is_upload_to_earlier_root(const image& cluster, const remote_update& update) {
  const auto* append = std::get_if<append_range>(&update.change);
  return append != nullptr && append->range.upload_epoch == update.epoch &&
         append->range.root.value() + 1 < std::ssize(cluster.remote_roots());
}

}  // namespace

bool has_remote_store(const broker_registered& broker) {
  return std::ranges::any_of(broker.features,
                             [](const auto& f) { return f.name == remote_store_feature && f.max >= 1; });
}

broker_id maintenance_broker(const image& cluster) {
  const auto is_eligible = [](const broker_registered* b) {
    return b != nullptr && !b->fenced && has_remote_store(*b);
  };
  if (is_eligible(cluster.find_broker(cluster.claim().holder))) return cluster.claim().holder;
  for (const auto& [id, broker] : cluster.brokers()) {
    if (is_eligible(broker.get())) return id;
  }
  return {};
}

std::vector<std::int64_t> address_digests(const broker_registered& broker) {
  std::vector<std::int64_t> digests;
  for (const auto& e : broker.endpoints)
    digests.push_back(std::int64_t{broker.id.value()} << 32 | crc32c(as_bytes(e.host + ':' + std::to_string(e.port))));
  std::ranges::sort(digests);
  return digests;
}

bool has_claimed_address(const image& cluster, const broker_registered& broker) {
  const auto current = address_digests(broker);
  auto claimed = cluster.claim().addresses;
  std::erase_if(claimed, [&broker](std::int64_t digest) { return digest >> 32 != broker.id.value(); });
  // A copy often drops the external listeners and keeps a loopback one, so only added listeners keep the identity.
  return !claimed.empty() && std::ranges::includes(current, claimed);
}

bool has_moved_since_claim(const image& cluster) {
  return std::none_of(cluster.brokers().begin(), cluster.brokers().end(),
                      [&cluster](const auto& b) { return !b.value->fenced && has_claimed_address(cluster, *b.value); });
}

update_verdict evaluate(const image& cluster, const remote_update& update) {
  using enum update_status;
  const auto* state = cluster.find_partition(update.topic, update.partition);
  if (state == nullptr || !cluster.is_tiered(update.topic) ||
      cluster.remote_generation_of(update.topic) != update.generation)
    return {rejected};
  const auto& log = log_or_empty(cluster.find_remote_log(update.topic, update.partition));
  remote_log_changed change{update.topic,   update.partition,  log.start,
                            log.deleted_to, log.expired_bytes, log.expired_segments};
  change.searched_generation = log.searched_generation;
  const change_evaluator evaluator{log, std::ssize(cluster.remote_roots()), change};
  const auto status = std::visit(evaluator, update.change);
  if (status != applicable && status != blocked) return {status};
  if (update.epoch < state->leader_epoch || is_upload_to_earlier_root(cluster, update)) return {rejected};
  if (update.epoch > state->leader_epoch || status == blocked) return {blocked};
  if (!changed_log(&log, change)) return {rejected};
  return {applicable, std::move(change)};
}

result<remote_log> changed_log(const remote_log* before, const remote_log_changed& change) {
  const auto& old = log_or_empty(before);
  remote_log log{change.start, change.start, change.deleted_to, change.expired_bytes, change.expired_segments};
  log.searched_generation = change.searched_generation;
  log.ranges.reserve(old.ranges.size() + change.ranges.size());
  log.ranges.assign(old.ranges.begin(), old.ranges.end());
  bool is_valid = log.start >= old.start && log.deleted_to >= old.deleted_to;
  for (const auto& range : change.ranges)
    is_valid = is_valid && is_valid_range(range) && insert_range(log.ranges, range);
  std::erase_if(log.ranges, [&log](const remote_range& range) { return range.end <= log.start; });
  if (!is_valid || !has_valid_start(log)) {
    return fail(errc::corrupt, "invalid change of the remote log of partition " +
                                   std::to_string(change.partition.value()) + " of topic ID " +
                                   to_string(change.topic));
  }
  if (!log.ranges.empty()) log.end = log.ranges.back().end;
  log.ranges.shrink_to_fit();
  return log;
}

remote_log_changed record_of(const uuid& topic_id, partition_id p, const remote_log& log) {
  return {topic_id,          p,
          log.start,         log.deleted_to,
          log.expired_bytes, log.expired_segments,
          log.ranges,        log.searched_generation};
}

}  // namespace jackdaw::metadata
