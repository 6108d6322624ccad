#include "backup_recovery.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "backup_leaders.hpp"
#include "backup_wait.hpp"
#include "jackdaw/log/removals.hpp"
#include "jackdaw/storage/data_directories.hpp"
#include "restored_tails.hpp"
#include "store_slots.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration backup_search_backoff = std::chrono::minutes(1);
constexpr const char* backup_load_failure = "Failed to load lost records from the backup";
constexpr const char* backup_load_advice =
    "The partition is offline, and the broker retries. Check jackdaw.remote.storage.url. To continue without the "
    "unavailable records, set jackdaw.remote.allow.missing.state=true on the topic; their offsets can then be reused";

struct backup_load final : partition_attachment {
  bool has_reported_loss = false;
  leader_epoch finished_in;
  leader_epoch planned_in;
  restore::backup_continuation continuation;  // only valid in that epoch
  offset aborts_from{0};  // the coordinator may still commit a transaction that began in the surviving log
};

error interrupted_backup_load() { return fail(errc::closed, "the leader has changed, or its log is busy"); }

bool has_backup_plan(const partition& p) {
  const auto* load = p.find_attachment<backup_load>();
  return load != nullptr && load->planned_in == p.epoch();
}

// A follower's source is never its own broker. This state survives a restart, after which the election can be clean.
// At the mark's end, the abort markers are still missing.
bool has_unfinished_backup_load(const shard_context& shard, const partition& p) {
  const auto removals = log::removals(p.log());
  return removals.source.leader == shard.node_id() && removals.mark.end >= p.log().log_end_offset();
}

// An unfinished load keeps this offset in place of its source's mark ID.
offset surviving_log_end(const shard_context& shard, const partition& p) {
  return has_unfinished_backup_load(shard, p) ? offset{log::removals(p.log()).source.mark_id}
                                              : p.log().log_end_offset();
}

elected_log_state elected_state_of(const shard_context& shard, const partition& p) {
  if (has_backup_plan(p) || has_unfinished_backup_load(shard, p)) return elected_log_state::loading;
  if (p.health().needs_backup()) return elected_log_state::missing;
  if (p.log().size_bytes() != 0 || !p.log().epochs().empty()) return elected_log_state::has_records;
  return shard.storage().find(p.name()) == nullptr ? elected_log_state::missing : elected_log_state::empty;
}

backup_wait backup_wait_of(const shard_context& shard, const partition& p, bool awaits_ownership = false) {
  return decide_backup_wait({.log = elected_state_of(shard, p),
                             .owner = tiering_pools_of(shard).remote_owner.load(),
                             .awaits_ownership = awaits_ownership,
                             .allows_missing = p.log().config().remote_allow_missing_state});
}

// The coordinator cannot decide such a transaction: it keeps only a producer's latest one, and does not repeat a marker
// that the lost log acknowledged. A commit could also expose a transaction whose later records are lost.
void report_backup_abort(shard_context& shard, const partition& p, const log::producer_description& producer,
                         offset end) {
  const offset last = end - 1;
  shard.log(log_level::warning,
            fmt::format("Aborting a transaction that is open at the end of the backup (partition={} producer_id={} "
                        "producer_epoch={} first_offset={} last_offset={}). It may be committed in other partitions. "
                        "A read_uncommitted consumer can still read its records",
                        log::directory_name(p.name()), producer.id.value(), producer.epoch.value(),
                        producer.transaction_start.value(), last.value()));
  shard.report_event(events::event(events::event_type::backup_transaction_aborted)
                         .with("topic", p.name().topic)
                         .with("partition", p.name().partition.value())
                         .with("producer_id", producer.id.value())
                         .with("first_offset", producer.transaction_start.value())
                         .with("last_offset", last.value()));
}

}  // namespace

bool backup_recovery::is_needed(const shard_context& shard, const partition& p) {
  const auto& image = *shard.image;
  if (!shard.server().remote_store || image.remote_roots().empty() || p.is_placeholder() || p.is_mirror()) return false;
  const auto* state = image.find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr) return false;
  if (!state->leader_recovering && !p.health().needs_backup() && !has_unfinished_backup_load(shard, p)) return false;
  const auto* load = p.find_attachment<backup_load>();
  if (load != nullptr && load->finished_in == p.epoch()) return false;
  const bool has_led = p.log().epochs().latest() >= p.epoch() && !has_backup_plan(p);
  if (has_led && !p.health().needs_backup()) return false;
  if (!backup_wait_of(shard, p).searches) return false;
  return find_restored_tail(image, p.key()) == nullptr &&
         is_backed_up(image, shard.config(), *image.find_topic(p.topic_id()));
}

