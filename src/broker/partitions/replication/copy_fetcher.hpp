// Reads records that this replica needs again from the other replicas, in sync or not, and from the bucket. It fetches
// as a debugging client, which brokers serve in any role.
//
// Each call ends early once the log is truncated or closed, so the caller checks its lease afterward.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/log/range_copy.hpp"
#include "partitions/log_lease.hpp"
#include "partitions/read_sources.hpp"

namespace jackdaw::broker {

// A repair holds its copies in memory. The next attempt continues where this limit stopped it.
inline constexpr std::size_t repair_bytes_max = 64 << 20;

struct fetched_copy {
  log::range_copy copy;
  std::string source{};     // of the last accepted batch: "broker 2" or "the object store"
  std::string undecided{};  // a source that may have a copy, but did not respond or has not committed it
};

// What the other replicas and the bucket have below the first segment of a log that has lost its start.
struct earlier_records {
  offset first;              // where the earliest copy starts; without one, the base of that segment
  offset deleted_before{0};  // the highest log start offset among the replicas
  std::string undecided{};   // a source that did not respond, or cannot read its first batch
};

class copy_fetcher {
 public:
  copy_fetcher(shard_context& shard, const read_sources& sources) : shard_(shard), sources_(sources) {}

  // If no source has an offset, and one does not say where its batches resume, it tries a sample of the later offsets,
  // and it stops once the copy cannot become safe. With `is_exhaustive`, it tries all offsets.
  task<fetched_copy> fetch(const log_lease* lease, log::corrupt_range range, bool is_exhaustive);
  task<earlier_records> find_earlier_records(const log_lease* lease);
  // The in-sync replicas come first. A fenced broker that is being decommissioned counts as lost, and is omitted.
  std::vector<broker_id> other_replicas(const partition& p, bool only_in_sync) const;
  // Whether one other in-sync replica has every committed batch from `from` on intact. Several together do not count:
  // two corrupt replicas could then each rely on the other.
  task<bool> has_intact_replica(const log_lease* lease, offset from);
  // The same for one replica. With `allows_gaps`, it may lack records that this log has.
  task<bool> is_intact(const log_lease* lease, broker_id replica, offset from, bool allows_gaps);

 private:
  struct response {
    bool is_conclusive = false;  // the source has returned all that it has
    std::vector<std::byte> records{};
    offset committed{0};
    offset log_start{0};
    offset local_start{0};
    std::optional<offset> removals_end{};
    std::optional<offset> resumes_at{};  // without records: the source has no batch before this offset
    std::string error{};                 // why it is not conclusive, if that is known
    bool is_corrupt = false;
    bool is_out_of_range = false;
  };

  task<response> read_replica(const log_lease* lease, broker_id replica, offset from);
  task<response> read_backup(partition_key key, offset from);
  task<response> read_bucket(const log_lease* lease, offset from);
  task<response> read_source(const log_lease* lease, broker_id source, offset from);
  task<fetched_copy> fetch_from(const log_lease* lease, log::corrupt_range range, std::vector<broker_id> sources,
                                bool is_exhaustive);
  task<offset> verified_end(const log_lease* lease, const response* read, offset from, bool allows_gaps);
  task<> advance(const log_lease* lease, std::vector<broker_id>* sources, std::int64_t stride, fetched_copy* out);

  shard_context& shard_;
  const read_sources& sources_;
};

}  // namespace jackdaw::broker
