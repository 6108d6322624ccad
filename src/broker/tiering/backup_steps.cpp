#include "backup_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "jackdaw/log/compaction.hpp"
#include "jackdaw/log/removals.hpp"
#include "jackdaw/tier/segment_upload.hpp"
#include "partitions/partition_store.hpp"
#include "tiered_partitions.hpp"
#include "tiering_pools.hpp"
#include "upload_eligibility.hpp"
#include "upload_slots.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t backup_pins_per_partition = 64;

// How often an idle backup is verified, and how long the cleaner waits for a stalled one. One day by default.
duration long_backup_interval(const shard_context& shard) {
  constexpr std::int64_t sweeps = 24;
  return duration_of_ms(std::min(shard.config().remote.sweep_interval_ms, INT64_MAX / sweeps) * sweeps);
}

error interrupted_backup() { return fail(errc::closed, "the log changed during the backup"); }

tier::backed_up_log backup_view_of(const log::partition_log& local) {
  return {local.log_start_offset(), local.log_end_offset(),    local.size_bytes(),
          local.segment_count(),    log::removals(local).mark, local.config().cleanup_delete};
}

// `has_slot` permits one segment beyond the node's limit, so that every upload makes progress.
result<void> pin_for_backup(led_backup& led, const broker::partition& p, bool has_slot) {
  auto& pools = led.shard.pools();
  auto& remote_pools = tiering_pools_of(led.shard);
  const auto local = backup_view_of(p.log());
  const offset end = p.high_watermark();
  while (std::max(led.state.planned_to(), local.start) < end) {
    if (!led.state.is_loaded() || led.pins.size() >= backup_pins_per_partition) return {};
    auto lease =
        has_slot && led.pins.empty() ? remote_pools.backup_pins.force_lease(1) : remote_pools.backup_pins.try_lease(1);
    if (!lease) return {};
    auto plan = led.state.plan(local, led.shard.random.next());
    auto segment = log::pinned_segment::open(p.log(), led.shard.disk(), plan.to, end);
    if (!segment) return segment.error();
    led.state.planned(segment->end(), segment->last_epoch());
    led.hold_removals();
    const auto reached_at = segment->end() == end ? std::optional(led.shard.now.steady) : std::nullopt;
    // A leader compacts only below the high watermark. Earlier gaps, also copied ones, are due to records that the log
    // had at the election. This bound needs no cleaner checkpoint.
    led.pins.push_back({std::move(*segment), std::move(plan), std::max(end, led.first_end), log::compactions(p.log()),
                        led.shard.now.steady, reached_at, std::move(lease), pools.logs_with_files.force_lease(1)});
  }
  led.is_behind = false;
  return {};
}

bool needs_backup_listing(const led_backup& led, const broker::partition& p) {
  if (!led.state.is_loaded()) return p.log().log_end_offset() > offset{0};
  return led.shard.now.steady >= led.verify_at && led.pins.empty() && !led.is_behind;
}

// An idle partition may never get a request that opens its log.
task<result<void>> open_backed_up_log(led_backup* led) {
  const auto slot = co_await acquire_store_slot(led->shard, &tiering_pools_of(led->shard).remote_log_openings);
  if (!led->has_ended) co_await wait_for([&](resumer<> done) { led->partitions.with_held(led->key, std::move(done)); });
  // The opener logs the reason.
  if (led->partitions.find_open(led->key) == nullptr) co_return fail(errc::closed, "the log is not open");
  co_return result<void>();
}

task<result<void>> keep_backup_chain(led_backup* led, tier::backup_listing::tip tip, offset log_start, offset log_end) {
  const auto key = tier::keep_mark_key(led->location(), tip.chain);
  const store_job put = [&](tier::object_store& store) { return tier::put_bytes(store, key, as_bytes(tip.chain)); };
  const auto outcome = co_await run_upkeep_job(led->shard, put);
  if (!outcome) co_return outcome;
  led->report_problem(
      fmt::format("Backup has records that the log has lost (partition={}-{} backup_end={} log_start={} log_end={} "
                  "prefix={} grace_ms={}): these objects are deleted after the grace period. To recover the "
                  "records, download the .log objects, print them with `jackdaw log dump --export`, and "
                  "import them",
                  led->topic_name, led->key.partition.value(), tip.end.value(), log_start.value(), log_end.value(),
                  key.substr(0, key.rfind('/') + 1), grace_period_ms(led->shard)));
  co_return outcome;
}

