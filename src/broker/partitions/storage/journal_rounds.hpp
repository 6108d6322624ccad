// Makes appended records durable: through the journal if they are few, and otherwise by a flush. A checkpoint flushes
// the logs with the oldest entries, so that the journal can reuse its files (docs/development/durability.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <vector>

#include "context/shard_context.hpp"
#include "context/timer.hpp"
#include "flush_rounds.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

struct journal_submission;

class journal_rounds {
 public:
  // `ended` is called after completed writes.
  journal_rounds(shard_context& shard, partition_table& table, flush_rounds& flushes, unique_function<void()> ended);

  // Does nothing if all records of the partition are stored.
  void want(partition& p);
  // Submits the wanted records, or asks for their flush.
  void begin();
  void close() { is_closed_ = true; }

 private:
  struct directory_state {
    std::vector<partition_key> wanted;
    std::deque<std::shared_ptr<journal_submission>> submitted;
    std::multimap<std::uint64_t, partition_key> pinning;  // by the pin that each log had when it was listed
    bool is_subscribed = false;
    bool is_failing = false;
  };

  void submit(std::size_t directory);
  void add(partition& p, const log::journal::status& status, journal_submission& to);
  void flush_instead(partition& p);
  void list_for_checkpoint(partition& p);
  void grow(std::size_t directory);
  void on_woken();
  void complete(std::size_t directory, const journal_submission& done);
  void report(std::size_t directory, const result<void>& outcome);
  bool checkpoint_one(std::size_t directory);
  void checkpoint();

  shard_context& shard_;
  partition_table& table_;
  flush_rounds& flushes_;
  unique_function<void()> ended_;
  std::vector<directory_state> directories_;
  std::shared_ptr<unique_function<void()>> wake_;
  bool is_closed_ = false;
  task_scope tasks_{shard_.tasks};
  timer next_checkpoint_{shard_.timers, tasks_};
};

}  // namespace jackdaw::broker
