// How transactions end: by their producers, by time, by a producer that takes over the id.
#include <algorithm>
#include <utility>

#include "claimed_producer.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/transactions/transaction_requests.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::coordinator {

using metadata::transaction_state;
using protocol::error_code;

namespace {

// Kafka stores this timeout for two-phase commit, and never aborts such a transaction.
constexpr std::int32_t unlimited_timeout_ms = INT32_MAX;

bool was_committed(transaction_state s) noexcept {
  return s == transaction_state::prepare_commit || s == transaction_state::complete_commit;
}

bool is_complete(transaction_state s) noexcept {
  return s == transaction_state::complete_commit || s == transaction_state::complete_abort;
}

// Partitions take the marker of a transaction that has an epoch of its own only with a later epoch than its records
// have. A producer that adds partitions by writing to them may all the same end by the older protocol, which leaves the
// epoch as it is; of such ends earlier versions stored the wrong one.
std::int16_t marker_version(const stored_transaction& t) { return has_raised_epoch(t) ? t.version : std::int16_t{0}; }

// A failback discards or aborts the records of the transactions that are open in its topics.
bool has_lost_records_to_failback(const stored_transaction& t, const metadata::image& image) {
  return !image.mirrors().empty() && std::ranges::any_of(t.partitions, [&](const metadata::transaction_partition& p) {
    const auto* mirror = image.find_mirror(p.topic_id);
    return mirror != nullptr && !mirror->failback_forks().empty() &&
           (mirror->is_read_only() || mirror->predates_failback(t.started_at));
  });
}

// The answer to an end was lost: the producer gets it again. One whose transaction took too long at its last epoch has
// no next one yet, and gets another id.
void answer_new_epoch(group_runtime& runtime, const stored_transaction& t, producer_id new_id, waiter w,
                      coordinator_effects& out) {
  producer_answer response{error_code::none, t.producer_id, t.producer_epoch};
  if (has_epoch(t, t.producer_epoch)) return runtime.answer_when_stored(w, response, out);
  JD_ASSERT(new_id != producer_id{}, t.transactional_id);
  stored_transaction next = t;
  next.producer_id = response.id = new_id;
  next.producer_epoch = response.epoch = producer_epoch{0};
  runtime.propose({std::move(next)}, w, response, out);
}

}  // namespace

marker_order order_for(const stored_transaction& t) {
  JD_ASSERT(is_prepared(t.state) && !t.partitions.empty(), t.transactional_id);
  return {t.transactional_id,     t.producer_id, t.producer_epoch, marker_version(t),
          was_committed(t.state), t.partitions,  t.changed_at};
}

void complete(stored_transaction& t, timestamp_ms now) {
  t.state = was_committed(t.state) ? transaction_state::complete_commit : transaction_state::complete_abort;
  if (t.next_id != producer_id{}) {
    t.producer_id = std::exchange(t.next_id, producer_id{});
    t.producer_epoch = producer_epoch{0};
  }
  t.partitions.clear();
  t.changed_at = change_time(t.changed_at, now);
}

void transaction_requests::end(coordinator_effects& out) {
  for (auto& [id, e] : std::exchange(endings_, {}))
    out.answers.emplace_back(e.w, producer_answer{error_code::not_coordinator});
  prepared_.clear();
  completed_.clear();
  forgotten_.clear();
  timeouts_from_ = markers_from_ = std::nullopt;
  deadlines_.clear();
  timeouts_.clear();
}

// ---- deciding

// The producer's epoch rises where each transaction has an epoch of its own, and where the old producer is to write no
// more.
void transaction_requests::decide_end(const stored_transaction& t, const decision& how, now_t now,
                                      coordinator_effects& out) {
  stored_transaction next = t;
  next.state = how.commit ? transaction_state::prepare_commit : transaction_state::prepare_abort;
  next.changed_at = how.new_epoch ? now.wall : change_time(add_ms(t.changed_at, 1), now.wall);
  if (next.started_at.value < 0) next.started_at = now.wall;
  if (how.new_epoch) {
    JD_ASSERT(t.producer_epoch.value() < INT16_MAX, t.transactional_id);
    next.previous_id = how.may_come_again ? t.producer_id : producer_id{};
    next.previous_epoch = how.may_come_again ? t.producer_epoch : producer_epoch{};
    next.next_id = has_last_epoch(t.producer_epoch) ? how.new_id : producer_id{};
    ++next.producer_epoch;
  } else {
    next.version = 0;
  }
  std::vector<metadata::record> records;
  for (const auto& group : std::exchange(next.groups, {}))
    records.emplace_back(metadata::offsets_settled{group, t.producer_id, how.commit});
  const auto id = next.transactional_id;
  producer_answer response;
  if (how.new_epoch) {
    response.id = next.next_id != producer_id{} ? next.next_id : next.producer_id;
    response.epoch = next.next_id != producer_id{} ? producer_epoch{0} : next.producer_epoch;
  }
  std::erase_if(next.partitions, is_offsets_partition);
  const bool has_markers = !next.partitions.empty();
  if (!has_markers) complete(next, now.wall);
  records.emplace_back(std::move(next));
  if (!has_markers && how.w != no_waiter) return runtime_.propose(std::move(records), how.w, response, out);
  const auto batch = runtime_.propose(std::move(records), out);
  if (!has_markers) return;
  prepared_.emplace(batch, id);
  if (how.w == no_waiter) return;
  const auto answer_by = now.steady + answer_after;
  deadlines_.insert({answer_by, id});
  const bool is_only = endings_.emplace(id, ending{how.w, response, answer_by}).second;
  JD_ASSERT(is_only, id);
}

