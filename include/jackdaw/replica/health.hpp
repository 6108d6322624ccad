// What is wrong with a replica, and what follows from it: whether it may lead, and whether its shutdown counts as
// clean. Pure. The partition owns it, and other components report events to the partition.
#pragma once

#include <cstdint>

#include "jackdaw/replica/missing_ranges.hpp"

namespace jackdaw::replica {

enum class health_event : std::uint8_t {
  // ---- the end of the log
  unclean_shutdown,     // the log was opened after one
  tail_lost,            // records that may have been acknowledged are gone
  only_copy_truncated,  // the same for synced records of the only replica, which a backup may have
  elected_uncleanly,
  role_started,
  tail_confirmed,  // the replica is in sync with a leader, or has settled its transactions with the coordinator
  // ---- the rest of the log
  records_missing,   // it lacks records that another replica can probably serve
  records_resolved,  // they were repaired or deleted, or no other replica has them
  // ---- the report to the controller
  reported_loss,
  reported_unusable,
  report_recorded,
  // ---- the disk
  write_failed,
  write_succeeded,
  move_announced,  // the metadata is to say that the log may be in any data directory
  move_ended,
};

class health {
 public:
  void apply(health_event event) noexcept;
  missing_ranges& missing() noexcept { return missing_; }
  const missing_ranges& missing() const noexcept { return missing_; }

  // The replica must not lead until the controller has recorded the fault.
  bool has_unreported_fault() const noexcept { return unreported_ != fault::none; }
  bool has_unreported_loss() const noexcept { return unreported_ == fault::lost_records; }
  // Its open transactions may lack records or markers (broker::lost_markers).
  bool has_lost_tail() const noexcept { return tail_ >= tail_state::truncated; }
  // The only replica has lost synced records, and has not led since.
  bool needs_backup() const noexcept { return tail_ == tail_state::awaits_backup; }
  // It has truncated records to fetch them again, and still lacks some. An earlier fetch can put it into the ISR
  // meanwhile, so it reports a loss if it is elected.
  bool lacks_discarded(offset log_end) const noexcept;
  // Whether only this process knows that the log may be incomplete. Its shutdown must then not count as clean.
  bool has_unresolved_loss(offset log_end, bool has_open_transaction) const noexcept;
  // Another replica would be a better leader.
  bool is_incomplete() const noexcept { return is_incomplete_; }
  // Other replicas take over where possible.
  bool is_unwritable() const noexcept { return is_unwritable_; }
  bool is_move_announced() const noexcept { return is_move_announced_; }

 private:
  enum class fault : std::uint8_t { none, unusable, lost_records };
  // A lost tail is no missing_range, because nothing shows where it ended.
  enum class tail_state : std::uint8_t { complete, unverified, truncated, awaits_backup };

  missing_ranges missing_;
  fault unreported_ = fault::none;
  tail_state tail_ = tail_state::complete;
  bool is_incomplete_ = false;
  bool is_unwritable_ = false;
  bool is_move_announced_ = false;
};

}  // namespace jackdaw::replica
