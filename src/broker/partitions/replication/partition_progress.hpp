// What follows when a partition's log end or high watermark moves: appends that wait are acknowledged, fetches that
// wait hear of it, checkpoints are due.
//
//   appended --held here (synced where asked)--> core --all in sync have it--> high watermark --> readers, acks
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "ack_times.hpp"
#include "context/shard_context.hpp"
#include "partitions/partition_events.hpp"
#include "partitions/partition_table.hpp"
#include "partitions/requests/partition_jobs.hpp"
#include "partitions/requests/read_cursors.hpp"

namespace jackdaw::broker {

class partition_progress {
 public:
  partition_progress(shard_context& shard, partition_events& events, partition_table& table)
      : shard_(shard), events_(events), table_(table) {}

  // ---- a leading partition's log
  // Records were appended, up to the log's end.
  void appended(partition& p, std::int64_t bytes);
  // partition::stored_end() may have moved.
  void stored(partition& p);
  // The leader's high watermark moved.
  void moved(partition& p);

  // ---- appends that wait
  // Whether an append with this end needn't wait.
  static bool is_acknowledged(const partition& p, offset end, bool for_all) noexcept;
  // `job->done` is called when all items are acknowledged, refused or too late.
  void wait(append_job_ptr job);
  // Refuses all appends that wait for this partition.
  void refuse_waiting(leading& l, protocol::error_code code, const std::string& why);

  // ---- appends that wait for a flush, whatever the topic's settings
  // Calls `job->done` when the present records of the leading partition are on disk, or with an error in its only item.
  void await_flush(partition& p, append_job_ptr job);
  void flushed(const partition_key& key, offset end, protocol::error_code code = protocol::error_code::none);
  void reject_flush_waiters(const partition_key& key, protocol::error_code code) {
    flushed(key, offset{INT64_MAX}, code);
  }

  read_cursors& cursors() noexcept { return cursors_; }
  ack_times& acks() noexcept { return acks_; }

  // ---- a followed partition's log
  void follower_appended(partition& p, std::int64_t bytes);
  // The partition's high watermark has changed.
  void follower_committed(partition& p);

  // ---- checkpoints
  // All values that a checkpoint has: the log's start moved, among others.
  void note_checkpoints(partition& p, bool is_urgent = false);
  void note_high_watermark(partition& p);
  // Passes on the values that moved since the last call.
  void checkpoint_recovery_points();
  void checkpoint_high_watermarks();
  bool has_due_recovery_points() const noexcept { return !recovery_points_due_.empty(); }
  bool has_due_high_watermarks() const noexcept { return !high_watermarks_due_.empty(); }
  void recovery_point_moved(partition& p);

  // ---- disks
  // An operation on the log's files failed: the whole data directory may have.
  void note_disk_error(const partition& p, errc code) { note_disk_error(p.directory(), code); }
  // A log refused a write, or couldn't be opened for it.
  void write_failed(const partition_key& key, std::size_t directory, errc code) {
    note_disk_error(directory, code);
    if (code != errc::busy) write_failed_(key, directory);
  }
  using write_failed_function = unique_function<void(const partition_key&, std::size_t directory)>;
  void when_write_fails(write_failed_function f) { write_failed_ = std::move(f); }

 private:
  void note_disk_error(std::size_t directory, errc code) {
    if (code != errc::no_space && code != errc::busy) events_.disk_erred(directory);
  }
  void note_visible(partition& p, std::int64_t bytes, bool end_moved);
  void became_visible(partition& p, leading& l);
  void release(partition& p, leading& l);
  void timed_out(const std::shared_ptr<waiting_append>& append);
  void answer(std::vector<ack_queue::waiter> ready);

  shard_context& shard_;
  partition_events& events_;
  partition_table& table_;
  read_cursors cursors_{shard_, events_, table_};
  ack_times acks_{shard_, events_};
  write_failed_function write_failed_;
  std::map<partition_key, ack_queue> flush_waiters_;
  std::vector<partition_key> recovery_points_due_;
  std::vector<partition_key> high_watermarks_due_;
};

}  // namespace jackdaw::broker
