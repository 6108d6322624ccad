#include "partition.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/node_pools.hpp"
#include "context/shard_context.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/handover.hpp"
#include "jackdaw/log/journaled_log.hpp"
#include "jackdaw/log/local_retention.hpp"
#include "jackdaw/log/lost_start.hpp"
#include "jackdaw/log/outlook.hpp"
#include "jackdaw/log/producer_rebuild.hpp"
#include "jackdaw/log/removals.hpp"

namespace jackdaw::broker {
namespace {

log::append_outcome outcome_of(const result<void>& step) {
  log::append_outcome out;
  if (step) return out;
  out.error = log::append_error::kafka_storage_error;
  out.storage = step.error().code;
  out.message = step.error().detail;
  return out;
}

// Records leave the end of a volume to the writes that free space or start a node: the metadata log, checkpoints, and
// new file names, for which XFS needs about 200 KiB. The reserve is half of what disk_trial requires, so a replica that
// was rejected returns only when it can append.
result<void> claim_disk_space(shard_context& shard, std::size_t directory, std::size_t bytes) {
  constexpr std::uint64_t reserved_bytes_max = 512 << 20;
  // The allowance is a number of bytes, or a decision that holds until a time in milliseconds: `plentiful + time`
  // accepts without a write to the shared counter, and `-time` rejects without a measurement.
  constexpr std::int64_t plentiful = std::int64_t{1} << 62U;
  constexpr std::uint64_t plentiful_bytes = std::uint64_t{16} << 30U;
  constexpr std::int64_t accept_ms = 250;
  constexpr std::int64_t reject_ms = 10;
  auto& allowance = shard.pools().append_allowances[directory].bytes;
  // On XFS, any append can take an extent of 64 KiB to 1 MiB, so at most 256 appends share a measurement.
  constexpr std::uint64_t extent_bytes = 64 << 10;
  const auto wanted = static_cast<std::int64_t>(std::max<std::uint64_t>(bytes, extent_bytes));
  const auto now_ms = std::chrono::duration_cast<std::chrono::milliseconds>(shard.now.steady - time_point{}).count();
  auto left = allowance.load(std::memory_order_relaxed);
  if (bytes == 0 || left > plentiful + now_ms) return {};
  while (left >= wanted && left < plentiful) {
    if (allowance.compare_exchange_weak(left, left - wanted, std::memory_order_relaxed)) return {};
  }
  const auto& path = shard.storage().directory_path(directory);
  if (now_ms >= -left) {
    const auto total = shard.disk().total_bytes(path);
    const auto measured = shard.disk().free_bytes(path);
    const bool is_known = total && measured && *total != 0;
    const std::uint64_t free = is_known ? *measured : UINT64_MAX;
    const auto reserved = std::min((is_known ? *total : UINT64_MAX) / 200, reserved_bytes_max);
    if (free >= reserved + bytes) {
      const auto spare = free - reserved - bytes;
      // Other files grow too, and the data directories may share a volume.
      const auto unmeasured = std::min({spare, reserved / 2, 256 * extent_bytes});
      const auto share = static_cast<std::int64_t>(unmeasured / shard.storage().directory_count());
      allowance = spare > plentiful_bytes ? plentiful + now_ms + accept_ms : share;
      return {};
    }
    allowance = -(now_ms + reject_ms);
  }
  return fail(errc::no_space, "the disk of " + path + " is full, except for space that is reserved for metadata");
}

void report_unreplayed(partition& p) {
  if (const offset at = log::first_unreplayed(p.log()); at != no_offset) p.report_corrupt(at);
}

void report_truncation(shard_context& shard, const partition& p, const log_truncation& wanted) {
  if ((wanted.prefix || wanted.is_restore) && p.log().size_bytes() == 0) {
    return shard.log(log_component::replication, log_level::info,
                     fmt::format("Starting replica from tiered storage (partition={} offset={})",
                                 log::directory_name(p.name()), wanted.to.value()));
  }
  shard.report_event(events::event(events::event_type::log_truncated)
                         .with("topic", p.name().topic)
                         .with("partition", p.name().partition.value())
                         .with("old_end_offset", p.log().log_end_offset().value())
                         .with("new_end_offset", wanted.to.value())
                         .with("leader", p.leader_or(shard.node_id()).value())
                         .with("reason", wanted.reason));
}

void report_saved_records(const shard_context& shard, const partition& p, const result<std::string>& path,
                          bool is_expected) {
  const auto name = log::directory_name(p.name());
  shard.log(log_component::replication, is_expected && path ? log_level::warning : log_level::error,
            path ? fmt::format("Truncated records saved (partition={} path={})", name, *path)
                 : fmt::format("Failed to save truncated records (partition={}): {}", name, to_string(path.error())));
}

}  // namespace

partition::partition(partition_host& host, opened_log opened)
    : host_(host),
      name_(std::move(opened.name)),
      topic_id_(opened.topic_id),
      directory_(opened.directory),
      log_(std::move(opened.log)),
      is_placeholder_(opened.is_placeholder),
      // Only committed records are deleted, so the log start is a lower bound, whichever checkpoint is older.
      high_watermark_(
          std::max(std::min(opened.high_watermark, log_->log_end_offset()), log_->local_log_start_offset())),
      // Opening has synced the log, unless that failed.
      syncs_{.stored_end = log_->needs_repair() ? log_->recovery_point() : log_->log_end_offset(),
             .unflushed = {0, host.shard.now.wall}},
      traffic_(std::move(opened.traffic)) {
  after_replay();
}

partition::~partition() {
  if (leases_ != nullptr) leases_->owner = nullptr;
}

// The log counts no replayed transaction as replicated until it learns the high watermark, which may not move again for
// a long time.
void partition::after_replay() {
  const auto end = log_->log_end_offset();
  high_watermark_ = std::min(high_watermark_, end);
  syncs_.stored_end = log_->size_bytes() == 0 ? end : std::min(syncs_.stored_end, end);
  syncs_.cached_end = std::min(syncs_.cached_end, end);
  log_->high_watermark_moved(std::min(high_watermark(), end));
  health_.missing().truncate(end);
  readers_.unseen.clear();
  readers_.unstable.clear();
  readers_.counted_stable = last_stable_offset();
}

void partition::check() const {
  if (!log_->is_truncating() && !log_->needs_repair()) {
    JD_ASSERT(log_->log_start_offset() <= high_watermark() && high_watermark() <= log_->log_end_offset(), name_.topic,
              log_->log_start_offset().value(), high_watermark().value(), log_->log_end_offset().value());
  }
  JD_ASSERT(log_->is_truncating() == active_operations().contains(operation::truncation), name_.topic);
  JD_ASSERT(as_leading() == nullptr || !log_->is_truncating(), name_.topic);
  for (const auto& waiting : waiting_)
    JD_ASSERT(is_resume_due_ || !may_start(waiting.kind), name_.topic, static_cast<int>(waiting.kind));
}

// ---- reading

result<log::read_outcome> partition::read(offset from, std::uint32_t max_bytes, offset upper_bound,
                                          bool min_one_batch) {
  host_.use_files(*this);
  return log::read_verified(*log_, host_.shard.now.wall, from, max_bytes, upper_bound, min_one_batch);
}

result<log::read_outcome> partition::read_checked(offset from, std::uint32_t max_bytes, offset upper_bound,
                                                  bool min_one_batch) {
  host_.use_files(*this);
  return log_->read_checked(from, max_bytes, upper_bound, min_one_batch);
}

offset_trail& partition::trail_of_high_watermark() {
  if (trail_) return *trail_;
  offset_trail::point_list known;
  for (const auto& [end, at] : log::segment_times(*log_)) known.push_back({end, at});
  trail_ = std::make_unique<offset_trail>(std::move(known));
  return *trail_;
}

leader_epoch partition::last_record_epoch() const noexcept {
  const offset end = log_->log_end_offset();
  return end > log_->log_start_offset() ? log_->epochs().epoch_at(end - 1).value_or(leader_epoch{}) : leader_epoch{};
}

// A mirror's epoch history lacks the leader's epoch, so the last entry stands for all epochs up to that one.
log::epoch_end partition::end_of_epoch(leader_epoch requested) const noexcept {
  const auto latest = log_->epochs().latest();
  if (!is_mirror() || requested.value() < 0 || requested > epoch_ || latest >= requested)
    return log_->end_offset_for(requested);
  return {latest.value_or(requested), log_->log_end_offset()};
}

deletion_limits partition::limits() const {
  deletion_limits limits;
  for (const auto* extension : host_.extensions) extension->limit(*this, limits);
  return limits;
}

std::optional<missing_range> partition::first_missing(offset from) const noexcept {
  if (from < log_->local_log_start_offset() && log::has_lost_start(*log_))
    return missing_range{log_->log_start_offset(), log_->local_log_start_offset(), missing_range::cause::lost_start};
  return health_.missing().first_unreadable(from);
}

// ---- roles

offset partition::initial_high_watermark(replica::role role) const {
  auto known = std::min(high_watermark(), log_->log_end_offset());
  for (const auto* extension : host_.extensions) known = extension->initial_high_watermark(role, *this, known);
  return known;
}

void partition::set_epoch(leader_epoch epoch) {
  JD_ASSERT(epoch >= epoch_, epoch.value(), epoch_.value(), name_.topic);
  epoch_ = epoch;
  wake();  // a handover ends with its epoch
}

void partition::set_role(role_state next) {
  const auto to = static_cast<replica::role>(next.index());
  JD_ASSERT(is_valid_transition(role(), to), static_cast<int>(role()), static_cast<int>(to), name_.topic);
  JD_ASSERT(to < replica::role::following || may_start(operation::role_change), name_.topic);
  role_ = std::move(next);
}

void partition::start_following(broker_id leader, std::uint64_t number) {
  if (!is_placeholder_) {
    drop_unused_epoch();  // this broker may have led without appending anything
    high_watermark_ = initial_high_watermark(replica::role::following);
  }
  report(health_event::role_started);
  const replica::follower_log own{log_->log_start_offset(), log_->log_end_offset(), last_record_epoch()};
  const auto backoff_max = duration_of_ms(host_.shard.config().replica_fetch_backoff_ms);
  set_role(following{leader, replica::partition_follower(epoch_, own, high_watermark_, backoff_max), number});
}

void partition::start_leading(replica::partition_leader core) {
  if (auto* l = as_leading()) {
    l->core = std::move(core);
    l->gaps = {};
    l->acks.clear();
  } else {
    set_role(leading{std::move(core)});
  }
  const offset end = log_->log_end_offset();
  if (!is_placeholder_) {
    log::limit_removals(*log_, end);
    if (log::needs_mark_id(*log_)) log::set_mark_id(*log_, static_cast<std::int64_t>(host_.shard.random.next() >> 1));
  }
  report(health_event::role_started);
  // A mirror's epoch history has only the source's epochs.
  is_mirror() ? drop_unused_epoch() : log_->assign_epoch(epoch_, end);
  log_->high_watermark_moved(high_watermark());
}

// The next batch may have an earlier epoch.
void partition::drop_unused_epoch() {
  if (is_placeholder_ || (is_mirror() && limits().keeps_last_epoch)) return;
  static_cast<void>(log_->truncate_to(log_->log_end_offset()));
}

role_state partition::end_role() {
  if (as_leading() != nullptr)
    high_watermark_ = std::clamp(high_watermark(), log_->log_start_offset(), log_->log_end_offset());
  auto ended = std::exchange(role_, offline{});
  wake();
  return ended;
}

// ---- operations

replica::operation_set partition::active_operations() const noexcept {
  auto active = leases_ != nullptr ? leases_->running.all() : replica::operation_set{};
  active.set(operation::required_sync, awaits_sync());
  active.set(operation::failed_sync, log_->needs_repair());
  active.set(operation::partial_replay, log::first_unreplayed(*log_) != no_offset || log::has_lost_start(*log_));
  return active;
}

bool partition::may_start(operation next) const {
  const auto blockers = blockers_of(next);
  if (active_operations().intersects(blockers)) return false;
  return !blockers.contains(operation::handover) || !host_.is_handing_over(*this);
}

bool partition::is_waiting(operation kind) const noexcept {
  return std::ranges::find(waiting_, kind, &waiting_operation::kind) != waiting_.end();
}

void partition::wait(operation next, continuation then, queue_position position) {
  waiting_.insert(position == queue_position::first ? waiting_.begin() : waiting_.end(), {next, std::move(then)});
  if (may_start(next)) wake();
}

task<log_lease> partition::reserve(operation next) {
  if (!must_wait(next)) co_return log_lease(*this, next);
  co_return co_await wait_for<log_lease>([&](resumer<log_lease> done) {
    wait(next, [next, done = std::move(done)](partition* p) mutable { p != nullptr ? done(*p, next) : done(); });
  });
}

// A later turn, because the caller may be in the middle of a change.
void partition::wake() {
  if (!waiting_.empty() && !std::exchange(is_resume_due_, true)) host_.resume_later(key());
}

std::vector<partition::waiting_operation> partition::take_waiting() noexcept {
  is_resume_due_ = false;
  return std::exchange(waiting_, {});
}

const std::shared_ptr<leased_log>& partition::shared_by_leases() {
  if (leases_ == nullptr) leases_ = std::make_shared<leased_log>(leased_log{this, host_.writers});
  return leases_;
}

void partition::end_pauses() {
  if (leases_ != nullptr) leases_->pauses.wake_all();
}

awaited_leases partition::recall_leases() {
  const auto recalled = std::move(leases_);
  if (recalled == nullptr) return {};
  recalled->owner = nullptr;
  recalled->pauses.wake_all();
  return awaited_leases(std::shared_ptr<writer_count>(recalled, &recalled->writers));
}

// ---- writing

log::append_options partition::options_for(log::append_origin origin,
                                           std::optional<timestamp_ms> source_arrival) const noexcept {
  const auto& shard = host_.shard;
  const auto arrival = log::keeps_offsets(origin) ? source_arrival : shard.pools().cluster_time.read(shard.now);
  return {.epoch = epoch_, .now = shard.now.wall, .origin = origin, .arrival = arrival};
}

log::append_outcome partition::append(mutable_bytes records, const log::append_options& options,
                                      const log::batch_check* checked) {
  host_.use_files(*this);
  const offset end = log_->log_end_offset();
  // A marker can use the reserved space, because an open transaction prevents uploads.
  const bool is_marker = options.origin == log::append_origin::coordinator;
  auto outcome = outcome_of(claim_disk_space(host_.shard, directory_, is_marker ? 0 : records.size()));
  if (outcome.ok()) {
    outcome = checked != nullptr ? log_->append(*checked, options, host_.scratch)
                                 : log_->append(records, options, host_.scratch);
  }
  if (outcome.error == log::append_error::kafka_storage_error) host_.on_write_error(*this, outcome.storage);
  if (log_->log_end_offset() == end) return outcome;
  // A batch without records moves the log end offset, so the flush settings apply to it too.
  syncs_.unflushed.unflushed_messages += std::max(outcome.records, 1);
  const auto flush = log::decide_flush(log_->config(), syncs_.unflushed, options.now);
  if (flush == log::flush_decision::now) syncs_.must_sync_to = log_->log_end_offset();
  syncs_.note_durable(*log_);
  host_.on_append(*this, outcome.records, records.size(), flush);
  return outcome;
}

bool partition::advance_high_watermark() {
  const auto* f = as_following();
  const offset before = high_watermark_;
  if (f != nullptr) high_watermark_ = f->core.high_watermark();
  if (f == nullptr || high_watermark_ > before) log_->high_watermark_moved(high_watermark());
  return f == nullptr || high_watermark_ != before;
}

result<void> partition::set_log_start(offset start, start_reason reason) {
  const maintenance after(*this);
  const offset lowest = std::max(start, source_start_);
  if (reason == start_reason::remote_log && lowest < log_->log_start_offset())
    return log::lower_log_start(*log_, lowest, host_.shard.now.wall);
  if (start > log_->log_start_offset()) {
    if (auto moved = log_->move_log_start(start); !moved) return moved;
    high_watermark_ = std::max(high_watermark_, start);
  }
  // Also without a move: after a restart of the broker, tiered storage may still have records below the start.
  if (reason == start_reason::source) source_start_ = lowest;
  return {};
}

bool partition::update_log_start() {
  bool is_controlled = false;
  for (auto* extension : host_.extensions) is_controlled = extension->update_log_start(*this) || is_controlled;
  return is_controlled;
}

partition::maintenance::~maintenance() {
  JD_ASSERT(p_.log().log_end_offset() == end_, p_.log().log_end_offset().value(), end_.value(), p_.name_.topic);
  if (p_.log().log_start_offset() != start_) p_.host_.on_offsets_changed(p_);
  if (wants_flush(p_) || (p_.log().needs_repair() && !needed_repair_)) p_.host_.make_durable(p_);
}

task<result<void>> partition::truncate(log_lease lease, log_truncation wanted) {
  auto& p = *lease;
  auto& shard = p.host_.shard;
  const auto quarantine = quarantine_directory(p, wanted, shard.now.wall);
  const bool keeps_records = p.health_.missing().has(missing_range::cause::refetch);
  auto job = p.begin_truncation(wanted);
  result<std::string> saved = std::string();
  const auto outcome = co_await on_worker(shard, work_class::sync, [&] {
    if (keeps_records) saved = job.keep_what_is_cut();
    if (!quarantine.empty()) saved = job.quarantine(quarantine);
    // Without a copy the records stay, and the truncation is retried.
    return saved || quarantine.empty() ? job.run() : result<void>(saved.error());
  });
  if (!lease) co_return fail(errc::closed, "the log was closed");
  if (keeps_records || !quarantine.empty()) report_saved_records(shard, p, saved, wanted.is_failback);
  lease.give_back();
  co_return p.end_truncation(std::move(job), outcome, wanted);
}

log::truncation_job partition::begin_truncation(log_truncation& wanted) {
  report_truncation(host_.shard, *this, wanted);
  host_.use_files(*this);
  source_start_ = offset{0};
  if (wanted.prefix) return log_->prepare_restart(wanted.to, std::move(*wanted.prefix), host_.shard.now.wall);
  return wanted.restarts ? log_->prepare_restart(wanted.to) : log_->prepare_truncation(wanted.to);
}

result<void> partition::end_truncation(log::truncation_job job, const result<void>& outcome,
                                       const log_truncation& wanted) {
  auto done = log_->truncation_done(std::move(job), outcome);
  if (outcome && wanted.restarts) {
    resolve_missing(missing_range::cause::refetch);
    high_watermark_ = log_->log_end_offset();
  }
  if (wanted.is_failback) trail_.reset();  // it has the times of high watermarks that no longer exist
  if (!done) {
    host_.shard.log(
        log_component::replication, log_level::error,
        fmt::format("Failed to truncate log (partition={}): {}", log::directory_name(name_), to_string(done.error())));
  }
  after_truncation(done);
  // The truncation is retried, and succeeds once the repair has restored the batch headers.
  if (!done && done.error().code == errc::corrupt) {
    // At a segment's base, the truncation reads that segment and the one before it.
    for (const offset at : {wanted.to - 1, wanted.to}) report_corrupt(std::min(at, log_->log_end_offset() - 1));
  }
  return done;
}

result<void> partition::restart_at(offset start) {
  JD_ASSERT(may_start(operation::truncation), name_.topic);
  host_.use_files(*this);
  auto done = log_->truncate_fully_and_start_at(start);
  if (!done && done.error().code == errc::busy) return done;
  if (log_->log_end_offset() == start) source_start_ = start;
  after_truncation(done);
  return done;
}

void partition::after_truncation(const result<void>& outcome) {
  if (!outcome && outcome.error().code != errc::corrupt && outcome.error().code != errc::invalid_argument)
    host_.on_write_error(*this, outcome.error().code);
  after_replay();
  report_unreplayed(*this);
  syncs_.unflushed.unflushed_messages = std::max<std::int64_t>(0, log_->log_end_offset() - log_->recovery_point());
  host_.on_offsets_changed(*this);
  host_.make_durable(*this);
}

// ---- durability

bool partition::end_journal_write(const log::journal_range& range) {
  const bool is_durable = log::journal_range_done(*log_, range);
  if (is_durable) syncs_.note_durable(*log_, range.end);
  return is_durable;
}

log::flush_job partition::begin_flush() {
  host_.use_files(*this);
  // A topic whose every write is flushed has no use for the journal.
  const auto& config = log_->config();
  if (!config.write_caching && config.flush_messages > 1 && has_unstored_records(*this))
    log::enter_journal(*log_, log::journal_id{host_.shard.random.next() | 1U});
  return log_->prepare_flush();
}

void partition::end_flush(const log::flush_job& job, const result<void>& outcome) {
  if (!outcome) return log_->flush_failed(job, outcome.error());
  log_->flush_done(job);
  // If another operation on these files has failed meanwhile, this success says nothing about them.
  if (log_->needs_repair()) return;
  syncs_.unflushed = {std::max<std::int64_t>(0, log_->log_end_offset() - log_->recovery_point()), host_.shard.now.wall};
  if (job.truncations != log_->truncations()) return;
  if (job.end >= syncs_.must_sync_to) syncs_.must_sync_to = offset{0};
  syncs_.note_durable(*log_, job.end);
}

bool partition::end_recovery(const log::repair_job& job, const result<log::repair_job::outcome>& outcome) {
  const bool is_done = outcome && log_->repair_done(job, *outcome) && !log_->needs_repair();
  syncs_.must_sync_to = offset{0};
  if (is_done) {
    syncs_.unflushed = {0, host_.shard.now.wall};
    syncs_.note_durable(*log_, log_->log_end_offset());
  }
  after_replay();
  report_unreplayed(*this);
  return is_done;
}

awaited_leases partition::replace_log(std::unique_ptr<log::partition_log> copy, std::size_t directory) {
  auto writers = recall_leases();
  const auto old = std::exchange(log_, std::move(copy));
  directory_ = directory;
  log::inherit(*log_, *old);
  syncs_.unflushed = {0, host_.shard.now.wall};
  syncs_.must_sync_to = offset{0};
  syncs_.stored_end = log_->log_end_offset();
  update_log_start();  // it may have been lowered during the copy
  host_.on_offsets_changed(*this);
  wake();
  return writers;
}

// ---- attachments

partition_attachment* partition::find_attachment(const void* type) const noexcept {
  auto* state = attachments_.get();
  while (state != nullptr && state->type_ != type) state = state->next_.get();
  return state;
}

partition_attachment& partition::attach(const void* type, std::unique_ptr<partition_attachment> state) {
  state->type_ = type;
  state->next_ = std::move(attachments_);
  attachments_ = std::move(state);
  return *attachments_;
}

}  // namespace jackdaw::broker
