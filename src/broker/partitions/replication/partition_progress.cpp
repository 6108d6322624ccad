#include "partition_progress.hpp"

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/compaction.hpp"

namespace jackdaw::broker {

using protocol::error_code;

// ---- the log and its high watermark

namespace {

// The high watermark has passed `bytes` more. Returns how many bytes are new to readers of committed records: at least
// one if the last stable offset has moved, since a restart forgets the bytes of open transactions.
std::int64_t count_stable(partition& p, std::int64_t bytes) {
  const auto visible = p.high_watermark();
  const auto stable = p.last_stable_offset();
  const bool has_moved = std::exchange(p.readers().counted_stable, stable) != stable;
  if (stable < visible || !p.readers().unstable.empty()) {
    p.readers().unstable.add(visible, bytes);
    bytes = p.readers().unstable.take(stable);
  }
  return std::max<std::int64_t>(bytes, has_moved ? 1 : 0);
}

}  // namespace

void partition_progress::appended(partition& p, std::int64_t bytes) {
  const bool is_held = !has_unstored_records(p);
  auto& l = *p.as_leading();
  const auto end = p.log().log_end_offset();
  JD_ASSERT(end >= l.core.log_end(), end.value(), l.core.log_end().value());
  acks_.appended(l.acks, end, is_held);
  const bool moved_up = is_held && l.core.appended(end, shard_.now.steady);
  if (moved_up && l.core.high_watermark() == end && p.readers().unseen.empty()) {
    // The usual case: one replica, and no earlier records that clients don't see yet.
    p.advance_high_watermark();
    note_visible(p, bytes, true);
    return release(p, l);
  }
  cursors_.note(p, {.key = p.key(), .bytes = bytes, .end_moved = true});
  p.readers().unseen.add(end, bytes);
  if (moved_up) moved(p);
}

void partition_progress::stored(partition& p) {
  const offset end = p.stored_end();
  auto* l = p.as_leading();
  if (l == nullptr || p.log().needs_repair()) return;
  acks_.acknowledged(l->acks, shard_.node_id(), end, p.log().log_end_offset());
  const bool moved_up = l->core.appended(std::max(l->core.log_end(), end), shard_.now.steady);
  if (moved_up) return moved(p);
  release(p, *l);
}

void partition_progress::moved(partition& p) {
  auto* l = p.as_leading();
  JD_ASSERT(l != nullptr, p.name().topic, p.name().partition.value());
  became_visible(p, *l);
  release(p, *l);
}

void partition_progress::became_visible(partition& p, leading& l) {
  const auto end = l.core.high_watermark();
  JD_ASSERT(end <= p.log().log_end_offset(), end.value(), p.log().log_end_offset().value());
  p.advance_high_watermark();
  note_visible(p, p.readers().unseen.take(end), false);
}

void partition_progress::note_visible(partition& p, std::int64_t bytes, bool end_moved) {
  note_high_watermark(p);
  // One byte at least: records that the log had when it was opened were never counted.
  cursors_.note(p, {p.key(), std::max<std::int64_t>(bytes, 1), end_moved, true, count_stable(p, bytes)});
}

void partition_progress::follower_appended(partition& p, std::int64_t bytes) {
  p.readers().unseen.add(p.log().log_end_offset(), bytes);
}

void partition_progress::follower_committed(partition& p) {
  note_visible(p, p.readers().unseen.take(p.high_watermark()), false);
}

// ---- appends that wait

bool partition_progress::is_acknowledged(const partition& p, offset end, bool for_all) noexcept {
  return end <= (for_all ? p.high_watermark() : written_end(p));
}

void partition_progress::wait(append_job_ptr job) {
  auto w = std::make_shared<waiting_append>();
  std::vector<ack_queue::waiter> ready;  // the partition has changed since the append
  for (const auto& item : job->items) w->left += item.waits_for.value() >= 0 ? 1 : 0;
  JD_ASSERT(w->left > 0, job->items.size());
  w->job = std::move(job);
  const bool for_all = w->job->wait_for_all;
  // In Kafka, a write to a single replica succeeds with any timeout, even 0.
  std::int32_t timeout_ms_min = 1000;
  for (std::size_t i = 0; i < w->job->items.size(); ++i) {
    auto& item = w->job->items[i];
    if (item.waits_for.value() < 0) continue;
    auto* p = table_.find({item.topic_id, item.partition});
    auto* l = p == nullptr ? nullptr : p->as_leading();
    if (l == nullptr) item.error = error_code::not_leader_or_follower;
    if (l == nullptr || is_acknowledged(*p, item.waits_for, for_all)) {
      ready.push_back({w, i, item.waits_for});
    } else {
      (for_all ? l->for_all : l->for_sync).add({w, i, item.waits_for});
      if (l->core.isr_size() > 1) timeout_ms_min = 0;
    }
  }
  if (for_all && w->left > ready.size()) {
    const auto longest = std::chrono::milliseconds(std::max(w->job->timeout_ms, timeout_ms_min));
    w->timer = shard_.timers.schedule(shard_.now.steady + longest, [this, w] { timed_out(w); });
  }
  answer(std::move(ready));
}

void partition_progress::release(partition& p, leading& l) {
  if (l.for_all.is_empty() && l.for_sync.is_empty()) return;
  if (p.log().needs_repair()) return;  // it isn't known which records the log has
  std::vector<ack_queue::waiter> ready;
  l.for_all.take_up_to(l.core.high_watermark(), ready);
  if (!ready.empty() && l.core.check(ready.back().end) == replica::acks_all::not_enough_replicas) {
    for (auto& w : ready) {
      auto& item = w.append->job->items[w.item];
      item.error = error_code::not_enough_replicas_after_append;
      item.error_message = "the records were written, but the number of in-sync replicas is below min.insync.replicas";
    }
  }
  l.for_sync.take_up_to(written_end(p), ready);
  answer(std::move(ready));
}

void partition_progress::refuse_waiting(leading& l, error_code code, const std::string& why) {
  std::vector<ack_queue::waiter> ready;
  l.for_all.take_all(ready);
  l.for_sync.take_all(ready);
  for (auto& w : ready) {
    auto& item = w.append->job->items[w.item];
    item.error = code;
    item.error_message = why;
  }
  answer(std::move(ready));
}

void partition_progress::timed_out(const std::shared_ptr<waiting_append>& append) {
  append->timer = {};
  std::vector<ack_queue::waiter> ready;
  for (const auto& item : append->job->items) {
    if (item.waits_for.value() < 0) continue;
    auto* p = table_.find({item.topic_id, item.partition});
    if (p == nullptr || p->as_leading() == nullptr) continue;
    p->as_leading()->for_all.take(append.get(), ready);
  }
  for (auto& w : ready) {
    auto& item = w.append->job->items[w.item];
    item.error = error_code::request_timed_out;
    item.error_message = "timed out waiting for the in-sync replicas to acknowledge the records (timeout.ms)";
  }
  answer(std::move(ready));
}

void partition_progress::await_flush(partition& p, append_job_ptr job) {
  const auto deadline = shard_.now.steady + std::chrono::milliseconds(job->timeout_ms);
  auto w = std::make_shared<waiting_append>(waiting_append{std::move(job), 1});
  w->timer = shard_.timers.schedule(deadline, [this, w, key = p.key()] {
    w->timer = {};
    reject_flush_waiters(key, error_code::request_timed_out);
  });
  flush_waiters_[p.key()].add({w, 0, p.log().log_end_offset()});
}

void partition_progress::flushed(const partition_key& key, offset end, error_code code) {
  const auto found = flush_waiters_.find(key);
  if (found == flush_waiters_.end()) return;
  std::vector<ack_queue::waiter> ready;
  found->second.take_up_to(end, ready);
  if (found->second.is_empty()) flush_waiters_.erase(found);
  for (auto& w : ready) w.append->job->items[w.item].error = code;
  answer(std::move(ready));
}

// `done` may begin other work here: the caller's partition may be gone afterwards.
void partition_progress::answer(std::vector<ack_queue::waiter> ready) {
  for (auto& w : ready) {
    JD_ASSERT(w.append->job && w.append->left > 0, w.item);
    if (--w.append->left != 0) continue;
    shard_.timers.cancel(std::exchange(w.append->timer, {}));
    auto job = std::move(w.append->job);
    auto done = std::move(job->done);
    done(std::move(job));
  }
}

// ---- checkpoints

void partition_progress::note_high_watermark(partition& p) {
  p.trail_of_high_watermark().moved(p.high_watermark(), shard_.now.wall);
  if (!std::exchange(p.notes().checkpoints.high_watermark_due, true)) high_watermarks_due_.push_back(p.key());
}

void partition_progress::recovery_point_moved(partition& p) {
  if (!std::exchange(p.notes().checkpoints.recovery_point_due, true)) recovery_points_due_.push_back(p.key());
}

void partition_progress::note_checkpoints(partition& p, bool is_urgent) {
  cursors_.note(p, {.key = p.key()});
  checkpoint_row row{p.directory(),     p.name(), p.topic_id(), p.log().recovery_point(), p.log().log_start_offset(),
                     p.high_watermark()};
  if (p.log().config().cleanup_compact) row.cleaned_to = log::cleaned_to(p.log());
  row.is_urgent = is_urgent;
  events_.checkpoints_moved({std::move(row)});
}

void partition_progress::checkpoint_recovery_points() {
  std::vector<checkpoint_row> rows;
  for (const auto& key : std::exchange(recovery_points_due_, {})) {
    auto* p = table_.find(key);
    if (p == nullptr || !std::exchange(p->notes().checkpoints.recovery_point_due, false)) continue;
    rows.push_back(
        {p->directory(), p->name(), p->topic_id(), p->log().recovery_point(), p->log().log_start_offset(), {}});
  }
  if (!rows.empty()) events_.checkpoints_moved(std::move(rows));
}

void partition_progress::checkpoint_high_watermarks() {
  std::vector<checkpoint_row> rows;
  for (const auto& key : std::exchange(high_watermarks_due_, {})) {
    auto* p = table_.find(key);
    if (p == nullptr || !std::exchange(p->notes().checkpoints.high_watermark_due, false)) continue;
    rows.push_back({p->directory(), p->name(), p->topic_id(), {}, {}, p->high_watermark()});
  }
  if (!rows.empty()) events_.checkpoints_moved(std::move(rows));
}

}  // namespace jackdaw::broker
