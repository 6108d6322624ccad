// What a partition_log has once it has data.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "arrival_table.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/log/removals.hpp"
#include "journal/journal_state.hpp"
#include "newest_batch.hpp"
#include "producer_replay.hpp"
#include "segment.hpp"
#include "trusted_bytes.hpp"

namespace jackdaw::log {

// Where the last batches of the last segment lie, so that readers near the end cost no disk read.
class batch_tail {
 public:
  // `next` is the first offset that push() will be told about; offsets are relative to the segment's base.
  void restart(std::int64_t next) noexcept {
    count_ = 0;
    known_from_ = next;
    newest.release();
  }
  void push(std::uint32_t last_offset, std::uint32_t position) noexcept {
    JD_ASSERT(count_ == 0 || (at(count_ - 1).last_offset < last_offset && at(count_ - 1).position < position),
              last_offset, position, count_);
    if (count_ >= capacity) known_from_ = std::int64_t{at(count_).last_offset} + 1;
    entries_[count_++ % capacity] = {last_offset, position};
  }
  // The start of the first batch whose last offset is `target` or above; nothing if it isn't remembered.
  std::optional<std::uint64_t> find(std::int64_t target) const noexcept;
  // The start of the last remembered batch at or before `position`; nothing if there is none.
  std::optional<std::uint64_t> boundary_at_or_before(std::uint64_t position) const noexcept;
  // Where the batch that starts at `position` ends; `end` if it is the last.
  std::uint64_t next_boundary(std::uint64_t position, std::uint64_t end) const noexcept;
  // The offset after the remembered batch that ends at `position`.
  std::int64_t end_offset_at(std::uint64_t position) const noexcept;

  newest_batch newest;

 private:
  static constexpr std::uint64_t capacity = 64;
  struct entry {
    std::uint32_t last_offset;
    std::uint32_t position;
  };
  std::uint64_t first() const noexcept { return count_ > capacity ? count_ - capacity : 0; }
  const entry& at(std::uint64_t i) const noexcept { return entries_[i % capacity]; }
  // The number of the first entry for which `beyond` holds.
  template <class Predicate>
  std::uint64_t first_beyond(Predicate beyond) const noexcept;

  std::array<entry, capacity> entries_;
  std::uint64_t count_ = 0;
  std::int64_t known_from_ = 0;
};

struct partition_log::state {
  // A file that must be synced since `sequence`; released once a flush that was prepared later has succeeded.
  struct unsynced_file {
    std::shared_ptr<file> f;
    std::uint64_t sequence = 0;
  };
  // An entry of .txnindex that no sync has covered yet.
  struct unsynced_abort {
    repair_job::txn_entry entry;
    offset segment;  // its base
    std::uint64_t sequence = 0;
  };
  // The latest offsets that a consumer's read found without records. Outdated when either count changes.
  struct skipped_run {
    offset first;
    offset end;
    std::uint32_t truncations = 0;
    std::uint32_t compactions = 0;
  };
  using doomed_file = removal_job::file;

