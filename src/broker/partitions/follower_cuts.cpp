// The cuts of followed logs, each by a worker.
#include <fmt/format.h>

#include <algorithm>

#include "follower_steps.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

using kind = replica::follower_step::kind;

struct follower_steps::cut {
  partition_key key;
  std::uint64_t role = 0;  // number of the role that wanted the cut
  const log::partition_log* log = nullptr;
  log::truncation_job job;
  bool is_kept = false;  // what is cut
  result<std::string> kept{std::string()};
  result<void> outcome{};

  // On a worker.
  void run() {
    if (is_kept) kept = job.keep_what_is_cut();
    outcome = job.run();
  }
};

// No retention or removal of files may be under way. When it has ended, the role that wanted the cut may be over.
void follower_steps::want_cut(hosted_partition& p, following& f, const replica::follower_step& step) {
  fetcher_.leave(f.leader, p.key());
  needs_.without_jobs([this, key = p.key(), number = f.number, step] {
    auto* still = table_.find(key);
    auto* role = still == nullptr ? nullptr : still->as_following();
    if (role == nullptr || role->number != number || is_closed_) return;
    if (must_wait(*still, *role)) {
      role->core.failed(shard_.now.steady);
      return go_on(*still);
    }
    begin_cut(*still, *role, step);
  });
}

void follower_steps::begin_cut(hosted_partition& p, following& f, const replica::follower_step& step) {
  const auto to = std::max(step.at, p.log->log_start_offset());
  shard_.log(log_level::info,
             p.damaged_at ? fmt::format("{} is cut to offset {}, since it is damaged, and copied again from broker {}",
                                        log::directory_name(p.name), to.value(), f.leader.value())
             : step.what == kind::restart
                 ? fmt::format("{} begins anew at offset {}, as its leader's log does", log::directory_name(p.name),
                               step.at.value())
                 : fmt::format("{} ends at {} and parts from its leader's log: it is cut to offset {}",
                               log::directory_name(p.name), p.log->log_end_offset().value(), to.value()));
  files_.use(p);
  auto c = std::make_shared<cut>(
      cut{p.key(), f.number, p.log.get(),
          step.what == kind::restart ? p.log->prepare_restart(step.at) : p.log->prepare_truncation(to),
          p.damaged_at && p.damaged_at == p.odd_from});
  const bool added = cuts_.try_emplace(c->key).second;
  JD_ASSERT(added, p.name.topic, p.name.partition.value());
  shard_.env.run_on_worker(
      work_class::sync, [c] { c->run(); }, [this, c]() { cut_ended(c); });
}

bool follower_steps::drop(const partition_key& key, unique_function<void()> dropped) {
  const auto found = cuts_.find(key);
  if (found == cuts_.end()) return false;
  found->second.push_back(std::move(dropped));
  return true;
}

void follower_steps::cut_ended(const std::shared_ptr<cut>& c) {
  auto waiting = cuts_.extract(c->key);
  JD_ASSERT(waiting, to_string(c->key.topic_id), c->key.partition.value());
  auto* p = table_.find(c->key);
  if (p != nullptr && p->log.get() == c->log) take_up(*p, *c);
  for (auto& dropped : waiting.mapped()) dropped();
  needs_.ended();
}

void follower_steps::tell_what_is_kept(const hosted_partition& p, const cut& c) {
  const auto name = log::directory_name(p.name);
  shard_.log(log_level::error, c.kept
                                   ? fmt::format("what was cut of {} is kept in {}", name, *c.kept)
                                   : fmt::format("what was cut of {} isn't kept: {}", name, to_string(c.kept.error())));
}

void follower_steps::take_up(hosted_partition& p, cut& c) {
  if (c.is_kept) tell_what_is_kept(p, c);
  const auto outcome = p.log->truncation_done(std::move(c.job), c.outcome);
  if (!outcome) {
    shard_.log(log_level::error,
               fmt::format("cutting {} failed: {}", log::directory_name(p.name), to_string(outcome.error())));
    if (outcome.error().code != errc::corrupt) progress_.write_failed(c.key, p.directory, outcome.error().code);
  }
  p.committed_before = std::min(p.committed_before, p.log->log_end_offset());
  p.unseen.clear();
  p.unflushed.unflushed_messages = std::max<std::int64_t>(0, p.log->log_end_offset() - p.log->recovery_point());
  progress_.note_checkpoints(p);
  if (p.log->wants_flush()) needs_.flush(p);
  if (p.log->needs_repair()) needs_.repair(c.key);
  if (p.damaged_at && p.log->log_end_offset() <= *p.damaged_at) p.damaged_at.reset();
  // If the damaged batch can't even be found in its file, nothing of the log is kept.
  const bool is_all_damaged = !outcome && outcome.error().code == errc::corrupt && p.damaged_at;
  if (is_all_damaged) p.damaged_at = p.log->log_start_offset();
  auto* f = p.as_following();
  if (f == nullptr || f->number != c.role) return needs_.new_role(p);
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
  go_on(p);
}

}  // namespace jackdaw::broker