task<result<void>> load_backup_listing(led_backup* led) {
  const auto where = led->location();
  tier::backup_listing listing;
  const store_job list = [&](tier::object_store& store) -> result<void> {
    auto found = tier::list_backup(store, where);
    if (!found) return found.error();
    listing = std::move(*found);
    return {};
  };
  const auto outcome = co_await run_read_job(led->shard, list, backup_listing_headroom);
  if (!outcome) co_return outcome;
  const auto* p = led->partition();
  if (p == nullptr) co_return interrupted_backup();
  if (listing.newest_epoch > led->epoch)
    co_return fail(errc::fenced,
                   fmt::format("the backup has objects of leader epoch {}", listing.newest_epoch.value()));
  const auto local = backup_view_of(p->log());
  if (!led->state.is_loaded()) {
    const auto lost = tier::chains_with_lost_records(listing, local, p->log().epochs());
    // The next attempt lists the mark.
    if (!lost.empty()) co_return co_await keep_backup_chain(led, lost.front(), local.start, local.end);
    led->state.load(std::move(listing), local, p->log().epochs());
  } else if (!led->state.verify(listing)) {
    led->report_problem(fmt::format("Backup objects are missing; copying the log again (partition={})",
                                    log::directory_name(p->name())));
    led->pins.clear();
    led->is_behind = true;
  }
  const auto half = long_backup_interval(led->shard) / 2;
  const auto jitter = led->shard.random.next() % static_cast<std::uint64_t>(half.count());
  led->verify_at = led->shard.now.steady + half + duration{static_cast<duration::rep>(jitter)};
  co_return result<void>();
}

// Everything that the worker uses.
struct backup_copy {
  backup_pin input;
  tier::log_location where;
  tier::segment_upload output;
  std::string topic_name;
  offset cleaned_before;
  log::leader_epochs epochs;
  tier::segment_index index{};

  result<void> run(tier::object_store& store) {
    where.backup_chain = input.plan.chain;
    const auto source = input.segment.locate();
    if (!source && source.error().code == errc::corrupt) output.corrupt_at = input.segment.end() - 1;
    if (!source) return source.error();
    auto copied = output.run(store, where, *source);
    if (!copied) return copied.error();
    index = std::move(*copied);
    index.topic_name = topic_name;
    index.previous_epoch = input.plan.last_epoch;
    index.cleaned_to = std::max(cleaned_before, output.has_gaps ? input.cleaned_to : offset{0});
    if (index.cleaned_to > index.range.end)
      index.cleaned_epoch = epochs.epoch_at(index.cleaned_to - 1).value_or(leader_epoch{-1});
    index.removals = input.plan.source.value_or(protocol::removal_mark{});
    if (*output.is_cancelled) return interrupted_backup();
    const auto stored = tier::store_index(store, where, index, {});
    if (!stored) return stored.error();
    return {};
  }
};

void finish_backup_copy(led_backup& led, const backup_copy& copy) {
  if (copy.input.plan.is_restart && copy.input.plan.chain != led.state.stored().chain)
    led.report_problem(
        fmt::format("Backup restarted from the log start offset (partition={}-{} copied_to={}): compaction removed "
                    "a tombstone or transaction marker that was not copied yet",
                    led.topic_name, led.key.partition.value(), led.state.stored().to.value()));
  led.state.uploaded(copy.input.plan, copy.index);
  led.uploaded_at = led.shard.now.steady;
  if (copy.input.reached_high_watermark_at) led.has_caught_up = true;
  led.stored_at = std::max(led.stored_at, copy.input.reached_high_watermark_at.value_or(led.stored_at));
  const auto sweep_interval = duration_of_ms(led.shard.config().remote.sweep_interval_ms);
  led.verify_at = std::min(led.verify_at, led.shard.now.steady + sweep_interval);
  led.partitions.tiering_counters().events.add<metrics::metric::remote_backup_bytes>(
      static_cast<std::uint64_t>(copy.index.range.size_bytes));
}

