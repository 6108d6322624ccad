#include "leader_reconciler.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "archive_copier.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/mirrored_batches.hpp"
#include "jackdaw/tier/frame.hpp"
#include "jackdaw/tier/location.hpp"
#include "partitions/requests/marker_batch.hpp"
#include "remote_commits.hpp"
#include "restored_tails.hpp"
#include "store_slots.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {

const metadata::remote_log* leader_reconciler::remote_log_of(const partition& p) const {
  return shard_.image->find_remote_log(p.topic_id(), p.name().partition);
}

bool leader_reconciler::is_reconciled(const metadata::image& image, partition& p) {
  if (must_load_tail(image, p)) return false;
  const auto* remote = image.find_remote_log(p.topic_id(), p.name().partition);
  if (remote == nullptr) return true;
  if (!tier::continues_remote_log(p.log(), *remote)) return false;
  if (p.is_mirror()) return true;  // the link copies the missing markers again
  // Once only, because a recovery can lose the markers again.
  if (p.find_attachment<progress>() != nullptr &&
      std::exchange(p.attachment<progress>().completed_in, leader_epoch{}) == p.epoch())
    return true;
  return p.log().last_stable_offset(p.log().log_end_offset()) > remote->end ||
         std::ranges::none_of(p.log().describe_producers(),
                              [&](const auto& producer) { return tier::lacks_marker(*remote, producer); });
}

partition* leader_reconciler::find_elected(const partition_key& key) const {
  auto* p = partitions_.find_open(key);
  if (p == nullptr || p->preparer() != &owner_ || partitions_.is_closed()) return nullptr;
  return p->health().has_unreported_fault() ? nullptr : p;
}

task<> leader_reconciler::take_step(partition_key key, leader_epoch epoch) {
  auto* p = find_elected(key);
  if (p == nullptr || is_reconciled(*shard_.image, *p)) co_return;  // for example, tiering was disabled
  if (must_load_tail(*shard_.image, *p)) {
    co_await load_tail(key, epoch);
  } else {
    co_await attempt(key, epoch, remote_log_of(*p)->end);
  }
}

partition* leader_reconciler::find_idle(const partition_key& key, leader_epoch epoch) const {
  auto* p = find_elected(key);
  return p != nullptr && p->epoch() == epoch && p->may_start(operation::replicate) ? p : nullptr;
}

task<> leader_reconciler::restart_log(partition_key key, leader_epoch epoch,
                                      unique_function<std::optional<log_truncation>(partition&)> plan) {
  auto* p = find_idle(key, epoch);
  if (p == nullptr || !plan(*p)) co_return;
  auto lease = co_await p->reserve(operation::truncation);
  if (!lease || find_elected(key) == nullptr || lease->epoch() != epoch) co_return;
  auto wanted = plan(*lease);
  if (!wanted) co_return;
  [[maybe_unused]] const auto logged = co_await partition::truncate(std::move(lease), std::move(*wanted));
}

partition* leader_reconciler::find_writable(const partition_key& key, leader_epoch epoch, offset tiered_end) const {
  auto* p = find_idle(key, epoch);
  const auto* remote = p == nullptr ? nullptr : remote_log_of(*p);
  return remote != nullptr && remote->end == tiered_end ? p : nullptr;
}

task<> leader_reconciler::attempt(partition_key key, leader_epoch epoch, offset tiered_end) {
  auto* p = find_writable(key, epoch, tiered_end);
  if (p == nullptr) co_return;
  std::optional<tier::restart_point> point = tier::restart_point{tiered_end};
  if (!remote_log_of(*p)->ranges.empty()) point = co_await loader_.load(key, epoch, tiered_end);
  if (!point) co_return;
  unique_function<std::optional<log_truncation>(partition&)> plan =
      [&](partition& current) -> std::optional<log_truncation> {
    const auto* remote = remote_log_of(current);
    if (remote == nullptr || remote->end != point->at || tier::continues_remote_log(current.log(), *remote))
      return std::nullopt;
    return restart_of(current, *point);
  };
  co_await restart_log(key, epoch, std::move(plan));
  p = find_writable(key, epoch, point->at);
  if (p == nullptr || !tier::continues_remote_log(p->log(), *remote_log_of(*p))) co_return;
  if (must_load_tail(*shard_.image, *p)) co_return;  // the tail and its plan decide the open transactions
  if (!p->is_mirror() && !complete_transactions(*p, *point)) co_return;
  p->attachment<progress>().completed_in = epoch;
}

