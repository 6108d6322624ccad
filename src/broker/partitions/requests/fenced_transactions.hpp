// Open transactions of the producers that a quorum recovery or a restore has fenced (metadata/fenced_producers.hpp).
// The coordinator may have lost its record of them, so each partition leader completes them, whenever it takes the
// role. It commits a transaction that has a commit marker in another partition, and aborts one that has none.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "context/shard_context.hpp"
#include "partition_jobs.hpp"
#include "partitions/partition.hpp"
#include "partitions/partition_table.hpp"
#include "transaction_outcome.hpp"

namespace jackdaw::broker {

// Selects a producer's markers that may belong to its open transaction.
struct marker_query {
  producer_id producer;
  producer_epoch epoch;
  timestamp_ms since;  // the transaction was not decided before this time
};

struct found_marker {
  producer_id producer;
  log::logged_marker marker;
};

struct marker_survey {
  std::vector<found_marker> markers;
  std::string unavailable;  // a partition that could not be searched, and why; empty if all were searched
};

// A transaction that is ongoing, or whose markers are being written.
struct committable_transaction {
  producer_epoch epoch;  // of its markers, once the commit is decided
  bool is_committing = false;
  bool raises_epoch = false;  // the commit does, with transaction protocol 2
  std::string transactional_id{};
  std::int32_t timeout_ms = 0;
  bool is_aborting = false;
};

bool has_fenced_transaction(const metadata::image& image, const partition& p,
                            const log::producer_description& producer);

// One shard's thread only.
class fenced_transactions {
 public:
  using transaction_set = std::map<std::pair<producer_id, partition_key>, committable_transaction>;
  struct lookup_functions {
    // Returns the transactions of producers below an ID that the coordinator has not completed, as of this shard's
    // image or later. Nothing if that is unknown.
    unique_function<task<std::optional<transaction_set>>(producer_id)> committable;
    // Returns the producers' last markers from all partitions of the cluster.
    unique_function<task<marker_survey>(std::vector<marker_query>)> markers;
    // Asks the coordinator to abort an ongoing transaction, which fences its producer.
    unique_function<task<>(producer_id, committable_transaction)> abort;
  };

  fenced_transactions(shard_context& shard, partition_table& table, unique_function<void(append_job_ptr)> append)
      : shard_(shard), table_(table), append_(std::move(append)) {}
  void set_lookup(lookup_functions lookup) { lookup_ = std::move(lookup); }
  lookup_functions& coordinator() noexcept { return lookup_; }

  // This broker has become the partition's leader.
  void check(const partition& p);
  void apply(const metadata::delta& change);
  // True if the marker must not be written: it is not needed, or the item now has a retriable error.
  bool intercepts(const partition& p, append_item& marker, const std::optional<marker_origin>& origin);
  void close() noexcept { is_closed_ = true; }

 private:
  using transaction_key = std::tuple<partition_key, leader_epoch, offset>;  // with the transaction's first offset
  struct open_transaction {
    log::producer_description producer;
    std::optional<undecided_transaction> facts{};  // nothing until a worker has searched the log
    time_point warn_at{};
  };

  task<> complete_pending();
  void collect_open();
  task<> find_previous_markers();
  task<> complete_open();
  partition* leader_of(const transaction_key& key, const open_transaction& t) const;
  void complete(const partition& p, const log::producer_description& producer, bool commits, bytes_view listed);
  void warn(const partition& p, open_transaction& t, std::string_view cause, bool is_prepared = false);

  shard_context& shard_;
  partition_table& table_;
  unique_function<void(append_job_ptr)> append_;
  lookup_functions lookup_;
  std::set<partition_key> pending_;
  std::map<transaction_key, open_transaction> open_;  // only collect_open() adds and removes entries
  duration backoff_{};
  bool is_running_ = false;
  bool is_closed_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
