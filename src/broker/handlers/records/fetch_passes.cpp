// Sends a fetch's reads to the shards that own its partitions, and collects the results.
#include <algorithm>
#include <map>

#include "entry/forwarding.hpp"
#include "fetch_operation.hpp"
#include "fetch_plan.hpp"
#include "handlers/handlers.hpp"

namespace jackdaw::broker {
namespace {

// A replica outside the ISR can lack committed records. Without a leader epoch in the request, the consumer may not
// know that this broker is a follower.
void redirect_to_leader(const shard_state& shard, read_item& item, bool has_rack) {
  const auto* state = shard.image->find_partition(item.target.topic_id, item.target.partition);
  if (state == nullptr || item.target.current_leader_epoch.value() >= 0) return;
  if (state->isr.contains(shard.node_id())) return;
  if (!has_rack || !shard.config().replicas_serve_clients || state->leader.value() < 0) {
    item.error = protocol::error_code::not_leader_or_follower;
  } else {
    // After NOT_LEADER_OR_FOLLOWER, librdkafka would stay with its preferred read replica.
    item.error = protocol::error_code::none;
    item.preferred_replica = state->leader;
  }
}

void retry_late_read(shard_state& shard, fetch_session& session, const read_job& late) {
  session.had_late_read = true;
  for (const auto& item : late.items) session.set_due(item.slot);
  // The partition may be back in another slot, whose cursor this read has replaced.
  if (std::ranges::any_of(late.items, [&](const read_item& item) { return session.find(item.slot) == nullptr; }))
    session.set_all_due();
  if (auto* fetch = find_fetch(shard, session.fetch)) fetch->data_arrived(INT32_MAX);
}

// The fetch and its session may be gone when the read returns.
void take_back(shard_state& shard, std::uint64_t id, read_job_ptr filled, shard_id owner) {
  auto* session = shard.sessions.find_numbered(filled->watcher.fetch_id);
  if (filled->is_session || filled->watch_below_bytes > 0) {
    if (session != nullptr) session->owners.insert(owner);
    if (session == nullptr) post_close_cursors(shard, owner, filled->watcher);
  }
  if (auto* fetch = find_fetch(shard, id)) {
    fetch->on_read(std::move(filled), owner);
  } else if (session != nullptr) {
    retry_late_read(shard, *session, *filled);
  }
}

void post_read(shard_state& shard, shard_id owner, std::uint64_t id, read_job_ptr job, const quota_payer& payer) {
  if (owner == shard.id()) {
    job->done = [&shard, id, owner](read_job_ptr filled) { take_back(shard, id, std::move(filled), owner); };
    return shard.partitions.read(std::move(job));
  }
  shard.env.post(owner, [job = std::move(job), payer, id, owner](broker::shard& s) mutable {
    auto& there = s.state();
    const paid_time paid(there.quotas, std::move(payer));
    job->done = [id, owner, &there](read_job_ptr filled) {
      const auto home = filled->watcher.home;
      there.env.post(home, [id, owner, filled = std::move(filled)](broker::shard& back) mutable {
        take_back(back.state(), id, std::move(filled), owner);
      });
    };
    there.partitions.read(std::move(job));
  });
}

}  // namespace

void fetch_operation::next_pass() {
  auto& shard = r_->home();
  const std::int64_t max_bytes = std::min(request_.max_bytes, shard.config().fetch_max_bytes);
  const auto plan = plan_reads(items_, max_bytes, passes_);
  if (plan.empty() || is_superseded_) return end_reads();
  std::map<shard_id, read_job_ptr> jobs;
  for (const auto& planned : plan) {
    const auto& source = items_[planned.item];
    auto& job = jobs[shard.owner_of(source.target.topic_id, source.target.partition)];
    if (!job) {
      job = std::make_unique<read_job>();
      job->allows_oversized_batch = planned.is_first;
      job->items.reserve(plan.size() / shard.shard_count() + 1);
    }
    auto& item = job->items.emplace_back();
    item.target = source.target;
    item.target.max_bytes = planned.max_bytes;
    item.answer_at = planned.item;
    item.slot = source.slot;
    item.is_doubted = source.is_doubted;
    item.is_speculative = planned.is_speculative;
  }
  // A sole owner reads in response order and applies the limit itself.
  has_sole_owner_ = passes_++ == 0 && jobs.size() == 1;
  if (has_sole_owner_) {
    for (auto& item : jobs.begin()->second->items) item.is_speculative = false;
  }
  for (auto& [owner, job] : jobs) {
    static_cast<read_terms&>(*job) = terms_;
    job->max_bytes = max_bytes;
    job->watch_below_bytes = may_wait_ ? min_bytes_ : 0;
    job->speculative_bytes = speculative_share(max_bytes, jobs.size());
    reading_.push_back(owner);
  }
  const auto payer = r_->payer();
  const auto id = id_;
  for (auto& [owner, job] : jobs) post_read(shard, owner, id, std::move(job), payer);  // the last may destroy *this
}

void fetch_operation::on_read(read_job_ptr filled, shard_id owner) {
  const bool was_reading = std::erase(reading_, owner) == 1;
  JD_ASSERT(was_reading, owner.value(), id_);
  // No other pass could get more from the first partition, and the passes must end.
  if (filled->allows_oversized_batch) filled->items.front().is_deferred = false;
  for (auto& item : filled->items) {
    const std::size_t at = item.answer_at;
    JD_ASSERT(at < items_.size() && items_[at].target.partition == item.target.partition, at, items_.size());
    item.target.max_bytes = items_[at].target.max_bytes;
    if (item.error == protocol::error_code::offset_out_of_range && is_consumer()) adjust_out_of_range(item);
    // The owner had reserved space for this partition, which another pass can give to the later ones.
    if (item.skipped_to != no_offset && item.records.size == 0) has_sole_owner_ = false;
    note(item);
    items_[at] = std::move(item);
  }
  if (reading_.empty()) has_sole_owner_ ? end_reads() : next_pass();
}

// This broker may have been replaced, and the consumer may have continued at the new leader. OFFSET_OUT_OF_RANGE would
// make it reset its position, and so repeat or skip records.
void fetch_operation::adjust_out_of_range(read_item& item) const {
  const bool may_be_stale = was_metadata_stale_ || r_->home().forwarding->currency().may_be_stale();
  if (item.target.fetch_offset >= item.log_start_offset) {
    if (may_be_stale) item.error = protocol::error_code::not_leader_or_follower;
    redirect_to_leader(r_->home(), item, !request_.rack_id.empty());
  }
  item.log_start_offset = no_offset;  // as in Kafka
}

void fetch_operation::end_reads() {
  r_->home().timers.cancel(std::exchange(timer_, {}));
  for (const auto& item : items_) available_bytes_ += item.available_bytes;
  round_done();
}

// A stalled shard must not stop the replication of other shards' partitions. The first read of a session and a read
// that was late once have no deadline, or a slow disk would never deliver its records.
void fetch_operation::read_for_follower() {
  const bool has_deadline = incremental_ && !std::exchange(session_->had_late_read, false);
  const auto& fetches = r_->home().fetches;
  const auto id = id_;
  next_pass();
  // Local reads usually complete during the call. That may have destroyed *this, or begun a read with its own timer.
  if (!fetches.contains(id) || reading_.empty() || timer_ != timer_queue::handle{}) return;
  has_deadline ? arm_read_deadline() : watch_for_stalled_owners();
}

void fetch_operation::arm_read_deadline() {
  constexpr duration min_read_time = std::chrono::milliseconds(100);
  auto& shard = r_->home();
  timer_ = shard.timers.schedule(std::max(deadline_, shard.now.steady + min_read_time), [this] {
    timer_ = {};
    abandon_reads();
  });
}

// Followers accept a response that omits partitions, even the first one of a session.
void fetch_operation::watch_for_stalled_owners() {
  auto& shard = r_->home();
  timer_ = shard.timers.schedule(shard.now.steady + shard_monitor::stalled_after, [this] {
    timer_ = {};
    if (std::ranges::any_of(reading_, [this](shard_id owner) { return r_->home().is_stalled(owner); }))
      return abandon_reads();
    watch_for_stalled_owners();
  });
}

// The abandoned partitions are not due until their read returns, so later fetches don't wait for them.
void fetch_operation::abandon_reads() {
  const auto late = std::exchange(reading_, {});
  std::erase_if(items_, [&](const read_item& item) {
    const auto owner = r_->home().owner_of(item.target.topic_id, item.target.partition);
    return item.is_deferred && std::ranges::find(late, owner) != late.end();
  });
  may_wait_ = false;
  end_reads();
}

void post_close_cursors(shard_state& shard, shard_id owner, fetch_key reader) {
  if (owner == shard.id()) return shard.partitions.cursors().close(reader);
  shard.env.post(owner, [reader](broker::shard& s) { s.state().partitions.cursors().close(reader); });
}

}  // namespace jackdaw::broker
