// Recovers one segment of a log that is being opened: scans it, asks recovery_rules.hpp, and applies the action.
#pragma once

#include <cstdint>
#include <string>

#include "jackdaw/log/corruption_scan.hpp"
#include "log_opener.hpp"
#include "recovery_rules.hpp"

namespace jackdaw::log {

class segment_recovery {
 public:
  segment_recovery(log_opener& opener, std::size_t index, const expected_log& expected);

  // Can remove later segments from the log.
  result<void> run();

 private:
  // ---- survey: it rebuilds the indexes, and changes no batch
  listed_segment listing() const;
  result<bool> has_indexed_batches();
  result<void> read_last_indexed();
  result<void> rewind_before(std::uint64_t position);
  result<void> scan();
  result<void> scan_from_intact_batch();
  result<void> survey_gap();
  result<void> survey_tail();
  result<recovery_action> survey_and_decide();
  offset next_records() const;
  offset_bounds bounds() const;
  void remove_overtaken();

  // ---- keep_corrupt_ranges (kept_corruption.cpp)
  result<void> keep_corrupt_ranges();
  result<bool> note_complete_batches(bool corrects_epochs);
  result<void> note_intact_batches(std::uint64_t end_position, bool corrects_epochs);
  result<corrupt_range> complete_part(corrupt_range range);

  // ---- the other actions
  result<void> mark_lost_txn_index();
  result<void> apply(recovery_action action);
  result<void> remove_tail(bool keeps_copy);
  result<void> quarantine_tail();
  result<void> quarantine_later_segments();
  result<void> finish();
  void restore_epochs_from(offset start);

  std::vector<segment>& segments() const { return opener_.state().segments; }
  segment& own() const { return segments()[index_]; }
  const std::string& directory() const { return opener_.log.directory(); }

  log_opener& opener_;
  const std::size_t index_;
  const expected_log& expected_;
  const std::uint64_t file_size_;
  leader_epochs epochs_before_;     // the scan
  std::uint64_t scanned_from_ = 0;  // a position
  std::string fault_;               // in words
  segment_facts facts_;
};

}  // namespace jackdaw::log