log_truncation leader_reconciler::restart_of(const partition& p, const tier::restart_point& point) const {
  log_truncation restart{.to = point.at, .restarts = true, .reason = "behind the remote log"};
  if (!remote_log_of(p)->ranges.empty()) restart.prefix = point.prefix;
  if (p.log().log_end_offset() < point.at) return restart;
  restart.reason = "diverged from the remote log";
  restart.is_unexpected = !shard_.image->find_partition(p.topic_id(), p.name().partition)->leader_recovering;
  return restart;
}

bool leader_reconciler::complete_transactions(partition& p, const tier::restart_point& point) {
  for (const auto& producer : p.log().describe_producers()) {
    if (!tier::lacks_marker(*remote_log_of(p), producer)) continue;
    const auto outcome = std::ranges::find(point.transactions, producer.id, &tier::transaction_outcome::id);
    const bool is_known = outcome != point.transactions.end();
    // The uploader never saw this transaction, because its first records were deleted. The coordinator completes it.
    if (!is_known && !point.lacks_state) continue;
    const bool commits = is_known && outcome->is_committed;
    if (!append_marker(p, producer, commits)) return false;
    shard_.log(log_level::info,
               fmt::format("Rewrote a lost transaction marker (partition={} producer_id={} result={})",
                           log::directory_name(p.name()), producer.id.value(), commits ? "commit" : "abort"));
  }
  return true;
}

bool leader_reconciler::append_marker(partition& p, const log::producer_description& producer, bool commits) {
  const marker_fields marker{producer.id, producer.epoch, std::max(producer.coordinator_epoch, 0), commits};
  const auto batch = marker_batch(marker, shard_.now.wall);
  return append_replicated(shard_, p, {batch->data(), batch->size()}, log::append_origin::coordinator);
}

task<result<void>> leader_reconciler::read_store(store_read read) {
  const auto store = shard_.server().remote_store;
  if (!store) co_return fail(errc::invalid_argument, "jackdaw.remote.storage.url is not set");
  co_return co_await on_worker(shard_, work_class::remote_control, [&] { return read(*store); });
}

task<> leader_reconciler::report_and_back_off(partition_key key, const char* what, error why, const char* advice) {
  constexpr duration store_backoff_max = std::chrono::seconds(5);
  const auto* p = partitions_.find_open(key);
  if (p == nullptr) co_return;
  const auto name = log::directory_name(p->name());
  if (why.code == errc::corrupt) partitions_.tiering_counters().events.add<metrics::metric::remote_corrupt_objects>();
  // A store outage affects all partitions, so one line is enough.
  const bool is_permanent = tier::is_unusable_object(why);
  if (logged_.should_say(is_permanent ? name + why.detail : std::string(what), shard_.now.steady)) {
    shard_.log(is_permanent ? log_level::error : log_level::warning,
               fmt::format("{} (partition={}): {}. {}", what, name, to_string(why), advice));
  }
  const auto delay = std::min<duration>(duration_of_ms(shard_.config().remote.task_interval_ms), store_backoff_max);
  co_await pause(shard_, delay);
}

// ---- Loads a restored tail into an elected leader's log.
//
// Clients write only after the tail and its markers, and replicas copy in order. So a log that ends below the tail's
// end is a prefix of it, and a transaction that starts below that end and is still open lacks its marker. Only
// replication advances the high watermark, so all in-sync replicas have the tail when it is uploaded and removed.

namespace {

constexpr std::size_t tail_slot_headroom = tiering_pools::restore_headroom;
constexpr duration tail_progress_interval = std::chrono::seconds(30);
constexpr duration tail_flush_poll_interval = std::chrono::milliseconds(5);

error interrupted_tail_load() { return fail(errc::closed, "the leader has changed, or its log is busy"); }

bool lacks_restored_marker(const partition& p, const log::producer_description& producer, offset tail_end) {
  return !p.is_mirror() && producer.transaction_start != no_offset && producer.transaction_start < tail_end;
}

// Only an empty log can start inside a batch.
result<mutable_bytes> batches_to_load(const log::partition_log& log, mutable_bytes chunk, offset end) {
  const offset from = log.log_end_offset();
  const bool is_empty = log.size_bytes() == 0 && log.log_start_offset() == from;
  std::size_t first = 0;
  protocol::batch_iterator batches(chunk);
  while (batches.remaining() != 0) {
    const auto position = batches.position();
    const auto found = batches.next();
    if (!found || !*found) return fail(errc::corrupt, "invalid record batch");
    const auto& batch = **found;
    if (batch.next_offset() > end) return chunk.subspan(first, position - first);
    if ((is_empty ? batch.last_offset() : batch.base_offset()) < from) first = batches.position();
  }
  return chunk.subspan(first);
}

// Disabling tiering deletes the topic's objects, also inherited ones if that is allowed.
bool is_of_disabled_tier(const metadata::image& image, const uuid& topic, std::string_view key) {
  const auto current = tier::generation_prefix("", topic, image.remote_generation_of(topic));
  return key.find(tier::topic_prefix("", topic)) != std::string_view::npos &&
         (!image.is_tiered(topic) || key.find(current) == std::string_view::npos);
}

}  // namespace

