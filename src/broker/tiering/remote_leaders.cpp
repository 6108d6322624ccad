#include "remote_leaders.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/quorum_recovery.hpp"
#include "partitions/partition_store.hpp"
#include "tiered_logs.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t uploads_per_partition = 4;
constexpr duration first_remote_check_within = std::chrono::seconds(1);
constexpr duration recovery_point_poll_min = std::chrono::milliseconds(100);
// Partitions are checked in this many groups per period: few wake-ups, and no long batch.
constexpr std::int64_t remote_check_groups = 16;

duration remote_task_interval(const shard_context& shard) {
  return duration_of_ms(std::max<std::int64_t>(shard.config().remote.task_interval_ms, 1));
}

// Keeps the uploads that are running, or that are among `wanted` and start where it does.
void drop_obsolete_uploads(led_log& led, std::span<const log::local_segment> wanted, offset position) {
  std::erase_if(led.uploads, [&](const auto& entry) {
    const auto& [end, upload] = entry;
    if (upload.step.is_running) return false;
    const auto segment = std::ranges::find(wanted, end, &log::local_segment::end);
    if (!upload.copied) return segment == wanted.end();
    const auto& range = upload.copied->index.range;
    if (segment != wanted.end() && range.base == std::max(segment->base, position)) return false;
    // With an index, it may be committed. The sweep finds out.
    if (!upload.copied->may_have_index) led.discard(range);
    led.request_sweep(range.base);
    return true;
  });
}

// Segments are committed in order, so all of them share the deadline of the oldest.
upload_demand demand_of(const led_log& led, std::span<const log::local_segment> eligible) {
  upload_demand demand;
  for (const auto& segment : eligible) demand.size_bytes += segment.size_bytes;
  const auto* p = led.partition();
  const auto objective_ms = p != nullptr ? upload_config_of(led.shard, *p).remote_max_local_only_ms : -1;
  if (eligible.empty() || objective_ms < 0) return demand;
  const auto& now = led.shard.now;
  const auto left_ms = subtract_ms(add_ms(eligible.front().first_arrival, objective_ms), now.wall.value).value;
  demand.deadline = now.steady + duration_of_ms(std::max<std::int64_t>(left_ms, 0));
  return demand;
}

// Until a marker after the tail is uploaded, a leader with an empty log needs the plan's transaction outcomes.
bool has_uploaded_tail(const led_log& led, const partition& p) {
  const auto* tail = led.shard.image->restored_tails().find(std::pair(led.key.topic_id, led.key.partition));
  const offset end = led.remote().end;
  return tail != nullptr && (end > tail->end || (end == tail->end && p.log().log_end_offset() == end));
}

// A leader serves without the mark while it has found uploads that it cannot commit yet. Such uploads are closed
// segments or a gap here, and a leader without these records must still search for them.
bool needs_search_mark(const led_log& led, const tier::local_view& local) {
  const auto& image = *led.shard.image;
  const auto generation = recovery_generation(image.position().term);
  return led.remote().searched_generation < generation && recovery_generation(led.epoch) >= generation &&
         (local.segments.empty() || local.segments.front().is_active) &&
         std::max(led.remote().end, local.log_start) >= local.local_start;
}

void track_pending_age(led_log& led, std::span<const log::local_segment> eligible, offset position) {
  auto& since = led.eligible_since;
  std::erase_if(since, [&](const auto& entry) { return eligible.empty() || entry.first <= position; });
  if (!eligible.empty() && (since.empty() || since.back().first < eligible.back().end))
    since.emplace_back(eligible.back().end, led.shard.now.steady);
}

}  // namespace

// ---- which partitions

void remote_leaders::apply(const metadata::delta& change) {
  if (is_stopped_) return;
  count_expired(change);
  const auto& image = *shard_.image;
  const auto is_of_broker = [](const auto& c) { return c.type == metadata::config_resource::broker; };
  if (!std::exchange(has_started_, true) || change.remote_roots || std::ranges::any_of(change.configs, is_of_broker)) {
    for (const auto& entry : image.remote_topics()) update_topic(image.find_topic(entry.key));
  }
  if (image.remote_topics().empty() && led_.empty()) return;
  for (const auto& topic : change.deleted_topics) update_topic(change.before->find_topic(topic.id));
  for (const auto& config : change.configs) {
    if (config.type == metadata::config_resource::topic) update_topic(image.find_topic(config.name));
  }
  for (const auto& [topic, partition] : change.allocated_partitions) update_partition({topic, partition});
  for (const auto& [topic, partition] : change.remote_logs) check_soon({topic, partition});
}