bool backup_recovery::must_report_loss(partition& p) {
  return p.health().needs_backup() && !std::exchange(p.attachment<backup_load>().has_reported_loss, true);
}

task<> backup_recovery::take_step(partition_key key, leader_epoch epoch) {
  auto outcome = co_await find_records(key, epoch);
  if (outcome) outcome = co_await load_records(key, epoch);
  auto* p = reconciler_.find_idle(key, epoch);
  if (p == nullptr || (!outcome && outcome.error().code == errc::closed)) co_return;
  if (!outcome && backup_wait_of(shard_, *p, outcome.error().code == errc::busy).retries) {
    if (!has_unfinished_backup_load(shard_, *p))
      co_await store_removal_mark(key, epoch, p->log().log_end_offset() + 1, p->log().log_end_offset());
    co_await reconciler_.report_and_back_off(key, backup_load_failure, outcome.error(), backup_load_advice);
    co_return;
  }
  if (!outcome) outcome = co_await abandon(key, epoch, outcome.error());
  p = reconciler_.find_idle(key, epoch);
  if (p == nullptr || !outcome) co_return;
  // After a failure, a later leadership only compares the log with the backup again.
  // A mark that also covered the abort markers would make the leader upload the whole log again.
  const auto removals = log::removals(p->log());
  if (removals.source.leader == shard_.node_id())
    co_await store_removal_mark(key, epoch, std::min(removals.mark.end, p->log().log_end_offset()), std::nullopt);
  p = reconciler_.find_idle(key, epoch);
  if (p == nullptr) co_return;
  auto& load = p->attachment<backup_load>();
  load.finished_in = epoch;
  load.continuation = {};
}

task<result<void>> backup_recovery::find_records(partition_key key, leader_epoch epoch) {
  const auto slot = co_await acquire_store_slot(shard_, &tiering_pools_of(shard_).remote_restarts);
  auto* p = reconciler_.find_idle(key, epoch);
  if (p == nullptr) co_return interrupted_backup_load();
  if (has_backup_plan(*p)) co_return result<void>();
  if (shard_.now.steady < store_failing_until_ && !backup_wait_of(shard_, *p).ignores_backoff)
    co_return fail(errc::unreachable, "the store has failed for another partition");
  const tier::log_location where{shard_.image->remote_roots(), key.topic_id, {}, key.partition};
  const offset committed = std::min(p->high_watermark(), p->log().log_end_offset());
  const restore::elected_log local{p->log().log_start_offset(),
                                   p->log().log_end_offset(),
                                   p->last_record_epoch(),
                                   epoch,
                                   committed,
                                   p->log().epochs().epoch_at(committed - 1).value_or(leader_epoch{})};
  std::optional<restore::backup_continuation> found;
  const leader_reconciler::store_read search = [&](tier::object_store& store) -> result<void> {
    auto continuation = restore::find_backup_continuation(store, where, local);
    if (!continuation) return continuation.error();
    found = std::move(*continuation);
    return {};
  };
  const auto outcome = co_await reconciler_.read_store(search);
  store_failing_until_ = outcome ? time_point::min() : shard_.now.steady + backup_search_backoff;
  if (!outcome || !found) co_return outcome;
  p = reconciler_.find_idle(key, epoch);
  if (p == nullptr || p->log().log_end_offset() != local.end) co_return interrupted_backup_load();
  if (tiering_pools_of(shard_).remote_owner != owner_state::owned)
    co_return fail(errc::busy, "this cluster has not yet verified that it owns its root in the store");
  shard_.log(
      log_level::warning,
      fmt::format("Loading lost records from the backup (partition={} log_end={} backup_start={} backup_end={}). "
                  "Any later records are lost, including those of transactions that are committed in other partitions",
                  log::directory_name(p->name()), local.end.value(), found->plan.start.value(),
                  found->plan.end.value()));
  auto& load = p->attachment<backup_load>();
  load.planned_in = epoch;
  load.aborts_from = surviving_log_end(shard_, *p);
  load.continuation = std::move(*found);
  co_return outcome;
}

