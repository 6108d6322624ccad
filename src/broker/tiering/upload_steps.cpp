#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/tier/segment_upload.hpp"
#include "led_log.hpp"
#include "partitions/partition_store.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration upload_flush_timeout = std::chrono::seconds(5);
constexpr duration upload_flush_poll_interval = std::chrono::milliseconds(20);

error interrupted_upload() { return fail(errc::closed, "the log changed during the upload"); }

template <metrics::metric M>
void count_upload(const led_log& led, std::uint64_t amount = 1) {
  count_remote<M>(led.shard, led.partitions.tiering_counters(), led.key.topic_id, amount);
}

// Everything that the worker uses.
struct segment_copy {
  log::upload_source_job input;
  tier::log_location where;
  tier::segment_upload output;
  std::unique_ptr<copied_segment> copied{};
  bool is_source_corrupt = false;

  result<void> run(tier::object_store& store, log::disk& disk) {
    auto source = input.run(disk);
    is_source_corrupt = !source && source.error().code == errc::corrupt;
    if (!source) return source.error().code == errc::busy ? interrupted_upload() : source.error();
    auto index = output.run(store, where, *source);
    if (!index) return index.error();
    copied = std::make_unique<copied_segment>();
    copied->index = std::move(*index);
    copied->state = {std::move(source->epochs), std::move(source->producer_snapshot)};
    return {};
  }
};

result<log::upload_source_job> prepare_segment_copy(const partition* p, offset from) {
  if (p == nullptr || p->log().config().remote_log_copy_disable) return interrupted_upload();
  auto job = log::upload_source_job::prepare(p->log(), from, p->high_watermark());
  if (!job) return fail(errc::closed, job.error().detail);
  const auto corrupt = p->first_missing(from);
  if (!corrupt || corrupt->first >= job->end()) return job;
  return fail(errc::corrupt,
              fmt::format("the local batch at offset {} is corrupt, and blocks uploads until it is repaired or "
                          "discarded. See: jackdaw cluster explain",
                          corrupt->first.value()));
}

void account_for_copy(const led_log& led, const segment_copy& copy, upload_slot& slot) {
  const auto now = led.shard.now.steady;
  led.partitions.tiering_counters().copy_throttle.add(slot.throttled(), now);
  count_upload<metrics::metric::remote_copy_requests>(led);
  if (copy.copied) slot.settle(copy.copied->index.range.size_bytes, now);
}

result<void> finish_segment_copy(led_log& led, pending_upload& upload, const log_lease& lease, segment_copy& copy,
                                 const result<void>& outcome) {
  if (led.has_ended || !lease || !copy.input.is_current(lease->log())) {
    if (copy.copied) led.discard(copy.copied->index.range);
    return interrupted_upload();
  }
  if (outcome) {
    copy.copied->index.topic_name = lease->name().topic;
    upload.copied = std::move(copy.copied);
  } else if (outcome.error().code != errc::closed) {
    count_upload<metrics::metric::remote_copy_errors>(led);
  }
  if (copy.is_source_corrupt) lease->report_corrupt(copy.input.end() - 1);
  if (copy.output.corrupt_at) lease->report_corrupt(*copy.output.corrupt_at);
  return outcome;
}

// A log that loses committed segments in a power failure needs the store before it can lead. The wait is bounded,
// because a flush can fail on a full disk, which uploads relieve.
task<> wait_for_segment_flush(led_log* led, offset end) {
  const auto deadline = led->shard.now.steady + upload_flush_timeout;
  for (bool is_first = true; led->shard.now.steady < deadline; is_first = false) {
    auto* p = led->partition();
    if (p == nullptr || p->log().recovery_point() >= end) break;
    if (is_first) led->partitions.flush(*p);
    co_await pause(led->shard, upload_flush_poll_interval);
  }
}

task<result<void>> store_segment_index(led_log* led, copied_segment* segment) {
  auto& shard = led->shard;
  auto& index = segment->index;
  co_await wait_for_segment_flush(led, index.range.end);
  const store_job store_it = [segment, where = led->location()](tier::object_store& store) -> result<void> {
    const auto range = tier::store_index(store, where, segment->index, segment->state);
    if (!range) return range.error();
    segment->to_commit = *range;
    return {};
  };
  const auto slot = co_await acquire_store_slot(shard, &tiering_pools_of(shard).remote_indexes);
  if (led->has_ended || led->remote().end != index.range.base) co_return interrupted_upload();
  const auto& ranges = led->remote().ranges;
  // A retry must write the same bytes, because the failed attempt can still overwrite it.
  if (!segment->may_have_index) {
    index.previous_epoch = ranges.empty() ? leader_epoch{-1} : ranges.back().last_epoch;
    index.log_start = led->remote().start;  // a restore drops the records below it
  }
  segment->may_have_index = true;
  const auto outcome = co_await run_store_job(shard, work_class::remote_write, store_it);
  if (!outcome) count_upload<metrics::metric::remote_copy_errors>(*led);
  co_return outcome;
}

}  // namespace

task<result<void>> copy_segment(led_log* led, pending_upload* upload, offset from, upload_demand demand) {
  auto& shard = led->shard;
  auto slot = co_await acquire_upload_slot(shard, demand, &led->has_ended);
  auto* p = led->partition();
  if (p != nullptr) from = std::max(from, p->log().log_start_offset());
  auto input = prepare_segment_copy(p, from);
  if (!input) co_return input.error();
  // Retention can pass the whole segment while it waits for a slot.
  if (const auto at = led->uploads.find(input->end()); at == led->uploads.end() || &at->second != upload)
    co_return interrupted_upload();
  const log_lease lease(*p, operation::read);
  segment_copy copy{std::move(*input), led->location(), {led->epoch, led->new_upload_id()}};
  copy.output.is_cancelled = &led->has_ended;
  copy.output.pace = slot.pacer();
  const store_job run = [&copy, &disk = shard.disk()](tier::object_store& store) { return copy.run(store, disk); };
  upload->has_slot = true;
  const auto outcome = co_await run_store_job(shard, work_class::remote_write, run);
  upload->has_slot = false;
  led->request_sweep(from);
  account_for_copy(*led, copy, slot);
  co_return finish_segment_copy(*led, *upload, lease, copy, outcome);
}

task<result<void>> commit_segment(led_log* led, pending_upload* upload) {
  auto* segment = upload->copied.get();
  if (!segment->to_commit) {
    const auto stored = co_await store_segment_index(led, segment);
    if (!stored) co_return stored;
  }
  const metadata::append_range append{*segment->to_commit};
  const auto outcome = co_await led->commit(append);
  const bool is_passed = led->remote().end > append.range.base;
  if (outcome == commit_outcome::unknown && !is_passed) co_return uncommitted_error();
  upload->copied.reset();
  if (outcome != commit_outcome::rejected) {
    count_upload<metrics::metric::remote_copy_bytes>(*led, static_cast<std::uint64_t>(append.range.size_bytes));
    co_return result<void>();
  }
  // Otherwise the new leader decides: it may need the segment to fill a gap.
  const auto& image = *led->shard.image;
  const auto& topic = led->key.topic_id;
  if (is_passed || !image.is_tiered(topic) || image.remote_generation_of(topic) != led->generation)
    led->discard(append.range);
  co_return interrupted_upload();
}

}  // namespace jackdaw::broker