// A deletion can start as soon as the image has the new start, which can be before the commit returns.
void remote_leaders::count_expired(const metadata::delta& change) {
  for (const auto& [topic, partition] : change.remote_logs) {
    const auto found = led_.find({topic, partition});
    if (found == led_.end()) continue;
    auto& led = *found->second;
    const auto& before = metadata::log_or_empty(change.before->find_remote_log(topic, partition));
    const auto expired = tier::expired_between(before, led.remote());
    led.undeleted.bytes += expired.bytes;
    led.undeleted.segments += expired.segments;
  }
}

void remote_leaders::update_topic(const metadata::topic* topic) {
  if (topic == nullptr || topic->allocated_count() == 0) return;
  for (std::int32_t i = 0; i < topic->partition_count(); ++i) update_partition({topic->id(), partition_id{i}});
}

void remote_leaders::update_partition(const partition_key& key) {
  if (shard_.owner_of(key.topic_id, key.partition) != shard_.id()) return;
  const auto& image = *shard_.image;
  const auto* state = image.is_tiered(key.topic_id) ? image.find_partition(key.topic_id, key.partition) : nullptr;
  const bool leads = state != nullptr && state->leader == shard_.node_id() && !state->is_unallocated;
  const auto generation = image.remote_generation_of(key.topic_id);
  if (const auto found = led_.find(key); found != led_.end()) {
    auto& old = *found->second;
    if (leads && old.epoch == state->leader_epoch && old.generation == generation &&
        old.root_count == image.remote_roots().size())
      return check_within(old, first_remote_check_within);
    old.has_ended = true;
    shard_.timers.cancel(old.timer);
    drop_obsolete_uploads(old, {}, no_offset);
    led_.erase(found);
  }
  if (!leads) return;
  auto& led = *led_.emplace(key, std::make_shared<led_log>(shard_, partitions_, commits_)).first->second;
  led.background = &tasks_;
  led.key = key;
  led.subject = fmt::format("partition={}-{}", image.find_topic(key.topic_id)->name(), key.partition.value());
  led.generation = generation;
  led.root_count = image.remote_roots().size();
  led.epoch = state->leader_epoch;
  led.request_sweep(offset{0});
  check_within(led, first_remote_check_within);
}

void remote_leaders::stop() {
  is_stopped_ = true;
  for (const auto& [key, led] : std::exchange(led_, {})) {
    led->has_ended = true;
    shard_.timers.cancel(led->timer);
  }
  tasks_.cancel();
}

const led_log* remote_leaders::find(const partition_key& key) const {
  const auto found = led_.find(key);
  return found == led_.end() ? nullptr : found->second.get();
}

bool remote_leaders::may_use_store() const {
  return !shard_.image->remote_roots().empty() && tiering_pools_of(shard_).remote_marker != marker_state::missing &&
         tiering_pools_of(shard_).remote_owner == owner_state::owned;
}

// ---- when

void remote_leaders::check_soon(const partition_key& key) {
  if (const auto found = led_.find(key); found != led_.end()) check_by(*found->second, shard_.now.steady);
}

void remote_leaders::check_by(led_log& led, time_point when) {
  if (led.timer != timer_queue::handle{} && led.timer.when <= when) return;
  shard_.timers.cancel(led.timer);
  led.timer = shard_.timers.schedule(when, [this, &led] { check(led_.at(led.key)); });
}

void remote_leaders::check_within(led_log& led, duration period) {
  period = std::min(period, remote_task_interval(shard_));
  const auto group = static_cast<std::int64_t>(partition_key_hash{}(led.key) >> 32U) % remote_check_groups;
  const auto elapsed = (shard_.now.steady.time_since_epoch() + period / remote_check_groups * group) % period;
  check_by(led, shard_.now.steady + period - elapsed);
}

