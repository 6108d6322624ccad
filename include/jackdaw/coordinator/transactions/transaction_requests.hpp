// Transactional producers (KIP-98, KIP-360, KIP-890): which producer has a transactional id, the partitions that a
// transaction has written to, and how it ends.
//
//   empty --add--> ongoing --end, or time--> prepare_commit | prepare_abort --markers written--> complete_* --add-->
//   ongoing
//                     '--end of one that wrote to no partition, only offsets--------------------------'
//
// The same records that decide the end commit the transaction's group offsets, too. The producer that ended it is
// answered when the markers are written, so that the next transaction may begin at once; or after `answer_after`, since
// the decision stands.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/coordinator/runtime/group_runtime.hpp"
#include "jackdaw/coordinator/runtime/sweep.hpp"
#include "jackdaw/coordinator/transactions/transaction_messages.hpp"

namespace jackdaw::coordinator {

// The markers of a prepared transaction that has partitions.
marker_order order_for(const stored_transaction& t);

// Lives no longer than its runtime, and gets the same events.
class transaction_requests {
 public:
  static constexpr duration answer_after = std::chrono::seconds(1);
  // Between the clocks of two coordinators. Each is within a minute of the cluster time (cluster_clock.hpp).
  static constexpr std::int64_t clock_skew_max_ms = 120'000;

  // Goes on with the transactions that were ongoing when the coordinator before this one ended. resume() yields the
  // markers of transactions whose end was decided. With many transactional IDs, on_time() continues both the
  // constructor's work and resume() in steps.
  transaction_requests(group_runtime& runtime, now_t now);
  // A majority of the nodes agrees on the wall time in `now`.
  void go_by_clock(now_t now);
  void resume(now_t now, coordinator_effects& out);
  // After a quorum recovery, the stored epochs and transactions of lower producer IDs may be outdated. Rejects their
  // requests and aborts their ongoing transactions. A transactional ID gets a new producer ID at its next init().
  void fence_producers(producer_id below);
  // Called when the runtime ends, too.
  void end(coordinator_effects& out);

  void init(init_producer_request request, waiter w, now_t now, coordinator_effects& out);
  // A row for each partition.
  void add(const producer_claim& claim, std::int16_t version,
           const std::vector<metadata::transaction_partition>& partitions, waiter w, now_t now,
           coordinator_effects& out);
  void add_group(const producer_claim& claim, const std::string& group, waiter w, now_t now, coordinator_effects& out);
  // A row for each offset.
  void commit_offsets(pending_offsets_request request, waiter w, now_t now, coordinator_effects& out);
  void end(end_request request, waiter w, now_t now, coordinator_effects& out);
  void markers_written(const std::string& transactional_id, producer_epoch epoch, now_t now, coordinator_effects& out);

  // Whether the committed transaction has this partition (KIP-890's verification).
  protocol::error_code verify(const producer_claim& claim, const metadata::transaction_partition& partition) const;

  // ---- time and the log
  void on_time(now_t now, coordinator_effects& out);
  time_point next_deadline() const noexcept {
    if (timeouts_from_ || markers_from_) return started_at_;
    return deadlines_.empty() ? time_point::max() : deadlines_.begin()->first;
  }
  // Called after the runtime's finished().
  void finished(newest_groups::batch_id id, protocol::error_code outcome, now_t now, coordinator_effects& out);
  // One step of the sweep that removes transactional IDs that have long been unused.
  sweep_progress expire(const sweep_position& from, waiter w, now_t now, coordinator_effects& out);

 private:
  // A producer that waits for the markers of a transaction whose end is decided.
  struct ending {
    waiter w = no_waiter;
    producer_answer then;
    time_point answer_by{};
    bool is_stored = false;  // the decision
  };

  // When an ongoing transaction is aborted. Each id has one deadline, which may be that of an earlier transaction:
  // thousands of transactions may begin and end within one timeout.
  struct timeout {
    time_point due;
    time_point check_at;
    bool is_inherited = false;  // from an earlier coordinator
  };
  using timeout_map = std::map<std::string, timeout>;

  const stored_transaction* find(const std::string& transactional_id) const noexcept {
    return runtime_.newest().transactions().find(transactional_id);
  }
  bool is_fenced(producer_id id) const noexcept { return id >= producer_id{0} && id < first_unfenced_; }
  protocol::error_code check(const producer_claim& claim) const;
  protocol::error_code check_add(const producer_claim& claim) const;
  protocol::error_code check_offsets(const pending_offsets_request& r, now_t now);
  std::vector<metadata::record> begin_or_extend(const producer_claim& claim, std::int16_t version, now_t now,
                                                const std::vector<metadata::transaction_partition>& partitions,
                                                const std::vector<std::string>& groups);
  void propose(std::vector<metadata::record> records, waiter w, rows_answer response, coordinator_effects& out);
  // How a transaction ends.
  struct decision {
    bool commit = false;
    bool new_epoch = false;
    bool may_come_again = false;  // the producer may repeat its request with its old epoch
    jackdaw::producer_id new_id{};
    waiter w = no_waiter;
  };
  void decide_end(const stored_transaction& t, const decision& how, now_t now, coordinator_effects& out);
  void restore_timeouts(now_t now);
  void restore_markers(now_t now, coordinator_effects& out);
  void schedule_inherited(const stored_transaction& t, now_t now);
  void complete_again(const std::string& transactional_id, now_t now, coordinator_effects& out);
  void schedule_check(const std::string& transactional_id, time_point due);
  void check_timeout(timeout_map::iterator known, now_t now, coordinator_effects& out);
  void answer_late(const std::string& transactional_id, now_t now, coordinator_effects& out);
  void answer_ending(const std::string& transactional_id, protocol::error_code error, coordinator_effects& out);

  group_runtime& runtime_;
  time_point started_at_;
  bool is_clock_known_ = false;
  // The transactions of the previous coordinator that have yet to be visited.
  sweep_progress timeouts_from_ = sweep_position{};
  sweep_progress markers_from_;
  producer_id first_unfenced_{0};
  // Batches on their way to the log, with their transactional ids: decisions to end a transaction, and records that its
  // markers are written.
  std::map<newest_groups::batch_id, std::string> prepared_;
  std::map<newest_groups::batch_id, std::string> completed_;
  std::set<std::string> forgotten_;  // ids for which the record that the markers are written was lost
  std::map<std::string, ending> endings_;
  timeout_map timeouts_;
  std::set<std::pair<time_point, std::string>> deadlines_;  // may have outdated ones, which are skipped when they come
};

}  // namespace jackdaw::coordinator
