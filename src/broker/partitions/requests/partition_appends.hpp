// Produce's part in the partitions of a shard: validates and appends, and says when the records are acknowledged.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "fenced_transactions.hpp"
#include "lost_markers.hpp"
#include "partition_jobs.hpp"
#include "partitions/partition_table.hpp"
#include "partitions/record_validator.hpp"
#include "partitions/replication/partition_progress.hpp"
#include "partitions/replication/partition_roles.hpp"
#include "partitions/storage/partition_opener.hpp"
#include "verification_queue.hpp"

namespace jackdaw::broker {

class partition_appends {
 public:
  partition_appends(shard_context& shard, partition_table& table, partition_roles& roles, partition_progress& progress,
                    partition_opener& opener, const std::vector<partition_extension*>& extensions)
      : shard_(shard),
        table_(table),
        progress_(progress),
        opener_(opener),
        extensions_(extensions),
        fenced_(shard, table, [this](append_job_ptr job) { append(std::move(job)); }),
        lost_markers_(shard, table, fenced_,
                      {[this](append_job_ptr job) { append(std::move(job)); },
                       [this](append_job_ptr piece) { append_piece(std::move(piece)); }}) {
    roles.when_leading([this](partition& p) {
      fenced_.check(p);
      lost_markers_.check(p);
    });
  }

  // Appends each item, those of one partition in the order of the calls. `job->done` is called once each item is
  // refused, or as durable as the topic's flush settings ask and, for acks=all, replicated.
  void append(append_job_ptr job);
  void set_validator(record_validator& validator) noexcept { validator_ = &validator; }
  fenced_transactions& fenced() noexcept { return fenced_; }
  void close() noexcept {
    fenced_.close();
    lost_markers_.close();
  }

 private:
  static void count_failure(const partition& p);
  static void refuse(append_item& item, protocol::error_code code, std::string why);

  // ---- items that wait. Each is a job of its own, a "piece".
  void append_apart(append_job_ptr job, const std::vector<std::size_t>& places);
  void append_piece(append_job_ptr piece);
  void enqueue(partition& p, append_job_ptr piece, partition::queue_position position);
  void attempt(open_outcome found, append_job_ptr piece);
  task<> finish_check(append_job_ptr piece);
  void resume_verified(const verification_queue::producer_key& key);

  // ---- one attempt. It appends the item, rejects it, or leaves it with a check or a verification to do.
  void append_one(partition& p, append_item& item, const append_job& job);
  static bool is_rejected_for_sequence(partition& p, append_item& item, const append_job& job);
  // False: the item is refused, or the coordinator must be asked first.
  bool may_be_appended(partition& p, append_item& item, const append_job& job);
  void write(partition& p, append_item& item, const append_job& job);
  static void record_outcome(partition& p, append_item& item, const append_job& job,
                             const log::append_outcome& outcome);
  void record_failure(partition& p, append_item& item, log::append_outcome outcome);
  void log_failed_write(partition& p, const std::string& why);
  // Ends the attempt. Returns a producer whose queued batches can now continue.
  std::optional<verification_queue::producer_key> conclude(const append_item& item);
  void finish_job(append_job_ptr job);

  shard_context& shard_;
  partition_table& table_;
  partition_progress& progress_;
  partition_opener& opener_;
  const std::vector<partition_extension*>& extensions_;
  record_validator* validator_ = nullptr;
  verification_queue verifications_;
  marker_fence marker_fence_;
  fenced_transactions fenced_;
  lost_markers lost_markers_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
