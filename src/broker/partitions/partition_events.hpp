// What the partitions of a shard tell other shards and the controller unasked. The shard implements it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/replica/slow_followers.hpp"
#include "partitions/requests/partition_jobs.hpp"

namespace jackdaw::broker {

class replica_fetchers;

// Values for the checkpoints of a data directory. A value that is missing here stays as it is there.
struct checkpoint_row {
  std::size_t directory = 0;  // index into the storage's data directories
  log::topic_partition name;
  uuid topic;
  std::optional<offset> recovery_point;
  std::optional<offset> log_start;
  std::optional<offset> high_watermark;
  std::optional<offset> cleaned_to = std::nullopt;
  bool is_urgent = false;  // the recovery point must not wait for the periodic write
};

// Whether a broker takes part in copying a partition as its leader or as a follower.
// `balancing` is a follower that automatic balancing is adding. It has its own quota.
enum class replication_side : std::uint8_t { leader, follower, balancing };

// Called on the shard's thread.
class partition_events {
 public:
  // To the reader's home shard. May move from `news`.
  virtual void cursors_found(fetch_key reader, cursor_news& news) = 0;
  // Between the owners of followed partitions and the hosts of their fetchers.
  virtual void post_to_fetchers(shard_id to, unique_function<void(replica_fetchers&)> message) = 0;
  // To shard 0, which keeps the checkpoints; rows of one partition keep their order, removals included.
  virtual void checkpoints_moved(std::vector<checkpoint_row> rows) = 0;
  // Waits until the log start offsets of those rows are on disk, their write has failed, or a few seconds have passed.
  virtual task<> wait_for_log_starts() = 0;
  virtual void checkpoints_forgotten(std::size_t directory, const log::topic_partition& name, const uuid& topic) = 0;
  // To all shards, this one included: no log of these deleted topics is left here.
  virtual void topics_left(std::vector<uuid> topics) = 0;
  // To shard 0, which reports the progress of checking logs that were not closed cleanly: how many this shard has (each
  // shard says so once), and that one log is checked.
  virtual void recovery_begins(std::size_t logs) = 0;
  virtual void log_recovered(std::uint64_t bytes_checked) = 0;
  // To the active controller: in which data directory this replica is, or one of the ids in
  // metadata/replica_directories.hpp that say why it can't be used. The cluster's state answers.
  virtual void replica_in(const partition_key& key, const uuid& where) = 0;
  // To the active controller: one replica of the topic has become incomplete, or is no longer.
  virtual void completeness_changed(const uuid& topic, bool is_incomplete) = 0;
  // To shard 0, which returns the slow followers to partition_roles.
  virtual void acks_summarized(std::vector<replica::ack_summary> summaries) = 0;
  // To shard 0: an operation failed in this data directory, and not for want of room.
  virtual void disk_erred(std::size_t directory) = 0;
  // While stopping: a log could not be closed, or is left unchecked. The next start must not trust the files.
  virtual void closed_uncleanly() = 0;

 protected:
  ~partition_events() = default;
};

}  // namespace jackdaw::broker
