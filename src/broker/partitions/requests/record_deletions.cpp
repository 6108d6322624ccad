#include "record_deletions.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

using protocol::error_code;

namespace {

events::event records_deleted_event(const partition& p, offset start, const events::origin& from) {
  return events::event(events::event_type::records_deleted)
      .with("topic", p.name().topic)
      .with("partition", p.name().partition.value())
      .with("old_start_offset", p.log().log_start_offset().value())
      .with("new_start_offset", start.value())
      .with(from);
}

// Clients retry all of these.
partition_problem problem_of_start_commit(const error& why) {
  if (why.code == errc::closed) return {error_code::not_leader_or_follower, why.detail};
  return {why.code == errc::busy ? error_code::kafka_storage_error : error_code::request_timed_out, why.detail};
}

}  // namespace

offset record_deletions::low_watermark(const partition& p) {
  return p.as_leading()->core.low_watermark(p.log().log_start_offset());
}

void record_deletions::begin(partition& p, offset before, duration at_most, deletion_function done,
                             const events::origin& from) {
  JD_ASSERT(p.as_leading() != nullptr, p.name().topic, p.name().partition.value());
  if (p.is_mirror()) {
    return done(partition_problem{error_code::policy_violation,
                                  "the topic is a read-only mirror; delete the records in the source cluster"});
  }
  if (!p.log().config().cleanup_delete) {
    return done(partition_problem{error_code::policy_violation, "cleanup.policy of the topic does not contain delete"});
  }
  const offset start = before.value() == -1 ? p.high_watermark() : before;
  if (start > p.high_watermark() || start.value() < 0)
    return done(partition_problem{error_code::offset_out_of_range, "the offset is above the high watermark"});
  const auto deadline = shard_.now.steady + std::max(at_most, duration::zero());
  if (sources_.remote != nullptr && sources_.remote->awaits_upload(p, start))
    return tasks_.spawn(begin_after_upload(p.key(), start, deadline, std::move(done), from));
  commit_state commit;
  if (shard_.image->is_tiered(p.topic_id())) {
    if (sources_.remote == nullptr || !shard_.server().remote_store)
      return done(partition_problem{error_code::kafka_storage_error, "this broker has no remote store"});
    if (start > offset{0}) commit = begin_commit(p, start, from);
  } else if (start > p.log().log_start_offset()) {
    const auto deleted = records_deleted_event(p, start, from);
    if (auto moved = p.set_log_start(start, start_reason::deletion); !moved)
      return done(partition_problem{error_code::kafka_storage_error, moved.error().detail});
    // Reported before the followers confirm, because the records are deleted even if the request times out.
    shard_.report_event(deleted);
  }
  if (const auto reached = low_watermark(p); !commit && reached >= start) return done(reached);
  tasks_.spawn(then_call(wait_for_replicas(p.key(), start, deadline, std::move(commit)), std::move(done)));
  progress_.cursors().wake(p);  // replicas learn of the new start at once, not when their fetch ends
}

basic_result<partition*, partition_problem> record_deletions::find_led(const partition_key& key) const {
  if (is_closed_) return partition_problem{error_code::not_leader_or_follower, "the broker is shutting down"};
  auto* p = table_.find(key);
  if (p == nullptr || p->as_leading() == nullptr)
    return partition_problem{error_code::not_leader_or_follower, "another broker leads this partition now"};
  return p;
}

task<> record_deletions::begin_after_upload(partition_key key, offset start, time_point deadline,
                                            deletion_function done, events::origin from) {
  constexpr duration poll_interval = std::chrono::milliseconds(20);
  while (shard_.now.steady < deadline) {
    co_await waiting_[key].wait_until(shard_, shard_.now.steady + poll_interval);
    const auto p = find_led(key);
    if (!p) co_return done(p.error());
    if (!sources_.remote->awaits_upload(**p, start))
      co_return begin(**p, start, deadline - shard_.now.steady, std::move(done), from);
  }
  done(partition_problem{
      error_code::request_timed_out,
      "no records were deleted, because the undo period requires their upload first. Check the object "
      "store and any open transaction, and retry, or set jackdaw.remote.backup=none on the topic"});
}

// The commit continues after the request has timed out.
record_deletions::commit_state record_deletions::begin_commit(const partition& p, offset start,
                                                              const events::origin& from) {
  auto commit = std::make_shared<std::optional<result<void>>>();
  auto finish = [this, commit, key = p.key(), deletes = start > p.log().log_start_offset(),
                 deleted = records_deleted_event(p, start, from)](const result<void>& outcome) {
    commit->emplace(outcome);
    if (outcome && deletes) shard_.report_event(deleted);
    wake(key);
  };
  commits_.spawn(then_call(sources_.remote->commit_log_start(p.key(), start), std::move(finish)));
  return commit;
}

task<deletion_outcome> record_deletions::wait_for_replicas(partition_key key, offset start, time_point deadline,
                                                           commit_state commit) {
  while (true) {
    const auto p = find_led(key);
    if (!p) co_return p.error();
    if (!commit || commit->has_value()) {
      if (commit && !commit->value()) co_return problem_of_start_commit(commit->value().error());
      if (const auto reached = low_watermark(**p); reached >= start) co_return reached;
    }
    const bool has_news = co_await waiting_[key].wait_until(shard_, deadline);
    if (!has_news)
      co_return partition_problem{error_code::request_timed_out,
                                  "timed out waiting for the in-sync replicas to delete the records (timeoutMs)"};
  }
}

void record_deletions::heard(partition& p, broker_id replica, offset start) {
  p.as_leading()->core.log_starts_at(replica, start);
  wake(p.key());
}

void record_deletions::wake(const partition_key& key) {
  if (const auto found = waiting_.extract(key)) found.mapped().wake_all();
}

void record_deletions::look_at_all() {
  for (auto& [key, deletions] : std::exchange(waiting_, {})) deletions.wake_all();
}

void record_deletions::close() {
  is_closed_ = true;
  commits_.cancel();
  look_at_all();
}

}  // namespace jackdaw::broker
