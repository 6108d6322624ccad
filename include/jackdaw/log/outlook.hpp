// What happens next to a log: what retention and compaction will remove, and what holds them back.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "jackdaw/log/compaction.hpp"
#include "jackdaw/log/producers.hpp"

namespace jackdaw::log {

struct log_outlook {
  // The oldest segment, which retention removes next. None: end is -1.
  struct {
    offset end = no_offset;
    std::uint64_t size_bytes = 0;
    timestamp_ms newest{-1};          // the time that retention.ms counts from
    timestamp_ms goes_at{INT64_MAX};  // by retention.ms; never, without it
  } oldest;
  // The segment that appends go to.
  struct {
    offset base{0};
    std::uint64_t size_bytes = 0;
    timestamp_ms rolls_at{INT64_MAX};  // if it doesn't get full before; never, while it is empty
  } active;
  cleanable_range compaction;
  std::vector<producer_description> open_transactions;  // first the one that holds readers back
};

// The time of each segment's last record, with the offset behind it, as far as it is known without a disk read.
std::vector<std::pair<offset, timestamp_ms>> segment_times(const partition_log& log);

class outlook_job {
 public:
  // The times in the result are in `cluster_time`, if it is given. `now` is by this node's clock.
  outlook_job(const partition_log& log, offset high_watermark, timestamp_ms now,
              std::optional<timestamp_ms> cluster_time = std::nullopt);
  outlook_job(outlook_job&&) noexcept;
  outlook_job& operator=(outlook_job&&) noexcept;
  ~outlook_job();

  // On a worker. errc::io, errc::corrupt, errc::not_found: as log_survey.
  result<log_outlook> run(disk& d);

 private:
  struct facts;
  std::unique_ptr<facts> facts_;
};

}  // namespace jackdaw::log
