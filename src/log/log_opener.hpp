// The steps of opening a log, and what they share.
#pragma once

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/log/partition_log.hpp"
#include "log_state.hpp"
#include "recovery.hpp"
#include "tiered_marker.hpp"

namespace jackdaw::log {

struct log_opener {
  disk& d;
  open_options& options;
  recovery_report& report;
  partition_log& log;
  directory_content content;
  leader_epochs noted_epochs{};  // from the checkpoint; complete below the recovery point
  std::optional<tiered_marker> tiered{};
  offset unlisted_until{0};                // the import boundary, if the gaps below it are not stored yet
  std::optional<imported_end> imported{};  // only at the first open after an import
  offset journal_end = no_offset;          // of the entries that the journal has for this log

  partition_log::state& state() { return *log.state_; }
  leader_epochs& epochs() { return log.epochs_; }
  std::uint32_t interval() const { return static_cast<std::uint32_t>(log.config_->index_interval_bytes); }
  offset synced_end() const {
    return std::min(options.recovery_point, content.recovery_limit.value_or(offset{INT64_MAX}));
  }

  result<void> open();
  result<void> check_metadata();
  result<void> restore_lost_segments();
  bool has_added_segment() const;
  result<void> take_handed_over();
  void resume_restore();
  void find_journal_entries();
  result<void> resume_journal();
  result<void> load_tiered_marker();
  void set_start_offsets();
  result<void> load_imported_end();
  result<void> verify_imported_end(offset end);
  error incomplete_import(offset end, const std::string& cause) const;
  result<void> load_epochs();
  bool truncate_epochs();
  result<void> load_removals();
  result<void> load_arrivals();
  result<std::optional<std::vector<offset_range>>> load_imported_gaps(offset boundary) const;
  void store_imported_gaps();
  bool has_only_imported_gap(const segment& s, std::span<const offset_range> gaps) const;
  result<void> expect_no_gaps();
  result<void> find_segments();
  result<void> open_segments();
  result<void> recover_segments();
  void drop_unsafe_snapshots();
  result<void> finish_opening();
  void note_loss();
  void say(const std::string& what);
};

}  // namespace jackdaw::log