void transaction_requests::end(end_request r, waiter w, now_t now, coordinator_effects& out) {
  const auto refuse_it = [&](error_code why) { out.answers.emplace_back(w, producer_answer{why}); };
  if (is_fenced(r.claim.id)) return refuse_it(error_code::producer_fenced);
  if (is_fenced(r.new_id)) return refuse_it(error_code::coordinator_load_in_progress);
  const auto* t = find(r.claim.transactional_id);
  const bool has_ended = t != nullptr && is_complete(t->state);
  const bool is_as_requested = has_ended && was_committed(t->state) == r.commit;
  const bool rises = r.version >= epoch_per_transaction;
  if (rises && has_ended && claimant_of(*t, r.claim) == claimant::previous) {
    if (!is_as_requested) return refuse_it(error_code::invalid_txn_state);
    return answer_new_epoch(runtime_, *t, r.new_id, w, out);
  }
  const auto wrong = rises ? check_add(r.claim) : check(r.claim);
  if (wrong != error_code::none) return refuse_it(wrong);
  const bool is_ongoing = t->state == transaction_state::ongoing;
  if (is_ongoing && r.commit && has_lost_records_to_failback(*t, *runtime_.around().image)) {
    decide_end(*t, {.new_epoch = true, .may_come_again = true}, now, out);
    return refuse_it(error_code::producer_fenced);
  }
  if (is_ongoing) return decide_end(*t, {r.commit, rises, rises, r.new_id, w}, now, out);
  // Nothing was written. A producer that has an epoch for each transaction takes an abort for done, and goes on with
  // the next epoch all the same.
  if (rises && !r.commit) return decide_end(*t, {false, true, true, r.new_id, w}, now, out);
  if (rises || !is_as_requested) return refuse_it(error_code::invalid_txn_state);
  // The end of a transaction without markers may still be on its way to the log.
  runtime_.answer_when_stored(w, producer_answer{}, out);
}

void transaction_requests::finished(newest_groups::batch_id id, error_code outcome, now_t now,
                                    coordinator_effects& out) {
  if (const auto completed = completed_.extract(id)) {
    if (outcome == error_code::none) return;
    forgotten_.insert(completed.mapped());
    deadlines_.insert({now.steady + answer_after, completed.mapped()});
    return;
  }
  const auto at = prepared_.find(id);
  if (at == prepared_.end()) return;
  const auto transactional_id = std::move(at->second);
  prepared_.erase(at);
  if (outcome != error_code::none) return answer_ending(transactional_id, outcome, out);
  if (const auto waits = endings_.find(transactional_id); waits != endings_.end()) waits->second.is_stored = true;
  const auto order = [&] {
    const auto* t = runtime_.committed().transactions().find(transactional_id);
    JD_ASSERT(t != nullptr && is_prepared(t->state), transactional_id);
    out.markers.push_back(order_for(*t));
  };
  if (!runtime_.contain(order, transactional_id))
    answer_ending(transactional_id, error_code::unknown_server_error, out);
}

void transaction_requests::markers_written(const std::string& transactional_id, producer_epoch epoch, now_t now,
                                           coordinator_effects& out) {
  const auto* t = find(transactional_id);
  if (t == nullptr || !is_prepared(t->state) || t->producer_epoch != epoch) return;
  stored_transaction next = *t;
  complete(next, now.wall);
  completed_.emplace(runtime_.propose({std::move(next)}, out), transactional_id);
  // The producer's next request is decided on this record, and stored behind it.
  answer_ending(transactional_id, error_code::none, out);
}

