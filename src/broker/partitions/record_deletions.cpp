#include "record_deletions.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

using protocol::error_code;

offset record_deletions::low_watermark(const hosted_partition& p) {
  return p.as_leading()->core.low_watermark(p.log->log_start_offset());
}

void record_deletions::begin(hosted_partition& p, offset before, duration at_most, deletion_function done,
                             const events::origin& from) {
  JD_ASSERT(p.as_leading() != nullptr, p.name.topic, p.name.partition.value());
  if (p.is_mirror()) {
    return done(partition_problem{error_code::policy_violation,
                                  "the topic is a read-only mirror; delete the records in the source cluster"});
  }
  if (!p.log->config().cleanup_delete) {
    return done(partition_problem{error_code::policy_violation, "cleanup.policy of the topic does not contain delete"});
  }
  const offset start = before.value() == -1 ? p.high_watermark() : before;
  if (start > p.high_watermark() || start.value() < 0)
    return done(partition_problem{error_code::offset_out_of_range, "the offset is above the high watermark"});
  if (const auto old_start = p.log->log_start_offset(); start > old_start) {
    if (auto moved = p.log->move_log_start(start); !moved)
      return done(partition_problem{error_code::kafka_storage_error, moved.error().detail});
    progress_.note_checkpoints(p);
    // Reported before the followers confirm, because the records are deleted even if the request times out.
    shard_.report_event(events::event(events::event_type::records_deleted)
                            .with("topic", p.name.topic)
                            .with("partition", p.name.partition.value())
                            .with("old_start_offset", old_start.value())
                            .with("new_start_offset", start.value())
                            .with(from));
  }
  if (const auto reached = low_watermark(p); reached >= start) return done(reached);
  const auto deadline = shard_.now.steady + std::max(at_most, duration::zero());
  tasks_.spawn(then_call(wait_for_replicas(p.key(), start, deadline), std::move(done)));
  progress_.wake_watchers(p);  // replicas learn of the new start at once, not when their fetch ends
}

task<deletion_outcome> record_deletions::wait_for_replicas(partition_key key, offset start, time_point deadline) {
  while (true) {
    const bool has_news = co_await waiting_[key].wait_until(shard_, deadline);
    if (!has_news)
      co_return partition_problem{error_code::request_timed_out,
                                  "timed out waiting for the in-sync replicas to delete the records (timeoutMs)"};
    if (is_closed_) co_return partition_problem{error_code::not_leader_or_follower, "the broker is shutting down"};
    const auto* p = table_.find(key);
    if (p == nullptr || p->as_leading() == nullptr)
      co_return partition_problem{error_code::not_leader_or_follower, "another broker leads this partition now"};
    if (const auto reached = low_watermark(*p); reached >= start) co_return reached;
  }
}

void record_deletions::heard(hosted_partition& p, broker_id replica, offset start) {
  p.as_leading()->core.log_starts_at(replica, start);
  if (const auto found = waiting_.extract(p.key())) found.mapped().wake_all();
}

void record_deletions::look_at_all() {
  for (auto& [key, deletions] : std::exchange(waiting_, {})) deletions.wake_all();
}

void record_deletions::close() {
  is_closed_ = true;
  look_at_all();
}

}  // namespace jackdaw::broker