  std::vector<segment> segments;  // at least one; appends go to the last
  std::uint64_t reserved_to = 0;  // the last segment's file goes on with zeros from its end to here (preallocate)
  batch_tail tail;
  trusted_bytes trusted;
  std::unique_ptr<skipped_run> skipped;
  producer_table producers;
  arrival_table arrivals;
  std::unique_ptr<replay_gap> gap;  // null unless `producers` lacks corrupt batches
  std::vector<offset> snapshots;    // offsets of the producer snapshots on the disk, rising
  std::vector<doomed_file> doomed;
  bool is_removing = false;                           // a removal_job is under way
  std::vector<aborted_transaction> unwritten_aborts;  // not written to .txnindex yet
  std::vector<unsynced_abort> unsynced_aborts;        // rising
  offset cleaned_to{0};                               // compacted up to here
  removal_checkpoint removals;                        // of tombstones and markers
  std::uint32_t compactions = 0;                      // new segments that compaction has put in
  std::optional<segment_swap> swap;                   // a compacted segment that doesn't have its final name yet
  bool is_swapping = false;                           // a removal_job runs the swap
  bool may_have_copies = false;                       // see open_options
  bool must_roll = false;                             // before the next append, whatever its size
  std::size_t old_in_use = SIZE_MAX;                  // the segment besides the last that has files open
  // A failed roll left an empty segment file at the log end. The next roll reuses it, or a truncation removes it: once
  // the segments before it are deleted, opening would take it for the start of the log.
  bool has_stray_segment = false;
  // Of the file `tiered`. -1: the file may exist, but has to be written again.
  std::optional<std::int32_t> marked_generation;
  bool is_marker_outdated = false;     // the disk was full
  offset restoring_until = no_offset;  // see restoring_suffix
  offset deleted_until{0};             // replace_deleted_segments() has stored it as the lowest recovery point
  offset found_until = no_offset;  // snapshots up to here are from an earlier process, which may not have synced them
  offset tail_probed_at = no_offset;  // the log end offset at the last probe of find_evicted_tail()

  // Flushing. A change takes the next sequence; a job covers all up to its own.
  std::uint64_t sequence = 0;
  std::uint64_t directory_changed = 0;  // names in the partition's directory
  std::uint64_t parent_changed = 0;     // the name of that directory
  std::uint64_t epochs_changed = 0;
  std::uint64_t arrivals_changed = 0;
  std::uint64_t synced = 0;
  std::vector<unsynced_file> unsynced;
  bool wants_flush = false;
  offset clean_end = no_offset;  // the log end offset at opening, if a clean shutdown had left the indexes complete
  std::optional<offset> unfinished_cut;  // the disk failed while the log was cut there: a repair does it again
  // After a failed sync: jobs prepared before it don't count.
  std::optional<error> suspect;
  std::uint64_t repaired_at = 0;
  // Whether the job was prepared before the last repair, so that its outcome doesn't count.
  bool is_older_than_repair(const flush_job& job) const noexcept { return job.sequence < repaired_at; }
  // The recovery point's checkpoint may say more than the log's recovery point, up to this: `recovery-limit` is there.
  offset limited_until{0};
  journal_state journal;

  segment& last() noexcept { return segments.back(); }
  const segment& last() const noexcept { return segments.back(); }
  // The segment that holds `at`: the last whose base isn't above it.
  std::size_t segment_of(offset at) const noexcept;
  // Takes the timestamps that a worker has read into copies of segments.
  void take_times(const std::vector<segment>& copies) noexcept;
  void must_sync(std::shared_ptr<file> f) {
    JD_ASSERT(f != nullptr, sequence);
    unsynced.push_back({std::move(f), ++sequence});
  }
  // Called when the log was cut to `end`.
  void forget_aborts_from(offset end) {
    std::erase_if(unsynced_aborts, [end](const unsynced_abort& a) { return a.entry.aborted.last_offset >= end; });
  }
  // As producer_table::check_data(), but a retriable error while corrupt batches may hide the producer's sequences.
  producer_table::verdict check_data(const protocol::batch_view& batch, std::optional<offset> original) const;
  // Whether the next open must replay from the newest snapshot, so that no newer one may be written.
  bool needs_replay(offset recovery_point) const noexcept;
  void names_changed() noexcept { directory_changed = ++sequence; }
  journal_mark end_mark() const noexcept {
    return {last().end(), last().base(), last().size_bytes(), journal.last_crc};
  }
  // The next journal entry waits for a flush.
  void suspend_journal() noexcept { journal.barrier = std::max(journal.barrier, ++sequence); }
  // A removal_job is back: a segment that got its final name needn't keep its files open.
  void swap_ended(segment_swap ended);
  // Before a log that is synced up to `recovery_point` is cut to `end`: after a crash recovery must not trust the
  // batches written there next only because they lie below the checkpoint's recovery point.
  result<void> limit_recovery(disk& d, const std::string& directory, offset recovery_point, offset end);
};

}  // namespace jackdaw::log