struct leader_reconciler::tail_load {
  partition_key key;
  leader_epoch epoch;
  std::string name;
  metadata::restored_tail tail;
  tier::tail_plan plan{};
  std::uint64_t bytes = 0;
  time_point report_at{};
  protocol::record_reader reader{};
  offset completes_from{0};
  marker_report report_marker = nullptr;
};

bool leader_reconciler::must_load_tail(const metadata::image& image, const partition& p) {
  const auto* tail = find_restored_tail(image, p.key());
  if (tail == nullptr) return false;
  return p.log().log_end_offset() < tail->end ||
         std::ranges::any_of(p.log().describe_producers(),
                             [&](const auto& producer) { return lacks_restored_marker(p, producer, tail->end); });
}

task<> leader_reconciler::load_tail(partition_key key, leader_epoch epoch) {
  const auto* p = find_idle(key, epoch);
  if (p == nullptr) co_return;
  tail_load load{key, epoch, log::directory_name(p->name()), *find_restored_tail(*shard_.image, key)};
  auto outcome = co_await load_plan(&load);
  if (outcome) outcome = co_await copy_archive(&load);
  if (outcome) outcome = co_await continue_remote_log(&load);
  if (outcome) outcome = co_await start_log(&load);
  if (outcome) outcome = co_await load_sources(&load);
  if (outcome) outcome = co_await finish_tail(&load);
  if (outcome || outcome.error().code == errc::closed) co_return;
  const char* advice = "The partition is offline, and the broker retries";
  if (tier::is_unusable_object(outcome.error())) {
    advice =
        "The partition is offline. Check jackdaw.remote.storage.url, or restore the object. If it is permanently "
        "lost, set jackdaw.remote.allow.missing.state=true on the topic to skip its records";
  }
  co_await report_and_back_off(key, "Failed to load restored records", outcome.error(), advice);
}

task<result<void>> leader_reconciler::load_records(partition_key key, leader_epoch epoch, tier::tail_plan plan,
                                                   offset completes_from, marker_report report) {
  const auto* p = find_idle(key, epoch);
  if (p == nullptr) co_return interrupted_tail_load();
  tail_load load{key, epoch, log::directory_name(p->name()), {}, std::move(plan)};
  load.completes_from = completes_from;
  load.report_marker = report;
  load.report_at = shard_.now.steady + tail_progress_interval;
  auto outcome = co_await load_sources(&load);
  if (outcome) outcome = co_await finish_tail(&load);
  co_return outcome;
}

// Succeeds if the load can continue without the object.
task<result<void>> leader_reconciler::skip_object(const tail_load* load, std::string object, error why) {
  const auto* p = find_idle(load->key, load->epoch);
  if (p == nullptr) co_return interrupted_tail_load();
  if (why.detail.find(object) == std::string::npos) why.detail += " (key=" + object + ")";
  const bool was_deleted = why.code == errc::not_found && is_of_disabled_tier(*shard_.image, p->topic_id(), object);
  if (!tier::is_unusable_object(why) || (!was_deleted && !p->log().config().remote_allow_missing_state)) co_return why;
  // Without the marker this is the wrong store, and the object may be intact in the right one.
  const store_read check = [roots = shard_.image->remote_roots()](tier::object_store& store) {
    return roots.empty() ? result<void>() : tier::check_marker(store, roots.back());
  };
  const auto checked = co_await read_store(check);
  if (!checked) co_return checked;
  shard_.log(log_level::warning, fmt::format("Skipping restored records (partition={}): {}", load->name, why.detail));
  co_return checked;
}