task<result<void>> backup_recovery::load_records(partition_key key, leader_epoch epoch) {
  auto* p = reconciler_.find_idle(key, epoch);
  if (p == nullptr) co_return interrupted_backup_load();
  if (!has_backup_plan(*p)) co_return co_await abort_loaded_transactions(key, epoch);
  const auto plan = p->attachment<backup_load>().continuation.plan;
  const offset aborts_from = p->attachment<backup_load>().aborts_from;
  if (p->attachment<backup_load>().continuation.restarts_log) {
    // The local records are quarantined, because the load can still fail.
    unique_function<std::optional<log_truncation>(partition&)> restart =
        [start = plan.start](partition&) -> std::optional<log_truncation> {
      return log_truncation{
          .to = start, .restarts = true, .reason = "replaced by the backup", .is_unexpected = true, .is_restore = true};
    };
    co_await reconciler_.restart_log(key, epoch, std::move(restart));
    p = reconciler_.find_idle(key, epoch);
    if (p == nullptr || p->log().size_bytes() != 0 || p->log().log_end_offset() != plan.start)
      co_return interrupted_backup_load();
    p->attachment<backup_load>().continuation.restarts_log = false;
  }
  if (p->log().log_end_offset() < plan.end) {
    // Drops a leader epoch without records, which would override the epochs of the loaded batches.
    const auto truncated = p->maintain([](log::partition_log& log) { return log.truncate_to(log.log_end_offset()); });
    if (!truncated) co_return truncated.error();
    // The backup can lack tombstones and markers, so a follower with older records must copy the log again.
    const auto marked = co_await store_removal_mark(key, epoch, plan.end, aborts_from);
    if (!marked) co_return marked;
  }
  co_return co_await reconciler_.load_records(key, epoch, plan, aborts_from, report_backup_abort);
}

// The log ends before the backup does, so the leader keeps the backup's objects for the grace period.
task<result<void>> backup_recovery::abandon(partition_key key, leader_epoch epoch, error why) {
  auto* p = reconciler_.find_idle(key, epoch);
  if (p == nullptr) co_return interrupted_backup_load();
  shard_.log(log_level::warning,
             fmt::format("Continuing without the backup (partition={} log_end={}): {}", log::directory_name(p->name()),
                         p->log().log_end_offset().value(), why.detail));
  co_return co_await abort_loaded_transactions(key, epoch);
}

// Completes an interrupted load without further records.
task<result<void>> backup_recovery::abort_loaded_transactions(partition_key key, leader_epoch epoch) {
  const auto* p = reconciler_.find_idle(key, epoch);
  if (p == nullptr) co_return interrupted_backup_load();
  if (!has_unfinished_backup_load(shard_, *p) || p->log().size_bytes() == 0) co_return result<void>();
  const tier::tail_plan loaded{p->log().log_start_offset(), p->log().log_end_offset(), {}, {}};
  co_return co_await reconciler_.load_records(key, epoch, loaded, surviving_log_end(shard_, *p), report_backup_abort);
}

task<result<void>> backup_recovery::store_removal_mark(partition_key key, leader_epoch epoch, offset end,
                                                       std::optional<offset> surviving_end) {
  auto* p = reconciler_.find_idle(key, epoch);
  if (p == nullptr) co_return interrupted_backup_load();
  const auto lease = co_await p->reserve(operation::removal_checkpoint);
  if (!lease || reconciler_.find_idle(key, epoch) == nullptr) co_return interrupted_backup_load();
  log::removal_checkpoint next{.mark = {end, static_cast<std::int64_t>(shard_.random.next() >> 1U | 1U)},
                               .is_stored = true};
  if (surviving_end) next.source = {shard_.node_id(), surviving_end->value()};
  auto stored = lease->maintain([&](log::partition_log& log) { return log::prepare_removals(log, shard_.now.wall); });
  if (!stored) co_return stored;
  const std::string directory = lease->log().directory();
  auto& disk = shard_.disk();
  stored = co_await on_worker(shard_, work_class::sync, [&] { return next.write(disk, directory); });
  if (!stored) co_return stored;
  if (!lease || !lease.is_uncut() || reconciler_.find_idle(key, epoch) == nullptr) co_return interrupted_backup_load();
  lease->maintain([&](log::partition_log& log) { log::set_removals(log, next); });
  co_return stored;
}

}  // namespace jackdaw::broker
