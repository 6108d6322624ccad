// The cuts of followed logs, each by a worker.
#include <fmt/format.h>

#include <algorithm>

#include "follower_steps.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/log/orphans.hpp"

namespace jackdaw::broker {

using step_kind = replica::follower_step::kind;

namespace {

std::string sentence_of_kept(const std::string& name, const result<std::string>& kept) {
  return kept ? fmt::format("Truncated records saved (partition={} path={})", name, *kept)
              : fmt::format("Failed to save truncated records (partition={}): {}", name, to_string(kept.error()));
}

// Records from before a quorum recovery may have been acknowledged by a leader that the recovered metadata lacks.
// Returns the directory for them, or an empty string for an ordinary truncation.
std::string quarantine_directory(const hosted_partition& p, const replica::follower_step& step, timestamp_ms now) {
  const auto end = p.log->log_end_offset();
  if (p.damaged_at || end == p.log->log_start_offset()) return {};
  // A restart discards the whole log, and the leader can no longer tell which of the records it ever had.
  const auto at = step.what == step_kind::restart ? end - 1 : std::max(step.at, p.log->log_start_offset());
  const auto written_in = p.log->epochs().epoch_at(at).value_or(leader_epoch{});
  if (recovery_generation(written_in) >= recovery_generation(p.epoch)) return {};
  return log::parent_directory(p.log->directory()) + '/' +
         log::orphan_directory_name(p.name, log::orphan_reason::quorum_recovery, now);
}

}  // namespace

task<> follower_steps::cut(partition_key key, std::uint64_t role, replica::follower_step step) {
  co_await needs_.without_housekeeping();
  auto* f = role_numbered(key, role);
  if (f == nullptr || is_closed_) co_return;
  auto& p = *table_.find(key);
  if (must_wait(p, *f)) {
    f->core.failed(shard_.now.steady);
    co_return resume_steps(p);
  }
  const log_lease lease(p, lease_kind::writing);
  const auto quarantine = quarantine_directory(p, step, shard_.now.wall);
  auto job = prepare_cut(p, f->leader, step);
  const bool keeps_records = p.damaged_at && p.damaged_at == p.odd_from;
  result<std::string> kept = std::string();
  const auto outcome = co_await on_worker(shard_, work_class::sync, [&] {
    if (keeps_records) kept = job.keep_what_is_cut();
    if (!quarantine.empty()) kept = job.quarantine(quarantine);
    // Without a copy the records stay, and the truncation is retried.
    return kept || quarantine.empty() ? job.run() : result<void>(kept.error());
  });
  if (!lease) co_return;
  if (keeps_records || !quarantine.empty())
    shard_.log(log_level::error, sentence_of_kept(log::directory_name(p.name), kept));
  on_cut(p, role, p.log->truncation_done(std::move(job), outcome));
}

log::truncation_job follower_steps::prepare_cut(hosted_partition& p, broker_id leader,
                                                const replica::follower_step& step) {
  const auto to = std::max(step.at, p.log->log_start_offset());
  const auto* reason = p.damaged_at                      ? "corrupt batch"
                       : step.what == step_kind::restart ? "restarting at the leader's log start offset"
                                                         : "diverged from the leader";
  shard_.report_event(events::event(events::event_type::log_truncated)
                          .with("topic", p.name.topic)
                          .with("partition", p.name.partition.value())
                          .with("old_end_offset", p.log->log_end_offset().value())
                          .with("new_end_offset", (step.what == step_kind::restart ? step.at : to).value())
                          .with("leader", leader.value())
                          .with("reason", reason));
  files_.use(p);
  return step.what == step_kind::restart ? p.log->prepare_restart(step.at) : p.log->prepare_truncation(to);
}

// The role that wanted the cut may be over.
void follower_steps::on_cut(hosted_partition& p, std::uint64_t role, const result<void>& outcome) {
  if (!outcome) {
    shard_.log(log_level::error, fmt::format("Failed to truncate log (partition={}): {}", log::directory_name(p.name),
                                             to_string(outcome.error())));
    if (outcome.error().code != errc::corrupt) progress_.write_failed(p.key(), p.directory, outcome.error().code);
  }
  p.log_was_replayed();
  p.unflushed.unflushed_messages = std::max<std::int64_t>(0, p.log->log_end_offset() - p.log->recovery_point());
  progress_.note_checkpoints(p);
  if (p.log->wants_flush()) needs_.flush(p);
  if (p.log->needs_repair()) needs_.repair(p.key());
  if (p.damaged_at && p.log->log_end_offset() <= *p.damaged_at) p.damaged_at.reset();
  // If the damaged batch can't even be found in its file, nothing of the log is kept.
  const bool is_all_damaged = !outcome && outcome.error().code == errc::corrupt && p.damaged_at;
  if (is_all_damaged) p.damaged_at = p.log->log_start_offset();
  auto* f = p.as_following();
  if (f == nullptr || f->number != role) return needs_.new_role(p);
  if (outcome) {
    f->core.done(log_of(p));
  } else if (!is_all_damaged && f->core.log_end() == p.log->log_end_offset()) {
    f->core.failed(shard_.now.steady);
  } else {
    const auto leader = f->leader;  // the log was cut elsewhere: what the role knows of it is wrong
    end(p);
    return begin(p, leader);
  }
  note_progress(p, *f);
  resume_steps(p);
}

}  // namespace jackdaw::broker