task<result<void>> upload_backup_segment(led_backup* led) {
  auto& shard = led->shard;
  upload_demand demand{led->deadline, 0};
  for (const auto& pin : led->pins) demand.size_bytes += pin.segment.estimated_bytes();
  auto slot = co_await acquire_upload_slot(shard, demand, &led->has_ended);
  auto* p = led->partition();
  if (p == nullptr) co_return interrupted_backup();
  if (led->pins.empty()) {
    const auto pinned = pin_for_backup(*led, *p, true);
    if (led->pins.empty()) co_return pinned;
  }
  const offset cleaned_before = led->state.cleaned_before(led->pins.front().plan);
  const metadata::upload_id id{static_cast<std::int64_t>(shard.random.next())};
  backup_copy copy{std::move(led->pins.front()),
                   led->location(),
                   {led->epoch, id, slot.pacer(), &led->has_ended},
                   led->topic_name,
                   cleaned_before,
                   p->log().epochs()};
  led->pins.erase(led->pins.begin());
  const store_job run = [&copy](tier::object_store& store) { return copy.run(store); };
  const auto outcome = co_await run_backup_upload(shard, run, led->upload.retries.is_failing());
  slot.settle(copy.index.range.size_bytes, shard.now.steady);
  if (outcome) finish_backup_copy(*led, copy);
  p = led->partition();
  const auto corrupt_at = copy.output.corrupt_at;
  if (p != nullptr && corrupt_at >= p->log().log_start_offset() && log::compactions(p->log()) == copy.input.compactions)
    p->report_corrupt(*corrupt_at);
  co_return outcome;
}

}  // namespace

broker::partition* led_backup::partition() const {
  auto* p = has_ended ? nullptr : partitions.find_open(key);
  return p != nullptr && may_upload(*p, *shard.image) && truncations == p->log().truncations() ? p : nullptr;
}

bool led_backup::is_current(const broker::partition& p) const {
  return std::max(state.stored().to, p.log().log_start_offset()) >= p.high_watermark();
}

void led_backup::request_upload(const broker::partition& p) {
  if (!upload.is_running) {
    const auto interval_ms = shard.config().remote.snapshot_interval_ms;
    const auto objective_ms = p.log().config().remote_max_local_only_ms;
    deadline =
        shard.now.steady + duration_of_ms(objective_ms < 0 ? interval_ms : std::min(interval_ms, objective_ms / 2));
  }
  requested_at = shard.now.wall;
  is_behind = true;
  // Pins keep deleted files on the disk, so there are none during an outage. The upload step reports an error.
  if (!upload.retries.is_failing()) static_cast<void>(pin_for_backup(*this, p, false));
}

void led_backup::release_pins() {
  if (pins.empty()) return;
  state.cancel_plans_from(std::move(pins.front().plan));
  pins.clear();
  is_behind = true;
}

void led_backup::hold_removals() const {
  auto* p = partitions.find_open(key);
  if (p == nullptr) return;
  hold_removals_for_backup(
      *p, std::max(state.removal_limit(), p->log().log_start_offset()),
      has_ended ? time_point::min() : std::max(stored_at, uploaded_at) + long_backup_interval(shard));
}

void led_backup::report_problem(const std::string& message) const {
  shard.log(log_level::warning, message);
  partitions.tiering_counters().events.add<metrics::metric::remote_backup_errors>();
}

bool led_backup::has_upload_work() const {
  if (partitions.find_open(key) == nullptr) return true;
  const auto* p = partition();
  return p != nullptr && (is_behind || !pins.empty() || needs_backup_listing(*this, *p));
}

task<result<void>> advance_backup(led_backup* led) {
  const auto* p = led->partition();
  result<void> outcome;
  if (p == nullptr) {
    outcome = co_await open_backed_up_log(led);
  } else if (needs_backup_listing(*led, *p)) {
    outcome = co_await load_backup_listing(led);
    if (led->pins.empty()) co_return outcome;  // a failed verification leaves nothing to upload
  } else {
    outcome = co_await upload_backup_segment(led);
  }
  if (outcome) co_return outcome;
  led->pins.clear();
  led->state.cancel_plans();
  led->is_behind = true;
  co_return outcome;
}

}  // namespace jackdaw::broker
