// Open transactions of the producers that a quorum recovery or a restore has fenced (metadata/fenced_producers.hpp).
// The coordinator may have lost its record of them, so each partition leader aborts them, whenever it takes the role.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "context/shard_context.hpp"
#include "hosted_partition.hpp"
#include "partition_jobs.hpp"
#include "partition_table.hpp"

namespace jackdaw::broker {

// One shard's thread only.
class fenced_transactions {
 public:
  using transaction_set = std::set<std::pair<producer_id, partition_key>>;
  // Returns the transactions of producers below an ID that the coordinator may still commit, as of this shard's image
  // or later. Nothing if that is unknown.
  using lookup_function = unique_function<task<std::optional<transaction_set>>(producer_id)>;

  fenced_transactions(shard_context& shard, partition_table& table, unique_function<void(append_job_ptr)> append)
      : shard_(shard), table_(table), append_(std::move(append)) {}
  void set_lookup(lookup_function lookup) { lookup_ = std::move(lookup); }

  // This broker has become the partition's leader.
  void check(const hosted_partition& p);
  void apply(const metadata::delta& change);
  // True if the marker must not be written: the log has it already, or the item now has a retriable error.
  bool intercepts(const hosted_partition& p, append_item& marker);
  void close() noexcept { is_closed_ = true; }

 private:
  using lookup_key = std::tuple<partition_key, leader_epoch, offset>;  // with the transaction's first offset

  task<> abort_pending();
  void abort(const hosted_partition& p, const log::producer_description& producer);
  task<> find_marker(lookup_key key, unique_function<result<bool>(log::disk&)> job);

  shard_context& shard_;
  partition_table& table_;
  unique_function<void(append_job_ptr)> append_;
  lookup_function lookup_;
  std::set<partition_key> pending_;
  std::map<lookup_key, std::optional<bool>> earlier_markers_;  // nothing while a worker searches the log
  bool is_running_ = false;
  bool is_closed_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
