// DeleteRecords: a log's start moves up at once, and the request is answered when the logs of all replicas in sync
// start there, too. Otherwise the next leader could bring back deleted records. A tiered log's start is committed to
// the metadata log instead, and every replica follows that. With an undo period, the records are uploaded first.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "context/shard_context.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "partitions/partition_table.hpp"
#include "partitions/read_sources.hpp"
#include "partitions/replication/partition_progress.hpp"

namespace jackdaw::broker {

// The offset at which the logs of all replicas in sync start at least (Kafka's low watermark), or why the deletion
// failed.
using deletion_outcome = basic_result<offset, partition_problem>;
using deletion_function = unique_function<void(deletion_outcome)>;

class record_deletions {
 public:
  record_deletions(shard_context& shard, partition_table& table, partition_progress& progress,
                   const read_sources& sources)
      : shard_(shard), table_(table), progress_(progress), sources_(sources) {}

  // Deletes the records before `before` of a partition that this broker leads; -1 is the high watermark.
  void begin(partition& p, offset before, duration at_most, deletion_function done, const events::origin& from);
  // A replica's log starts at `start`.
  void heard(partition& p, broker_id replica, offset start);
  // The leaders or the replicas in sync may have changed.
  void look_at_all();
  // Refuses the deletions that still wait.
  void close();

 private:
  // Empty while the commit is in flight.
  using commit_state = std::shared_ptr<std::optional<result<void>>>;

  static offset low_watermark(const partition& p);
  basic_result<partition*, partition_problem> find_led(const partition_key& key) const;
  task<> begin_after_upload(partition_key key, offset start, time_point deadline, deletion_function done,
                            events::origin from);
  commit_state begin_commit(const partition& p, offset start, const events::origin& from);
  // `commit` is null if there is nothing to commit.
  task<deletion_outcome> wait_for_replicas(partition_key key, offset start, time_point deadline, commit_state commit);
  void wake(const partition_key& key);

  shard_context& shard_;
  partition_table& table_;
  partition_progress& progress_;
  const read_sources& sources_;
  std::map<partition_key, wait_list> waiting_;
  bool is_closed_ = false;
  task_scope commits_{shard_.tasks};
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
