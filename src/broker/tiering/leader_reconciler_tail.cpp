// Loads a restored tail into an elected leader's log.
//
// Clients write only after the tail and its markers, and replicas copy in order. So a log that ends below the tail's
// end is a prefix of it, and a transaction that starts below that end and is still open lacks its marker. Only
// replication advances the high watermark, so all in-sync replicas have the tail when it is uploaded and removed.
#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/mirrored_batches.hpp"
#include "jackdaw/tier/frame.hpp"
#include "leader_reconciler.hpp"
#include "restored_tails.hpp"
#include "store_slots.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

// Leaves slots for replicas that only need their state. Each other slot holds one chunk in memory.
constexpr std::size_t tail_slot_headroom = 8;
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
  co_return co_await append_batches(load, &content);
}

task<result<void>> leader_reconciler::append_batches(tail_load* load, std::vector<std::byte>* content) {
  while (auto* p = find_idle(load->key, load->epoch)) {
    const auto batches = batches_to_load(p->log(), *content, load->plan.end);
    if (!batches) co_return batches.error();
    if (batches->empty()) co_return result<void>();
    // As for a mirror, the batches must be split among segments, and a gap can be wider than a segment.
    const auto append = log::plan_mirrored_append(p->log(), *batches, {offset{0}, load->epoch}, load->reader);
    if (!append) co_return append.error();
    for (const auto piece : append->pieces) {
      if (!append_replicated(shard_, *p, piece, log::append_origin::replication))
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
    const auto filled = co_await append_batches(load, &filler);
    if (!filled) co_return filled;
    p = find_idle(load->key, load->epoch);
  }
  if (p == nullptr) co_return interrupted_tail_load();
  std::size_t markers = 0;
  for (const auto& producer : p->log().describe_producers()) {
    if (!lacks_restored_marker(*p, producer, plan.end)) continue;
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
