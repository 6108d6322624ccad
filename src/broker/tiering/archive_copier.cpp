#include "archive_copier.hpp"

#include <algorithm>
#include <atomic>
#include <vector>

#include "jackdaw/tier/archive_copy.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/location.hpp"
#include "jackdaw/tier/upload_plan.hpp"
#include "store_jobs.hpp"
#include "store_slots.hpp"
#include "tiering_pools.hpp"
#include "upload_slots.hpp"

namespace jackdaw::broker {
namespace {

const metadata::remote_log& copied_log_of(const archive_copier& copier) {
  return metadata::log_or_empty(copier.shard.image->find_remote_log(copier.key.topic_id, copier.key.partition));
}

tier::archive_copy next_archive_copy(const archive_copier& copier) {
  const auto& image = *copier.shard.image;
  const auto& remote = copied_log_of(copier);
  return {{image.remote_roots(), copier.key.topic_id, metadata::remote_generation{0}, copier.key.partition},
          image.find_topic(copier.key.topic_id)->name(),
          remote.end,
          remote.ranges.empty() ? leader_epoch{-1} : remote.ranges.back().last_epoch,
          copier.epoch,
          metadata::upload_id{static_cast<std::int64_t>(copier.shard.random.next())}};
}

// The leader's sweep deletes the objects of a change that is not committed.
task<result<void>> commit_archive_change(const archive_copier* copier, metadata::remote_change change) {
  const metadata::remote_update update{copier->key.topic_id, copier->key.partition, metadata::remote_generation{0},
                                       copier->epoch, change};
  const auto outcome = co_await copier->commits.commit(update);
  if (outcome != commit_outcome::committed) co_return fail(errc::closed, "the copy was not committed");
  co_return result<void>();
}

task<result<void>> spill_copied_ranges(const archive_copier* copier) {
  const auto planned = tier::plan_spill(copied_log_of(*copier).ranges);
  const std::vector children(planned.begin(), planned.end());
  const auto copy = next_archive_copy(*copier);
  metadata::spill_ranges spill;
  const store_job write = [&](tier::object_store& store) -> result<void> {
    const auto manifest = tier::store_manifest(store, copy.to, children, copy.upload_epoch, copy.id);
    if (!manifest) return manifest.error();
    spill.manifest = *manifest;
    return {};
  };
  const auto stored = co_await run_upkeep_job(copier->shard, write);
  if (!stored) co_return stored;
  co_return co_await commit_archive_change(copier, spill);
}

task<result<void>> copy_archived_segment(const archive_copier* copier) {
  const auto source = copier->next_segment().range;
  auto copy = next_archive_copy(*copier);
  upload_demand demand;
  demand.size_bytes = source.size_bytes;
  const std::atomic<bool> is_cancelled = false;
  const auto memory = co_await acquire_store_slot(copier->shard, &tiering_pools_of(copier->shard).archive_copies);
  auto slot = co_await acquire_upload_slot(copier->shard, demand, &is_cancelled);
  copy.pace = slot.pacer();
  metadata::append_range append;
  const store_job run = [&](tier::object_store& store) -> result<void> {
    const auto range = copy.run(store, copier->archive, source);
    if (!range) return range.error();
    append.range = *range;
    return {};
  };
  const auto copied = co_await run_store_job(copier->shard, work_class::remote_write, run);
  if (!copied) co_return copied;
  slot.settle(append.range.size_bytes, copier->shard.now.steady);
  co_return co_await commit_archive_change(copier, append);
}

}  // namespace

bool archive_copier::is_done() const {
  const auto where = tier::location_of(*shard.image, key.topic_id, key.partition);
  return archive.segments.empty() || !where || where->generation != metadata::remote_generation{0} ||
         copied_log_of(*this).end >= archive.segments.back().range.end;
}

const tier::source_archive::segment& archive_copier::next_segment() const {
  const offset end = copied_log_of(*this).end;
  return *std::ranges::partition_point(archive.segments, [end](const auto& s) { return s.range.end <= end; });
}

task<result<void>> archive_copier::take_step() const {
  const auto& remote = copied_log_of(*this);
  if (remote.end < archive.start) return commit_archive_change(this, metadata::advance_start{archive.start});
  if (!tier::plan_spill(remote.ranges).empty()) return spill_copied_ranges(this);
  return next_segment().is_missing ? skip_segment() : copy_archived_segment(this);
}

task<result<void>> archive_copier::skip_segment() const {
  const auto range = next_archive_copy(*this).range_for(next_segment().range);
  const auto hole = tier::is_accepted_gap(range) ? range : tier::hole_before(range, range.base, range.end);
  return commit_archive_change(this, metadata::append_range{hole});
}

}  // namespace jackdaw::broker
