// Reads from the partitions of a shard: what is in memory at once, the rest by a worker.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "context/shard_context.hpp"
#include "partition_jobs.hpp"
#include "partitions/partition_table.hpp"
#include "partitions/read_sources.hpp"
#include "partitions/replication/partition_progress.hpp"
#include "partitions/replication/partition_roles.hpp"
#include "partitions/replication/replication_throttle.hpp"
#include "partitions/storage/partition_opener.hpp"
#include "record_deletions.hpp"

namespace jackdaw::broker {

class partition_reads {
 public:
  partition_reads(shard_context& shard, partition_table& table, partition_roles& roles, partition_progress& progress,
                  record_deletions& deletions, replication_throttle& throttle, partition_opener& opener,
                  const read_sources& sources)
      : shard_(shard),
        table_(table),
        roles_(roles),
        cursors_(progress.cursors()),
        deletions_(deletions),
        throttle_(throttle),
        opener_(opener),
        sources_(sources) {}

  // `job->done` gets the job back filled. If it has too few bytes, its watcher is told of records that come later.
  void read(read_job_ptr job);
  // The same, without first bringing internal topics up to date.
  void read_logs(read_job_ptr job);
  // The session has fetched from the end of its last row. It gets cursor_news once there is anything to read.
  void advance(fetch_key session, session_slot slot, const fetch_target& target);
  // Counts a follower's position without reading. False if a read from there would be rejected.
  bool acknowledge(const reader_identity& follower, const fetch_target& target);
  void end_of_batch();
  // Finds a record by timestamp in both tiers. errc::not_leader if the partition is closed meanwhile.
  task<result<timestamp_match>> search(timestamp_query query);
  // Partitions that reads have looked at since the start.
  std::uint64_t looked_at() const noexcept { return looked_at_; }

 private:
  // How much an item may still get.
  struct room {
    std::int64_t left = 0;
    bool is_first = true;  // no records were given yet: the first batch is, however large
    std::int64_t speculative_left = 0;
    std::uint32_t remote_misses = 0;

    std::int64_t grant(const read_item& item) const {
      const std::int64_t limit = std::max(item.target.max_bytes, 0);
      if (item.is_speculative) return speculative_left > 0 ? limit : 0;
      return std::clamp<std::int64_t>(left, 0, limit);
    }
    void use(const read_item& item, std::int64_t bytes) {
      (item.is_speculative ? speculative_left : left) -= bytes;
      is_first = is_first && bytes == 0;
    }
  };
  // What a worker has to read of an item: its records, or only which of them were aborted.
  struct slow_part {
    std::optional<log::cold_read> records{};
    std::optional<log::aborted_lookup> aborted{};
    offset end{};  // of the records, once they are known
    shared_rate::reservation quota{};
    room granted{};          // for `records`, and for the next read if they are only empty batches
    bool is_cached = false;  // `records` only need verification
  };
  struct slow_item;

  static void take_slice(read_item& item, log::read_slice&& s, std::int64_t limit);
  bool read_remote(const partition& p, read_item& item, const read_terms& job, offset bound, room& r) const;
  protocol::error_code admit(const partition& p, const fetch_target& target, const read_terms& job) const;
  bool find_place(partition& p, read_item& item, const read_terms& job);
  shared_rate::reservation allowed(const partition& p, const read_item& item, const read_terms& job, const room& r);
  void count(const partition& p, read_item& item, const read_terms& job);
  std::optional<slow_part> read_one(partition& p, read_item& item, const read_terms& job, room& r);
  std::nullopt_t read_at_end(const partition& p, read_item& item, const read_terms& job, offset bound);
  std::optional<slow_part> read_records(partition& p, read_item& item, const read_terms& job, offset bound, room& r);
  std::optional<slow_part> take_at_once(partition& p, read_item& item, const read_terms& job, log::read_slice slice,
                                        std::uint32_t max_bytes, room& r);
  void push(partition& p, const read_terms& terms, read_item item);
  void watch(const read_job& job);
  void read_when_open(read_job_ptr job);
  void start_read(partition& p, read_job& job, std::size_t index, room& r, std::vector<slow_item>& slow);
  void read_on_worker(read_job_ptr job, std::vector<slow_item> slow);
  void finish_slow_reads(read_job_ptr job, std::vector<slow_item> slow);
  bool apply_slow_read(read_item& item, const read_job& job, slow_item& read);
  void name_aborted(partition& p, read_item& item, result<std::vector<log::aborted_transaction>> found);
  void refuse(partition& p, read_item& item, const error& why);
  void found_damage(partition& p, read_item& item, offset at);
  void finish_read(read_job_ptr job);

  shard_context& shard_;
  partition_table& table_;
  partition_roles& roles_;
  read_cursors& cursors_;
  record_deletions& deletions_;
  replication_throttle& throttle_;
  partition_opener& opener_;
  const read_sources& sources_;
  std::uint64_t looked_at_ = 0;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
