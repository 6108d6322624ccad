// Work on all transactional IDs, in steps: taking over from the previous coordinator, and expiry.
#include <utility>

#include "jackdaw/coordinator/transactions/transaction_requests.hpp"

namespace jackdaw::coordinator {

using metadata::transaction_state;

transaction_requests::transaction_requests(group_runtime& runtime, now_t now)
    : runtime_(runtime), started_at_(now.steady) {
  restore_timeouts(now);
}

void transaction_requests::restore_timeouts(now_t now) {
  const auto visit = [&](const stored_transaction& t, sweep_position&, sweep_budget&) {
    if (t.state != transaction_state::ongoing) return true;
    // The newest state may already be that of the transactional ID's next producer.
    if (const auto* newest = find(t.transactional_id); newest != nullptr && is_fenced(newest->producer_id))
      schedule_check(t.transactional_id, now.steady);
    if (!timeouts_.contains(t.transactional_id)) schedule_inherited(t, now);
    return true;
  };
  timeouts_from_ = sweep_step(runtime_.committed().transactions().all(), *timeouts_from_, visit);
}

void transaction_requests::fence_producers(producer_id below) {
  if (below <= first_unfenced_) return;
  first_unfenced_ = below;
  timeouts_from_.emplace();
}

void transaction_requests::go_by_clock(now_t now) {
  is_clock_known_ = true;
  for (const auto& [id, at] : timeouts_) {
    const auto* t = at.is_inherited ? find(id) : nullptr;
    if (t != nullptr && t->state == transaction_state::ongoing) schedule_inherited(*t, now);
  }
}

void transaction_requests::resume(now_t now, coordinator_effects& out) {
  markers_from_.emplace();
  restore_markers(now, out);
}

void transaction_requests::restore_markers(now_t now, coordinator_effects& out) {
  std::vector<metadata::record> ended;
  const auto visit = [&](const stored_transaction& t, sweep_position&, sweep_budget& budget) {
    if (!is_prepared(t.state)) return true;
    // This coordinator may have completed the transaction itself, and a marker now could end the next one.
    if (const auto* newest = find(t.transactional_id); newest == nullptr || *newest != t) return true;
    for (const auto& p : t.partitions) budget.add_item(p.topic.size());
    if (t.partitions.empty()) {
      stored_transaction next = t;
      complete(next, now.wall);
      ended.emplace_back(std::move(next));
    } else {
      out.markers.push_back(order_for(t));
    }
    return true;
  };
  markers_from_ = sweep_step(runtime_.committed().transactions().all(), *markers_from_, visit);
  if (!ended.empty()) runtime_.propose(std::move(ended), out);
}

sweep_progress transaction_requests::expire(const sweep_position& from, waiter w, now_t now, coordinator_effects& out) {
  const auto limit = subtract_ms(now.wall, runtime_.settings().transactions.id_expiration_ms);
  std::vector<metadata::record> records;
  const auto visit = [&](const stored_transaction& t, sweep_position&, sweep_budget&) {
    const bool is_in_use = t.state == transaction_state::ongoing || is_prepared(t.state);
    if (!is_in_use && t.changed_at < limit) records.emplace_back(metadata::transaction_removed{t.transactional_id});
    return true;
  };
  auto next = sweep_step(runtime_.newest().transactions().all(), from, visit);
  runtime_.propose(std::move(records), w, rows_answer{}, out);
  return next;
}

}  // namespace jackdaw::coordinator