task<result<void>> leader_reconciler::load_plan(tail_load* load) {
  const auto slot = co_await acquire_store_slot(shard_, &tiering_pools_of(shard_).remote_restarts, tail_slot_headroom);
  const auto* p = find_idle(load->key, load->epoch);
  if (p == nullptr) co_return interrupted_tail_load();
  // Without its plan, a tail is only a range of offsets that must not be reused.
  load->plan = {p->log().log_start_offset(), load->tail.end, {}, {}};
  const store_read read = [load](tier::object_store& store) -> result<void> {
    auto plan = tier::load_tail_plan(store, load->tail.key);
    if (!plan) return plan.error();
    if (plan->end != load->tail.end) return tier::corrupt_object(load->tail.key, "it describes other offsets");
    load->plan = std::move(*plan);
    return {};
  };
  auto outcome = co_await read_store(read);
  if (!outcome) outcome = co_await skip_object(load, load->tail.key, outcome.error());
  co_return outcome;
}

// Precedes any restart of the local log, because a partial copy can end with a gap or a hole, which has no state.
task<result<void>> leader_reconciler::copy_archive(tail_load* load) {
  const auto& archive = load->plan.archive;
  if (archive.segments.empty()) co_return result<void>();
  const archive_copier copier{shard_, *commits_, load->key, load->epoch, archive};  // the plan came from a store
  const auto may_continue = [&] { return find_idle(load->key, load->epoch) != nullptr && !copier.is_done(); };
  while (may_continue()) {
    const auto next = copier.next_segment().range;
    if (shard_.now.steady >= load->report_at) {
      load->report_at = shard_.now.steady + tail_progress_interval;
      shard_.log(log_level::info, fmt::format("Copying restored records (partition={} offset={} end_offset={})",
                                              load->name, next.base.value(), load->plan.start.value()));
    }
    auto outcome = co_await copier.take_step();
    if (outcome) continue;
    outcome = co_await skip_object(load, tier::key_of(archive.where, next, tier::object_kind::log), outcome.error());
    if (outcome && may_continue() && copier.next_segment().range == next) outcome = co_await copier.skip_segment();
    if (!outcome) co_return outcome;
  }
  co_return copier.is_done() ? result<void>() : interrupted_tail_load();
}

// Fails with errc::closed after a restart at the tiered end, which can make the rest of the load unnecessary.
task<result<void>> leader_reconciler::continue_remote_log(const tail_load* load) {
  const auto* p = find_idle(load->key, load->epoch);
  if (p == nullptr) co_return interrupted_tail_load();
  const auto* remote = remote_log_of(*p);
  if (remote == nullptr || tier::continues_remote_log(p->log(), *remote)) co_return result<void>();
  co_await attempt(load->key, load->epoch, remote->end);
  co_return interrupted_tail_load();
}

task<result<void>> leader_reconciler::start_log(tail_load* load) {
  const offset start = load->plan.start;
  unique_function<std::optional<log_truncation>(partition&)> plan =
      [start](partition& current) -> std::optional<log_truncation> {
    if (current.log().log_end_offset() >= start) return std::nullopt;
    return log_truncation{.to = start, .restarts = true, .reason = "restore", .is_restore = true};
  };
  co_await restart_log(load->key, load->epoch, std::move(plan));
  auto* p = find_idle(load->key, load->epoch);
  if (p == nullptr || p->log().log_end_offset() < start) co_return interrupted_tail_load();
  // A crash can lose a log start offset that is inside the first batch.
  if (remote_log_of(*p) == nullptr) static_cast<void>(p->set_log_start(start, start_reason::deletion));
  if (logged_.should_say("start " + load->name + ' ' + std::to_string(load->epoch.value()), shard_.now.steady)) {
    shard_.log(log_level::info, fmt::format("Loading restored records (partition={} offset={} end_offset={})",
                                            load->name, p->log().log_end_offset().value(), load->plan.end.value()));
  }
  load->report_at = shard_.now.steady + tail_progress_interval;
  co_return result<void>();
}

task<result<void>> leader_reconciler::load_sources(tail_load* load) {
  const auto* p = find_idle(load->key, load->epoch);
  if (p == nullptr) co_return interrupted_tail_load();
  offset position = p->log().log_end_offset();
  for (const auto& source : load->plan.sources) {
    for (const auto& part : source.chunks) {
      if (part.end <= position || position >= load->plan.end) continue;
      auto outcome = co_await load_chunk(load, source.key, part);
      if (!outcome) outcome = co_await skip_object(load, source.key, outcome.error());
      if (!outcome) co_return outcome;
      position = part.end;
      if (shard_.now.steady < load->report_at) continue;
      load->report_at = shard_.now.steady + tail_progress_interval;
      shard_.log(log_level::info,
                 fmt::format("Loading restored records (partition={} offset={} end_offset={} bytes={})", load->name,
                             position.value(), load->plan.end.value(), load->bytes));
    }
  }
  co_return result<void>();
}

