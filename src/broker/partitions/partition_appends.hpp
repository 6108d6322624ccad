// Produce's part in the partitions of a shard: validates and appends, and says when the records are acknowledged.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "fenced_transactions.hpp"
#include "file_budget.hpp"
#include "flush_rounds.hpp"
#include "leader_handovers.hpp"
#include "partition_jobs.hpp"
#include "partition_opener.hpp"
#include "partition_progress.hpp"
#include "partition_roles.hpp"
#include "partition_table.hpp"
#include "schema_checks.hpp"
#include "verification_queue.hpp"

namespace jackdaw::broker {

class mirror_appends;

class partition_appends {
 public:
  partition_appends(shard_context& shard, partition_table& table, topic_configs& configs, file_budget& files,
                    partition_roles& roles, flush_rounds& flushes, partition_progress& progress,
                    partition_opener& opener, mirror_appends& mirrors)
      : shard_(shard),
        table_(table),
        files_(files),
        roles_(roles),
        flushes_(flushes),
        progress_(progress),
        opener_(opener),
        mirrors_(mirrors),
        handovers_(shard, table),
        schemas_(shard, configs),
        fenced_(shard, table, [this](append_job_ptr job) { append(std::move(job)); }) {
    roles.when_leading([this](const hosted_partition& p) { fenced_.check(p); });
  }

  // Appends each item, those of one partition in the order of the calls. `job->done` is called once each item is
  // refused, or as durable as the topic's flush settings ask and, for acks=all, replicated.
  void append(append_job_ptr job);
  void set_schema_sources(std::unique_ptr<schema_sources> sources) { schemas_.set_sources(std::move(sources)); }
  fenced_transactions& fenced() noexcept { return fenced_; }
  leader_handovers& handovers() noexcept { return handovers_; }
  // Call it after the partitions have their new roles.
  void apply(const metadata::delta& change) {
    fenced_.apply(change);
    handovers_.resume_appends();
  }

 private:
  static void count_failure(const hosted_partition& p);
  static void refuse(append_item& item, protocol::error_code code, std::string why);
  bool is_held(const hosted_partition& p, bool is_produce) const;
  void append_apart(append_job_ptr job, const std::vector<std::size_t>& places);
  void append_piece(append_job_ptr piece);
  void check_apart(append_job_ptr piece);
  void compare_apart(hosted_partition& p, append_job_ptr piece);
  void resume(append_job_ptr piece, const void* check);
  // Ends an attempt to append the item. Returns a producer whose queued batches can now continue.
  std::optional<verification_queue::producer_key> conclude(const append_item& item);
  void resume_verified(const verification_queue::producer_key& key);
  // False: the item is refused, or the coordinator must be asked first.
  bool may_be_appended(hosted_partition& p, append_item& item, const append_job& job);
  static bool is_rejected_for_sequence(hosted_partition& p, append_item& item, const append_job& job);
  // True if the item is not to be appended: it has been rejected, or is a marker that a mirror ignores.
  bool is_stopped_by_mirror(hosted_partition& p, append_item& item, bool is_marker);
  std::optional<partition_problem> mirror_problem(hosted_partition& p);
  void append_one(hosted_partition& p, append_item& item, const append_job& job);
  void log_failed_write(hosted_partition& p, const std::string& why);
  void hold(hosted_partition& p, append_item& item, log::append_options how);
  bool is_refused_for_schemas(hosted_partition& p, append_item& item);
  void record_outcome(hosted_partition& p, append_item& item, const append_job& job, const log::append_outcome& outcome,
                      std::int64_t size);
  void record_failure(hosted_partition& p, append_item& item, log::append_outcome outcome);
  void with_writable(const partition_key& key, bool is_produce, opened_function then);
  void finish_job(append_job_ptr job);

  shard_context& shard_;
  partition_table& table_;
  file_budget& files_;
  partition_roles& roles_;
  flush_rounds& flushes_;
  partition_progress& progress_;
  partition_opener& opener_;
  mirror_appends& mirrors_;
  verification_queue verifications_;
  leader_handovers handovers_;
  marker_fence marker_fence_;
  schema_checks schemas_;
  fenced_transactions fenced_;
  log::append_scratch scratch_;
};

}  // namespace jackdaw::broker
