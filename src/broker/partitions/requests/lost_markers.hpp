// Completes the open transactions whose markers were lost with the end of a log.
//
// The coordinator does not repeat a marker that was acknowledged. Without it, the transaction would block
// read_committed consumers forever, or take the outcome of its producer's next one. A leader cannot always know of the
// loss: its directory may be a restored copy, or it may have replicated a truncated log. So every new leader compares
// its open transactions with the coordinator's, and holds their producers' batches and markers meanwhile.
//
// One shard's thread only.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "context/shard_context.hpp"
#include "context/waits.hpp"
#include "fenced_transactions.hpp"
#include "partition_jobs.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

enum class missing_marker : std::uint8_t { none, commit, abort, abort_everywhere };

// `listed` is the producer's transaction in this partition that the coordinator has not completed, or null. Any other
// is aborted even if it was committed, because its later records may be lost too.
inline missing_marker decide_missing_marker(producer_epoch of_records, const committable_transaction* listed,
                                            bool has_lost_records) {
  if (listed == nullptr || listed->is_aborting) return missing_marker::abort;
  const int distance = listed->epoch.value() - of_records.value();
  if (distance != 0 && !(distance == 1 && listed->raises_epoch)) return missing_marker::abort;
  // The coordinator may have an acknowledgement for the lost marker, and only wait for other partitions.
  if (listed->is_committing) return missing_marker::commit;
  // A commit could expose a part of it, or with protocol 1 an earlier one that was aborted. A kill fences no producer.
  return has_lost_records ? missing_marker::abort_everywhere : missing_marker::none;
}

class lost_markers {
 public:
  struct append_functions {
    unique_function<void(append_job_ptr)> append;
    unique_function<void(append_job_ptr)> resume;  // a piece from wait()
  };

  lost_markers(shard_context& shard, partition_table& table, fenced_transactions& fenced, append_functions appends)
      : shard_(shard), table_(table), fenced_(fenced), appends_(std::move(appends)) {}

  // This broker has become the partition's leader.
  void check(partition& p);
  // Whether the item must not be appended. It waits during the first attempt, and is rejected after that.
  bool holds(const append_item& item, const append_job& job) const {
    return !suspects_.empty() && find_holder(item, job) != nullptr;
  }
  bool must_wait(const append_item& item, const append_job& job) const {
    return holds(item, job) && !find_holder(item, job)->has_failed;
  }
  // `piece` has one item, for which must_wait() is true.
  void wait(append_job_ptr piece);
  // Waiting pieces are rejected when the running attempt ends.
  void close() noexcept { is_closed_ = true; }

 private:
  struct suspect_log {
    leader_epoch epoch;
    offset end;  // when the leader took its role
    std::set<producer_id> producers;
    std::vector<append_job_ptr> waiting;
    time_point grace_until{};  // for the coordinator to repeat the marker of a prepared transaction
    bool is_new = false;       // no lookup has ended since
    std::size_t markers_in_flight = 0;
    bool lacks_marker = false;  // one of those in flight was not written
    bool has_failed = false;    // an earlier attempt
  };

  const suspect_log* find_holder(const append_item& item, const append_job& job) const;
  partition* leader_of(const partition_key& key) const;
  std::vector<log::producer_description> open_transactions(const partition& p, suspect_log& suspect) const;
  task<> check_suspects();
  std::vector<std::pair<partition_key, leader_epoch>> due_suspects();
  static bool has_waiting_marker(const suspect_log& suspect, producer_id producer);
  void write_markers(partition& p, const fenced_transactions::transaction_set& known);
  void on_marker_appended(const partition_key& key, bool is_written);
  void end_attempt(const partition_key& key, bool is_complete);

  shard_context& shard_;
  partition_table& table_;
  fenced_transactions& fenced_;
  append_functions appends_;
  std::map<partition_key, suspect_log> suspects_;
  wait_list changed_;
  bool is_running_ = false;
  bool is_closed_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
