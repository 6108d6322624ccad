#include "record_deletions.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

using protocol::error_code;

offset record_deletions::low_watermark(const hosted_partition& p) {
  return p.as_leading()->core.low_watermark(p.log->log_start_offset());
}

void record_deletions::begin(hosted_partition& p, offset before, duration at_most, deletion_function done) {
  JD_ASSERT(p.as_leading() != nullptr, p.name.topic, p.name.partition.value());
  if (!p.log->config().cleanup_delete) {
    return done(partition_problem{error_code::policy_violation, "cleanup.policy of the topic does not contain delete"});
  }
  const offset start = before.value() == -1 ? p.high_watermark() : before;
  if (start > p.high_watermark() || start.value() < 0)
    return done(partition_problem{error_code::offset_out_of_range, "the offset is above the high watermark"});
  if (start > p.log->log_start_offset()) {
    if (auto moved = p.log->move_log_start(start); !moved)
      return done(partition_problem{error_code::kafka_storage_error, moved.error().detail});
    progress_.note_checkpoints(p);
  }
  if (const auto reached = low_watermark(p); reached >= start) return done(reached);
  const auto number = ++last_;
  const auto limit = shard_.timers.schedule(shard_.now.steady + std::max(at_most, duration::zero()),
                                            [this, key = p.key(), number] { too_late(key, number); });
  waiting_[p.key()].push_back({number, start, limit, std::move(done)});
  progress_.wake_watchers(p);  // replicas learn of the new start at once, not when their fetch ends
}

void record_deletions::heard(hosted_partition& p, broker_id replica, offset start) {
  p.as_leading()->core.log_starts_at(replica, start);
  if (!waiting_.empty()) look_at(p.key());
}

void record_deletions::look_at_all() {
  std::vector<partition_key> keys;
  for (const auto& [key, all] : waiting_) keys.push_back(key);
  for (const auto& key : keys) look_at(key);
}

void record_deletions::look_at(const partition_key& key) {
  const auto* p = table_.find(key);
  if (p == nullptr || p->as_leading() == nullptr) {
    return answer(key, partition_problem{error_code::not_leader_or_follower, "another broker leads this partition now"},
                  [](const waiting&) { return false; });
  }
  const auto reached = low_watermark(*p);
  answer(key, reached, [reached](const waiting& w) { return w.start > reached; });
}

void record_deletions::too_late(const partition_key& key, std::uint64_t number) {
  answer(
      key,
      partition_problem{error_code::request_timed_out, "some replicas in sync still have the records after timeoutMs"},
      [number](const waiting& w) { return w.number != number; });
}

// `done` may begin another deletion: those that are over leave the list first.
void record_deletions::answer(const partition_key& key, const deletion_outcome& outcome, still_waits waits) {
  const auto found = waiting_.find(key);
  if (found == waiting_.end()) return;
  auto& all = found->second;
  const auto ready = std::stable_partition(all.begin(), all.end(), [&waits](const waiting& w) { return waits(w); });
  std::vector<waiting> over(std::make_move_iterator(ready), std::make_move_iterator(all.end()));
  all.erase(ready, all.end());
  if (all.empty()) waiting_.erase(found);
  for (auto& w : over) {
    shard_.timers.cancel(w.limit);
    w.done(outcome);
  }
}

void record_deletions::close() {
  while (!waiting_.empty()) {
    answer(waiting_.begin()->first,
           partition_problem{error_code::not_leader_or_follower, "the broker is shutting down"},
           [](const waiting&) { return false; });
  }
}

}  // namespace jackdaw::broker