// The segment is rolled when its upload is due, which can't wait for the task interval.
void remote_leaders::watch_recovery_point(led_log& led, std::span<const log::local_segment> waiting,
                                          const log::log_config& config) {
  if (config.remote_max_local_only_ms < 0 || config.remote_log_copy_disable) return;
  const auto now = shard_.now.wall;
  const auto due = log::upload_due(config, waiting.empty() ? now : waiting.front().first_arrival);
  const auto poll = std::max(duration_of_ms(config.remote_max_local_only_ms / 20), recovery_point_poll_min);
  check_within(led, std::max(duration_of_ms(subtract_ms(due, now.value).value), poll));
}

bool remote_leaders::is_due(led_log& led, const remote_step& step) {
  if (step.is_running) return false;
  if (step.retries.retry_at() <= shard_.now.steady) return true;
  check_by(led, step.retries.retry_at());
  return false;
}

// The callback keeps `led` alive for the attempt and its worker.
void remote_leaders::start(const led_log_ptr& led, remote_step& step, const char* operation, task<result<void>> attempt,
                           std::string* last_error) {
  step.is_running = true;
  tasks_.spawn(then_call(std::move(attempt), [this, led, &step, operation, last_error](const result<void>& outcome) {
    step.is_running = false;
    if (led->has_ended) return drop_obsolete_uploads(*led, {}, no_offset);
    step.retries.record(shard_, operation, led->subject, outcome);
    if (!outcome) led->late_writes_until = shard_.now.steady + duration_of_ms(shard_.config().remote.sweep_interval_ms);
    if (last_error != nullptr) *last_error = outcome ? std::string() : outcome.error().detail;
    check_by(*led, shard_.now.steady);
  }));
}

// ---- what

// No request may ever open an idle partition's log.
task<result<void>> remote_leaders::open_log(led_log* led) {
  const auto slot = co_await acquire_store_slot(shard_, &tiering_pools_of(shard_).remote_log_openings);
  if (!led->has_ended) co_await wait_for([&](resumer<> done) { partitions_.with_held(led->key, std::move(done)); });
  // The opener logs the reason.
  if (partitions_.find_open(led->key) == nullptr) co_return fail(errc::closed, "the log is not open");
  co_return result<void>();
}

task<result<void>> remote_leaders::commit_start(partition_key key, offset start) {
  const auto found = led_.find(key);
  const auto led = found == led_.end() ? nullptr : found->second;
  const auto* p = led ? led->partition() : nullptr;
  if (p == nullptr) co_return fail(errc::closed, "this broker does not lead the tiered log");
  // A segment whose commit was lost can be committed again only if the tiered end stays at its base.
  const offset safe_until = std::max({led->remote().end, p->log().log_start_offset(), led->missing_until});
  if (start > safe_until && start < p->log().local_log_start_offset())
    co_return fail(errc::busy, "the offset is in a remote segment that is not committed");
  if (start <= led->remote().start) co_return result<void>();
  const metadata::advance_start change{start};
  co_return co_await commit_expiry(led.get(), change, "log_start_offset");
}

// Only a replica that has the missing records can serve and upload them.
void remote_leaders::check_transfer(const led_log_ptr& led, offset gap_start) {
  if (led->missing_until <= gap_start) return;
  if (shard_.now.steady < led->next_transfer || !is_due(*led, led->transfer)) return;
  led->next_transfer = shard_.now.steady + remote_task_interval(shard_) / 2;
  start(led, led->transfer, "Leadership transfer", transfer_leadership(led.get(), gap_start));
}

// A leader that commits lost uploads before it serves (upload_recovery.hpp) can fill the remote log.
void remote_leaders::check_waiting_leader(const led_log_ptr& led) {
  check_within(*led, first_remote_check_within);
  if (led->remote().ranges.size() >= metadata::remote_ranges_max && may_use_store() && is_due(*led, led->spill))
    start(led, led->spill, "Remote manifest upload", spill_to_manifest(led.get()));
}

