// Compaction: of each key the newest record stays (cleanup.policy=compact), as Apache Kafka does it.
// docs/development/formats/log.md says which records go and which stay.
//
//   log_survey survey(log, high_watermark, now);          // what there is to clean, and what holds it back
//   if (survey.needs_disk()) on a worker: survey.run(disk);
//   if (survey.range().is_due(log.config(), now)) {
//     auto job = compaction_job::prepare(log, survey.range(), limits, now);
//     while (true) {
//       on a worker: next = job.run(disk, bytes_max);     // a bounded piece of work; the log goes on
//       if (next == step::more) continue;
//       if (next == step::done) { job.finish(log); break; }
//       if (!job.put_into(log)) break;                    // a new segment; the log has changed: never mind
//       a removal (jobs.hpp) gives it its name, and takes the old files away
//     }
//     on a worker: job.clear(disk);                       // what it began and nobody needs
//   }
//
// The log's last segment is never touched, nor records that aren't committed, replicated and synced.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/log_config.hpp"

namespace jackdaw::log {

class partition_log;

// Below this offset every key has one record, unless it has newer ones above. 0 for a log without records.
offset cleaned_to(const partition_log& log) noexcept;
// From the checkpoint, or from the log that this log is a copy of.
void set_cleaned_to(partition_log& log, offset to) noexcept;
// Counts the compacted segments that the log got: if it changes during a look-up in files, the result may be wrong.
std::uint32_t compactions(const partition_log& log) noexcept;

// The log has a compacted segment whose files don't have their final names yet: a removal renames them. Until then no
// other compaction begins.
bool has_unplaced_segment(const partition_log& log) noexcept;

// What keeps compaction from cleaning more of the log.
enum class compaction_bound : std::uint8_t {
  active_segment,  // appends go there
  high_watermark,  // not all in-sync replicas have the records
  transaction,     // an open transaction: it may yet be aborted
  sync,            // the records may not be on the disk yet
  min_lag,         // min.compaction.lag.ms
};
const char* name_of(compaction_bound bound) noexcept;

struct cleanable_range {
  offset from{0};  // cleaned below it
  offset to{0};    // may be cleaned up to here
  compaction_bound held_by = compaction_bound::active_segment;
  std::uint64_t clean_bytes = 0;
  std::uint64_t dirty_bytes = 0;  // not cleaned yet
  timestamp_ms oldest_dirty{-1};  // with max.compaction.lag.ms: time of the first record not cleaned; -1: none

  double dirty_ratio() const noexcept;
  // When max.compaction.lag.ms asks for it; INT64_MAX if never.
  timestamp_ms due_by_age(const log_config& config) const noexcept;
  bool is_due(const log_config& config, timestamp_ms now) const noexcept;
};

// Surveys a log in the state that it has at construction. The log may go on meanwhile.
class log_survey {
 public:
  log_survey(const partition_log& log, offset high_watermark, timestamp_ms now);
  log_survey(log_survey&&) noexcept;
  log_survey& operator=(log_survey&&) noexcept;
  ~log_survey();

  // True if the settings need the times of segments that must be read from the disk.
  bool needs_disk() const noexcept;
  // errc::io, errc::corrupt; errc::not_found when files have gone meanwhile: look again later.
  result<void> run(disk& d);
  // Segments whose times aren't known count as too young.
  cleanable_range range() const;
  // Gives the log the times that were read, so that they needn't be read again.
  void tell(partition_log& log) const;

 private:
  struct facts;
  std::unique_ptr<facts> facts_;
};

struct compaction_limits {
  std::uint64_t map_bytes = 128 << 20;  // memory for keys: with more of them than fit, several cleanings follow
  double load_factor = 0.9;
  std::uint64_t secret[2] = {0, 0};  // random: how keys are told apart
  offset removal_limit{INT64_MAX};   // tombstones and markers at or above it are kept, whatever their delete horizon
  // In cluster time. By default, both are the `now` of compaction_job::prepare().
  std::optional<timestamp_ms> horizons_start{};  // new delete horizons are delete.retention.ms after it
  std::optional<timestamp_ms> expired_until{};   // delete horizons up to it have passed
};

class compaction_job {
 public:
  enum class step : std::uint8_t {
    more,
    segment_ready,
    done,
  };
  struct totals {
    std::uint64_t read_bytes = 0;
    std::uint64_t written_bytes = 0;
    std::uint64_t size_before_bytes = 0;  // of segments that were replaced
    std::uint64_t size_after_bytes = 0;
    std::uint64_t keys = 0;
  };

  static compaction_job prepare(const partition_log& log, const cleanable_range& range, const compaction_limits& limits,
                                timestamp_ms now);
  compaction_job(compaction_job&&) noexcept;
  compaction_job& operator=(compaction_job&&) noexcept;
  ~compaction_job();

  // Reads about `bytes_max`, and writes no more than that. errc::io, errc::no_space; errc::corrupt when a batch is
  // damaged; errc::not_found when the log has changed meanwhile; errc::too_large when not even one batch's keys fit
  // into the memory. After an error: clear().
  result<step> run(disk& d, std::uint64_t bytes_max);
  // After an error: the corrupt batch, or no_offset.
  offset corrupt_at() const noexcept;
  // The offset after the last tombstone or marker that the new segment lacks; 0 if it has them all. The removal
  // checkpoint (removals.hpp) must cover it before put_into().
  offset removed_end() const noexcept;
  // Puts the new segment in place of the old ones, whose readers may go on. False if the log has changed in a way that
  // this job doesn't know.
  bool put_into(partition_log& log);
  // Tells the log how far it is cleaned.
  void finish(partition_log& log) const;
  // Removes the job's files that aren't a segment of the log.
  void clear(disk& d);

  const totals& so_far() const noexcept;
  // The memory that the keys take at the moment: run() allocates it and frees it with the last step, as does clear(),
  // since both are slow.
  std::uint64_t memory_bytes() const noexcept;
  // The log will be cleaned up to this offset.
  offset end() const noexcept;

 private:
  struct round;
  explicit compaction_job(std::unique_ptr<round> begun) noexcept;
  std::unique_ptr<round> round_;
};

}  // namespace jackdaw::log
