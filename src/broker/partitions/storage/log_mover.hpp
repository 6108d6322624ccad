// Moves of partitions between the data directories of one shard's broker, while they are written and read (KIP-113).
//
//   copying --caught up--> switching: appends wait, a worker copies the rest, syncs, renames --> the copy is the log
//
// The copy is made by workers, a piece at a time. A move that a restart interrupts begins anew.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "context/partition_key.hpp"
#include "context/shard_context.hpp"
#include "jackdaw/base/shared_budget.hpp"
#include "log_copy.hpp"
#include "partitions/partition_events.hpp"
#include "partitions/partition_table.hpp"
#include "partitions/topic_configs.hpp"

namespace jackdaw::broker {

class log_mover {
 public:
  log_mover(shard_context& shard, partition_events& events, topic_configs& configs);

  // Moves the partition's log to a data directory. If the log is there already, a running move ends. `resumed` is the
  // path of a copy that an earlier run left.
  void move(partition& p, std::size_t directory, std::string resumed = {});
  // How far the copy of a partition is; nothing if it doesn't move.
  struct progress {
    std::size_t directory = 0;
    std::uint64_t size_bytes = 0;
    std::int64_t lag = 0;  // offsets that the copy lacks
  };
  std::optional<progress> find(const partition& p) const;
  // Ends the partition's move, if it has one. The move keeps its lease until its copy is put away.
  void cancel(const partition_key& key);
  // Ends it until resume(), because its lease would block the repair, or retention while no copy is available.
  void suspend(partition& p, const std::string& why);
  void resume(partition& p);

  // The cluster's state says something new of a partition, perhaps that its log may be in any directory.
  void state_changed(const partition& p);

  // The shard closes: no new move begins; copies stay for the next start.
  void close();

 private:
  struct log_move {
    partition_key key;
    log::topic_partition name;
    log_lease source;  // holds until the move is cancelled, or switches over
    std::size_t to = 0;
    std::unique_ptr<log_copy> copy;
    offset next;
    std::uint64_t size_bytes = 0;
    budget_lease slot{};  // empty while the move is queued
    std::optional<log_lease> switching{};
    bool is_cancelled = false;
    wait_list news{};  // ends the pause between two pieces
  };
  using move_ptr = std::shared_ptr<log_move>;

  void start_next();
  task<> run(move_ptr m);
  task<duration> copy_piece(log_move* m);
  duration after_piece(log_move& m, const result<void>& outcome);
  static bool is_stale(const log_move& m);
  bool is_announced(partition& p);
  void begin_anew(log_move& m);
  task<bool> undo(log_move* m);
  void switch_over(log_move& m);
  task<> put_away(partition* p, std::size_t old_directory, awaited_leases old_leases);

  shard_context& shard_;
  partition_events& events_;
  topic_configs& configs_;
  std::map<partition_key, move_ptr> moves_;  // without cancelled ones
  std::deque<move_ptr> waiting_;             // for their turn; they have no task yet
  budget_waiter slots_;
  bool is_closed_ = false;
  wait_list closing_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