void remote_leaders::check(const led_log_ptr& led) {
  led->timer = {};
  const auto* p = led->partition();
  if (p == nullptr && partitions_.find_open(led->key) != nullptr) return check_waiting_leader(led);
  check_within(*led, longest_wait);
  if (p == nullptr) {
    if (is_due(*led, led->opening)) start(led, led->opening, "Opening a tiered log", open_log(led.get()));
    return;
  }
  const auto config = upload_config_of(shard_, *p);
  const auto local = led->view_of(*p);
  const auto expiry = tier::plan_expiry(led->remote(), led->manifests, local, config);
  const auto required_start = tier::required_start(led->remote(), local);
  // Records that are expired on arrival must not cause a commit each.
  const bool may_expire = shard_.now.steady >= led->next_retention || required_start > led->remote().start;
  if (expiry.change && may_expire && is_due(*led, led->expiry)) {
    led->next_retention = shard_.now.steady + remote_task_interval(shard_) / 2;
    start(led, led->expiry, "Remote retention", commit_expiry(led.get(), *expiry.change, expiry.reason));
  }

  const auto position = std::max(led->remote().end, required_start);
  const auto eligible = std::span(local.segments).first(tier::plan_uploads(local, config).eligible);
  track_pending_age(*led, eligible, position);
  watch_recovery_point(*led, std::span(local.segments).subspan(eligible.size()), config);
  if (tiering_pools_of(shard_).remote_owner == owner_state::unverified) check_within(*led, first_remote_check_within);
  if (has_uploaded_tail(*led, *p) && is_due(*led, led->tail_removal))
    start(led, led->tail_removal, "Removal of a restored tail", remove_uploaded_tail(led.get()));
  if (needs_search_mark(*led, local) && is_due(*led, led->search_mark))
    start(led, led->search_mark, "Commit of the search for lost uploads", commit_search_mark(led.get()));
  if (position < local.local_start || led->recovery.is_running) {
    if (position < local.local_start) check_transfer(led, position);
    // Recovery only reads from the store, so it needs no ownership.
    if (!shard_.image->remote_roots().empty() && is_due(*led, led->recovery))
      start(led, led->recovery, "Remote log recovery", recommit_segments(led.get()), &led->recovery_error);
  } else if (may_use_store() && (!expiry.change || expiry.change->start <= position)) {
    check_uploads(led, eligible, position);
  }
  if (may_use_store()) check_upkeep(led, local, expiry);
}

void remote_leaders::check_uploads(const led_log_ptr& led, std::span<const log::local_segment> eligible,
                                   offset position) {
  const auto wanted = eligible.first(std::min(eligible.size(), uploads_per_partition));
  drop_obsolete_uploads(*led, wanted, position);
  const auto demand = demand_of(*led, eligible);
  for (const auto& segment : wanted) {
    auto& upload = led->uploads[segment.end];
    const auto from = std::max(segment.base, position);
    if ((!upload.copied || from == led->remote().end) && is_due(*led, upload.step)) {
      auto attempt =
          upload.copied ? commit_segment(led.get(), &upload) : copy_segment(led.get(), &upload, from, demand);
      start(led, upload.step, "Remote upload", std::move(attempt), &upload.last_error);
    }
    if (upload.step.retries.is_failing()) break;
  }
}

void remote_leaders::check_upkeep(const led_log_ptr& led, const tier::local_view& local,
                                  const tier::expiry_plan& expiry) {
  const auto& remote = led->remote();
  if (expiry.manifest_to_load && is_due(*led, led->manifest_load))
    start(led, led->manifest_load, "Remote manifest read", load_oldest_manifest(led.get(), *expiry.manifest_to_load));
  if (!tier::plan_spill(remote.ranges).empty() && is_due(*led, led->spill))
    start(led, led->spill, "Remote manifest upload", spill_to_manifest(led.get()));
  // The queue of an earlier root is not processed.
  if (led->roots_when_queued != 0 && led->roots_when_queued != shard_.image->remote_roots().size()) {
    led->roots_when_queued = 0;
    led->inherited_deleted_to = offset{0};
  }
  // `deleted_to` also advanced while inherited objects were read-only.
  const bool has_inherited = first_writable_root(shard_) == 0 && shard_.image->remote_roots().size() > 1 &&
                             led->inherited_deleted_to < remote.deleted_to;
  if ((has_inherited || tier::has_expired_objects(remote)) && is_due(*led, led->deletion))
    start(led, led->deletion, "Remote deletion", delete_expired_objects(led.get()));
  // Recovery can commit objects of earlier leaders, which a sweep would take for orphans.
  if (shard_.now.steady >= led->sweep_at && !led->recovery.is_running && is_due(*led, led->sweep))
    start(led, led->sweep, "Remote orphan sweep", sweep_orphans(led.get(), local.local_start, local.high_watermark));
}

}  // namespace jackdaw::broker
