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

void partition_progress::appended(partition& p, std::int64_t bytes, bool is_held) {
  auto& l = *p.as_leading();
  const auto end = p.log().log_end_offset();
  JD_ASSERT(end >= l.core.log_end(), end.value(), l.core.log_end().value());
  const bool moved_up = is_held && l.core.appended(end, shard_.now.steady);
  if (moved_up && l.core.high_watermark() == end && p.readers().unseen.empty()) {
    // The usual case: one replica, and no earlier records that clients don't see yet.
    p.advance_high_watermark();
    note_visible(p, bytes, true);
    return release(p, l);
  }
  note_news(p, {.key = p.key(), .bytes = bytes, .end_moved = true});
  p.readers().unseen.add(end, bytes);
  if (moved_up) moved(p);
}

void partition_progress::holds(partition& p, offset end) {
  auto* l = p.as_leading();
  if (l == nullptr || p.log().needs_repair()) return;
  const bool moved_up =
      l->core.appended(std::max(l->core.log_end(), std::min(end, p.log().log_end_offset())), shard_.now.steady);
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
  note_news(p, {p.key(), std::max<std::int64_t>(bytes, 1), end_moved, true, count_stable(p, bytes)});
}

void partition_progress::follower_appended(partition& p, std::int64_t bytes) {
  p.readers().unseen.add(p.log().log_end_offset(), bytes);
}

void partition_progress::follower_committed(partition& p) {
  note_visible(p, p.readers().unseen.take(p.high_watermark()), false);
}

// ---- appends that wait

bool partition_progress::is_acknowledged(const leading& l, offset end, bool for_all) noexcept {
  return end <= (for_all ? l.core.high_watermark() : l.core.log_end());
}