void transaction_requests::answer_ending(const std::string& transactional_id, error_code error,
                                         coordinator_effects& out) {
  const auto at = endings_.find(transactional_id);
  if (at == endings_.end()) return;
  const auto response = error == error_code::none ? at->second.then : producer_answer{error};
  out.answers.emplace_back(at->second.w, response);
  endings_.erase(at);
}

// ---- time

// The start time is from another node's clock, so the timeout restarts at the takeover. Repeated failovers must not
// extend it forever: it also expires once the transaction is older than any clock skew can explain.
void transaction_requests::schedule_inherited(const stored_transaction& t, now_t now) {
  auto due = started_at_ + duration_of_ms(t.timeout_ms);
  if (is_clock_known_) {
    const auto limit = add_ms(t.started_at, t.timeout_ms + clock_skew_max_ms);
    const auto left_ms = std::clamp<std::int64_t>(limit.value - now.wall.value, 0, t.timeout_ms);
    due = std::min(due, now.steady + duration_of_ms(left_ms));
  }
  schedule_check(t.transactional_id, due);
  timeouts_.at(t.transactional_id).is_inherited = true;
}

void transaction_requests::schedule_check(const std::string& transactional_id, time_point due) {
  const auto [at, is_new] = timeouts_.try_emplace(transactional_id, timeout{due, due});
  at->second.due = due;
  at->second.is_inherited = false;
  if (!is_new && at->second.check_at <= due) return;
  at->second.check_at = due;
  deadlines_.insert({due, transactional_id});
}

// The producer needn't wait longer for the markers: once the decision is stored, it stands.
void transaction_requests::answer_late(const std::string& id, now_t now, coordinator_effects& out) {
  auto& e = endings_.at(id);
  if (e.is_stored) return answer_ending(id, error_code::none, out);
  e.answer_by = now.steady + answer_after;
  deadlines_.insert({e.answer_by, id});
}

// The record that says that the markers are written was lost: they are written again, unless the next transaction was
// stored.
void transaction_requests::complete_again(const std::string& id, now_t now, coordinator_effects& out) {
  const auto* stored = runtime_.committed().transactions().find(id);
  const auto* newest = find(id);
  const bool is_open = stored != nullptr && is_prepared(stored->state);
  if (is_open && newest != nullptr && *newest != *stored) {
    deadlines_.insert({now.steady + answer_after, id});  // the next transaction's record is still on its way
    return;
  }
  forgotten_.erase(id);
  if (is_open) out.markers.push_back(order_for(*stored));
}

void transaction_requests::on_time(now_t now, coordinator_effects& out) {
  if (timeouts_from_) restore_timeouts(now);
  if (markers_from_) restore_markers(now, out);
  for (auto left = deadlines_per_turn; left > 0 && !deadlines_.empty() && deadlines_.begin()->first <= now.steady;
       --left) {
    const auto id = deadlines_.begin()->second;
    deadlines_.erase(deadlines_.begin());
    runtime_.contain(
        [&] {
          if (const auto waits = endings_.find(id); waits != endings_.end() && waits->second.answer_by <= now.steady)
            answer_late(id, now, out);
          if (forgotten_.contains(id)) complete_again(id, now, out);
          const auto known = timeouts_.find(id);
          if (known != timeouts_.end() && known->second.check_at <= now.steady) check_timeout(known, now, out);
        },
        id);
  }
}

void transaction_requests::check_timeout(timeout_map::iterator known, now_t now, coordinator_effects& out) {
  const auto [id, at] = *known;
  timeouts_.erase(known);
  const bool is_due = at.due <= now.steady;
  const auto* t = find(id);
  const bool is_ongoing = t != nullptr && t->state == transaction_state::ongoing;
  if (is_ongoing && t->timeout_ms == unlimited_timeout_ms && !is_fenced(t->producer_id)) return;
  // A producer that was only slow may go on with the next epoch, if it asks for it.
  if (is_due && is_ongoing) decide_end(*t, {.new_epoch = true, .may_come_again = true}, now, out);
  // The record that ends the transaction may get lost on its way to the log: then the transaction is ongoing again.
  const auto* stored = runtime_.committed().transactions().find(id);
  const auto* newest = find(id);
  const bool is_stored = stored == newest || (stored != nullptr && newest != nullptr && *stored == *newest);
  if (is_stored && (stored == nullptr || stored->state != transaction_state::ongoing)) return;
  schedule_check(id, is_due ? now.steady + answer_after : at.due);
}

}  // namespace jackdaw::coordinator
