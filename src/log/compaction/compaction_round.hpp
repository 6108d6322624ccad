// One cleaning of a log, from the log's state when the cleaning began. Everything here is a copy, so that a worker may
// use it.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "newest_keys.hpp"
#include "retention_filter.hpp"
#include "segment_rewrite.hpp"
#include "unverified_ends.hpp"

namespace jackdaw::log {

struct compaction_job::round {
  using batches_of_producers = std::unordered_map<producer_id, producer_last>;

  round(offset from, offset to, const compaction_limits& limits)
      : removal_limit(limits.removal_limit),
        horizons_start(limits.horizons_start),
        expired_until(limits.expired_until),
        keys(from, to, limits) {}

  // ---- of the log
  std::string directory;
  std::shared_ptr<const log_config> config;
  std::uint32_t truncations = 0;
  timestamp_ms now;
  std::vector<segment> sources;                          // segments that may be cleaned, clean or not, oldest first
  offset corrupt_index = no_offset;                      // in the segment whose index is corrupt, or whose end is lost
  std::vector<offset> txn_indexes;                       // of these and of all later segments
  unverified_ends unverified;                            // the same
  std::vector<unverified_txn_index> unverified_indexes;  // the same; the last one is verified first
  std::vector<aborted_transaction> aborted;              // first those that no file has yet; then all
  batches_of_producers last_of_producers;

  // ---- of the cleaning
  offset removal_limit;
  std::optional<timestamp_ms> horizons_start;
  std::optional<timestamp_ms> expired_until;
  newest_keys keys;
  bool has_aborted = false;
  cleaned_transactions transactions;
  std::unique_ptr<batch_filter> filter;  // once the keys are known
  std::unique_ptr<retention_filter> judge;
  std::size_t next = 0;  // the first source that no rewrite has had
  std::unique_ptr<segment_rewrite> rewrite;
  std::optional<segment> ready;      // the new segment, to be put into the log
  std::vector<segment> replaced;     // the segments that it replaces
  offset removed_end{0};             // of the new segment
  std::optional<offset> unfinished;  // base of a new segment that isn't in the log yet
  totals done;

  result<step> run_slice(disk& d, std::uint64_t bytes_max);
  result<void> verify_last_index(disk& d);
  result<void> read_aborted(disk& d);
  void begin_rewriting();
  bool begin_next_segment(disk& d);
  std::size_t group_from(disk& d, std::size_t first) const;
  void take_rewritten();
};

}  // namespace jackdaw::log