task<result<void>> leader_reconciler::load_chunk(tail_load* load, std::string object, tier::chunk part) {
  const auto slot = co_await acquire_store_slot(shard_, &tiering_pools_of(shard_).remote_restarts, tail_slot_headroom);
  if (find_idle(load->key, load->epoch) == nullptr) co_return interrupted_tail_load();
  std::vector<std::byte> content;
  const store_read read = [&](tier::object_store& store) -> result<void> {
    auto bytes = tier::get_bytes(store, object, part.position, part.size_bytes);
    if (!bytes) return bytes.error();
    if (crc32c(*bytes) != part.crc) return tier::corrupt_object(object, "CRC mismatch");
    content = std::move(*bytes);
    return {};
  };
  const auto downloaded = co_await read_store(read);
  if (!downloaded) co_return downloaded;
  load->bytes += content.size();
  co_return co_await append_batches(load, &content, part.max_timestamp);
}

task<result<void>> leader_reconciler::append_batches(tail_load* load, std::vector<std::byte>* content,
                                                     std::optional<timestamp_ms> arrival) {
  while (auto* p = find_idle(load->key, load->epoch)) {
    const auto batches = batches_to_load(p->log(), *content, load->plan.end);
    if (!batches) co_return batches.error();
    if (batches->empty()) co_return result<void>();
    // As for a mirror, the batches must be split among segments, and a gap can be wider than a segment.
    const auto append = log::plan_mirrored_append(p->log(), *batches, {offset{0}, load->epoch}, load->reader);
    if (!append) co_return append.error();
    for (const auto piece : append->pieces) {
      if (!append_replicated(shard_, *p, piece, log::append_origin::replication, arrival))
        co_return fail(errc::io, "the append to the local log failed");
    }
    co_await wait_for_flush(load->key, load->epoch, no_offset);
  }
  co_return interrupted_tail_load();
}

task<result<void>> leader_reconciler::finish_tail(tail_load* load) {
  const auto& plan = load->plan;
  auto* p = find_idle(load->key, load->epoch);
  if (p != nullptr && p->log().log_end_offset() < plan.end) {
    // The last records were compacted away, but consumers have committed their offsets.
    const auto epoch = std::max(p->log().epochs().latest().value_or(leader_epoch{0}), leader_epoch{0});
    auto filler = log::gap_filler(plan.end - 1, epoch);
    const auto filled = co_await append_batches(load, &filler, std::nullopt);
    if (!filled) co_return filled;
    p = find_idle(load->key, load->epoch);
  }
  if (p == nullptr) co_return interrupted_tail_load();
  std::size_t markers = 0;
  for (const auto& producer : p->log().describe_producers()) {
    if (!lacks_restored_marker(*p, producer, plan.end) || producer.transaction_start < load->completes_from) continue;
    if (load->report_marker != nullptr) load->report_marker(shard_, *p, producer, plan.end);
    if (!append_marker(*p, producer, std::ranges::count(plan.committed, producer.id) != 0))
      co_return fail(errc::io, "the append to the local log failed");
    ++markers;
  }
  const offset end = p->log().size_bytes() == 0 ? no_offset : p->log().log_end_offset();
  co_await wait_for_flush(load->key, load->epoch, end);
  shard_.log(log_level::info,
             fmt::format("Restored records loaded (partition={} end_offset={} bytes={} transaction_markers={})",
                         load->name, plan.end.value(), load->bytes, markers));
  co_return result<void>();
}

// Also waits for a flush that the topic's settings require.
task<> leader_reconciler::wait_for_flush(partition_key key, leader_epoch epoch, offset end) {
  while (auto* p = find_elected(key)) {
    if (p->epoch() != epoch || !p->may_start(operation::read)) break;
    const bool is_flushed = p->log().recovery_point() >= std::min(end, p->log().log_end_offset());
    if (is_flushed && !p->awaits_sync()) break;
    if (!is_flushed) partitions_.flush(*p);
    co_await pause(shard_, tail_flush_poll_interval);
  }
}

}  // namespace jackdaw::broker
