// The sources of records that are not simply in a local log. Features implement these interfaces.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "context/partition_key.hpp"
#include "context/task.hpp"
#include "jackdaw/log/read.hpp"
#include "log_truncation.hpp"
#include "partitions/requests/partition_jobs.hpp"

namespace jackdaw::broker {

class partition;

// Kafka's internal topics, whose records are written on demand.
class internal_source {
 public:
  virtual task<> wait_until_readable(partition_key key) = 0;

 protected:
  ~internal_source() = default;
};

struct remote_query {
  offset from;
  offset upper_bound;
  offset local_start;
  std::uint32_t max_bytes = 0;
  bool min_one_batch = false;
  std::uint32_t earlier_misses = 0;  // in the same job
};

struct remote_records {
  remote_status status = remote_status::none;
  bool continues_locally = false;  // there are no records between `from` and the local log
  log::read_slice slice{};
  std::vector<log::aborted_transaction> aborted{};
};

struct timestamp_query {
  partition_key key;
  std::optional<timestamp_ms> target;  // empty: the maximum timestamp
  offset upper_bound;
  time_point deadline;  // for tiered storage
};
using timestamp_match = std::optional<log::timestamp_and_offset>;

struct backed_up_records {
  std::vector<std::byte> records{};  // committed, but not verified
  offset end{INT64_MAX};             // at least theirs; without records, the backup has none before this offset
};

// Tiered storage: the offsets from the log start offset to the local log start offset.
class remote_source {
 public:
  // Never waits. After a miss, read_cursors::wake_remote() is called when another attempt is useful.
  virtual remote_records read(const partition& p, const remote_query& query, const read_terms& terms) = 0;
  // Returns the better of `local` and the remote match. errc::timed_out at the deadline.
  virtual task<result<timestamp_match>> search(timestamp_query query, timestamp_match local) = 0;
  // For a topic that is not tiered. Fails if it may have a backup that cannot be read.
  virtual task<result<backed_up_records>> read_backup(partition_key key, offset from) = 0;
  // How a follower in `epoch` restarts its log at a remote segment boundary, at or above `earliest`. Empty after a
  // failure, which is logged.
  virtual task<std::optional<log_truncation>> find_restart(partition_key key, leader_epoch epoch, offset earliest) = 0;
  // Commits the log start offset of a partition that this broker leads. errc::closed if the leader or the generation
  // has changed. Only with an object store.
  virtual task<result<void>> commit_log_start(partition_key key, offset start) = 0;
  // Whether the undo period needs records below `end` that the leader has not uploaded yet. Starts their upload.
  virtual bool awaits_upload(partition& p, offset end) = 0;

 protected:
  ~remote_source() = default;
};

struct read_sources {
  std::vector<uuid> internal_topics;
  internal_source* internal = nullptr;  // set if there are internal topics
  remote_source* remote = nullptr;
};

}  // namespace jackdaw::broker