void partition_progress::wait(append_job_ptr job) {
  auto w = std::make_shared<waiting_append>();
  std::vector<ack_queue::waiter> ready;  // the partition has changed since the append
  for (const auto& item : job->items) w->left += item.waits_for.value() >= 0 ? 1 : 0;
  JD_ASSERT(w->left > 0, job->items.size());
  w->job = std::move(job);
  const bool for_all = w->job->wait_for_all;
  for (std::size_t i = 0; i < w->job->items.size(); ++i) {
    auto& item = w->job->items[i];
    if (item.waits_for.value() < 0) continue;
    auto* p = table_.find({item.topic_id, item.partition});
    auto* l = p == nullptr ? nullptr : p->as_leading();
    if (l == nullptr) item.error = error_code::not_leader_or_follower;
    if (l == nullptr || is_acknowledged(*l, item.waits_for, for_all)) {
      ready.push_back({w, i, item.waits_for});
    } else {
      (for_all ? l->for_all : l->for_sync).add({w, i, item.waits_for});
    }
  }
  if (for_all && w->left > ready.size()) {
    const auto longest = std::chrono::milliseconds(std::max(w->job->timeout_ms, 0));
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
  l.for_sync.take_up_to(l.core.log_end(), ready);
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

// ---- fetches that wait

namespace {

partition_watcher watcher_of(const read_item& item, const read_job& job) {
  return {.fetch = job.session.value_or(job.watcher),
          .is_replica = job.reader.is_replica(),
          .read_committed = job.read_committed && !job.reader.sees_all(),
          .is_session = job.session.has_value(),
          .is_remote = item.remote != remote_status::none};
}

auto find_watcher(partition_table::watcher_list& all, fetch_key fetch) {
  return std::find_if(all.begin(), all.end(), [fetch](const auto& w) { return w.fetch == fetch; });
}

}  // namespace

void partition_progress::watch(read_job& job) {
  if (job.session) {
    // These items have too few bytes. Items that were read to the end are watched already.
    for (const auto& item : job.items) {
      if (!item.is_watched && item.error == error_code::none) watch(item, job);
    }
    return;
  }
  job.is_watched = true;
  auto& watched = watched_[job.watcher];
  const bool has_read_before = !watched.empty();  // a share fetch reads on past records that aren't for members
  for (const auto& item : job.items) {
    const partition_key key{item.target.topic_id, item.target.partition};
    auto& watchers = table_.watchers_of(key);
    if (const auto known = has_read_before ? find_watcher(watchers, job.watcher) : watchers.end();
        known != watchers.end()) {
      *known = watcher_of(item, job);
      continue;
    }
    watchers.push_back(watcher_of(item, job));
    watched.push_back(key);
  }
}

void partition_progress::watch(const read_item& item, const read_job& job) {
  const partition_key key{item.target.topic_id, item.target.partition};
  JD_ASSERT(job.session, key.partition.value());
  auto& watchers = table_.watchers_of(key);
  auto w = watcher_of(item, job);
  w.slot = item.slot;
  w.wanted_bytes = std::max<std::int64_t>(job.session_min_bytes, 1);
  if (insert_key(watched_by_sessions_[w.fetch], key)) return watchers.push_back(w);
  const auto known = find_watcher(watchers, w.fetch);
  if (known == watchers.end()) return watchers.push_back(w);
  *known = w;
}

void partition_progress::unwatch(fetch_key key) {
  const auto end = [this, key](const partition_key& partition) { table_.remove_watcher(partition, key); };
  if (const auto fetch = watched_.extract(key)) std::for_each(fetch.mapped().begin(), fetch.mapped().end(), end);
  if (const auto session = watched_by_sessions_.extract(key))
    std::for_each(session.mapped().begin(), session.mapped().end(), end);
}

void partition_progress::unwatch(fetch_key session, const partition_key& key) {
  const auto found = watched_by_sessions_.find(session);
  if (found == watched_by_sessions_.end() || found->second.erase(key) == 0) return;
  table_.remove_watcher(key, session);
}

// Returns false if the set already had the key.
bool partition_progress::insert_key(partition_set& into, const partition_key& key) {
  if (spare_nodes_.empty()) return into.insert(key).second;
  spare_nodes_.back().value() = key;
  auto outcome = into.insert(std::move(spare_nodes_.back()));
  spare_nodes_.pop_back();
  if (!outcome.inserted) spare_nodes_.push_back(std::move(outcome.node));
  return outcome.inserted;
}

void partition_progress::forget_watcher(const partition_watcher& w, const partition_key& key) {
  constexpr std::size_t spare_nodes_max = 1024;
  const auto found = watched_by_sessions_.find(w.fetch);
  JD_ASSERT(found != watched_by_sessions_.end(), w.fetch.fetch_id, w.slot);
  auto node = found->second.extract(key);
  JD_ASSERT(!node.empty(), w.fetch.fetch_id, w.slot);
  if (spare_nodes_.size() < spare_nodes_max) spare_nodes_.push_back(std::move(node));
}

// The watchers are told at the end of the batch: that ends fetches and starts others, which must not happen while this
// partition changes.
void partition_progress::wake_watchers(const partition_key& key, partition_table::watcher_list& watchers) {
  std::erase_if(watchers, [this, &key](const partition_watcher& w) {
    auto& t = to_wake_[w.fetch];
    t.bytes = INT32_MAX;
    if (!w.is_session) return false;
    t.slots.push_back(w.slot);
    forget_watcher(w, key);
    return true;
  });
}

void partition_progress::wake_remote_watchers(const partition_key& key) {
  const auto* p = table_.find(key);
  if (p == nullptr) return;
  for (const auto& w : p->readers().watchers) {
    if (w.is_remote) wake(w.fetch);
  }
}

void partition_progress::note_news(const partition& p, const news& n) {
  if (!p.readers().watchers.empty()) news_.push_back(n);
}

// Whether the watcher has heard of as many bytes as it wanted.
bool partition_progress::tell(partition_watcher& w, const news& n, wake_ups& to) const {
  if (w.is_remote) return false;
  const bool is_data = w.is_replica ? n.end_moved : n.high_watermark_moved;
  const auto readable = !is_data ? 0 : w.read_committed ? n.stable_bytes : n.bytes;
  if (!w.is_session) {
    if (readable > 0) to[w.fetch].bytes += readable;
    return false;
  }
  if (!is_data && !w.is_replica && n.end_moved) return false;  // clients don't see these records yet
  // Where clients read from followers, the followers need the new high watermark at once.
  const bool is_urgent = w.is_replica && n.high_watermark_moved && shard_.config().replicas_serve_clients;
  const auto bytes = is_urgent ? INT32_MAX : readable;
  if (std::exchange(w.is_due, true) && bytes == 0) return false;
  auto& t = to[w.fetch];
  t.bytes += bytes;
  t.slots.push_back(w.slot);
  w.wanted_bytes -= bytes;
  return w.wanted_bytes <= 0;
}

void partition_progress::tell_watchers() {
  if (news_.empty() && to_wake_.empty()) return;
  // Telling may end fetches and start others here, which change all these lists.
  auto to = std::exchange(to_wake_, {});
  for (const auto& n : std::exchange(news_, {})) {
    auto* p = table_.find(n.key);
    if (p == nullptr) continue;
    std::erase_if(p->readers().watchers, [&](partition_watcher& w) {
      if (!tell(w, n, to)) return false;
      forget_watcher(w, n.key);
      return true;
    });
  }
  for (auto& [watcher, t] : to) events_.data_arrived(watcher, t.bytes, std::move(t.slots));
}

void partition_progress::note_high_watermark(partition& p) {
  p.trail_of_high_watermark().moved(p.high_watermark(), shard_.now.wall);
  if (!std::exchange(p.notes().checkpoints.high_watermark_due, true)) high_watermarks_due_.push_back(p.key());
}

void partition_progress::recovery_point_moved(partition& p) {
  if (!std::exchange(p.notes().checkpoints.recovery_point_due, true)) recovery_points_due_.push_back(p.key());
}

void partition_progress::note_checkpoints(partition& p, bool is_urgent) {
  note_news(p, {.key = p.key()});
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
