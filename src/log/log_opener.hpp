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

  partition_log::state& state() { return *log.state_; }
  std::uint32_t interval() const { return static_cast<std::uint32_t>(log.config_->index_interval_bytes); }

  result<void> open();
  result<void> check_metadata();
  result<void> restore_lost_segments();
  bool has_added_segment() const;
  result<void> take_handed_over();
  void resume_restore();
  result<void> load_tiered_marker();
  void set_start_offsets();
  result<void> load_imported_end();
  result<void> verify_imported_end(offset end);
  error incomplete_import(offset end, const std::string& cause) const;
  bool drops_imported_records(offset end, const segment_check& checked) const;
  result<void> load_epochs();
  bool truncate_epochs();
  result<void> load_removals();
  result<std::optional<std::vector<offset_range>>> load_imported_gaps(offset boundary) const;
  void store_imported_gaps();
  bool has_only_imported_gap(const segment& s, std::span<const offset_range> gaps) const;
  result<void> expect_no_gaps();
  result<void> find_segments();
  result<void> open_segments();
  result<bool> is_emptied_segment(std::size_t index);
  result<void> recover_segments();
  result<bool> recover(std::size_t index);
  result<segment_check> check_batches(std::size_t index, std::uint64_t file_size);
  result<bool> keep_complete_batches(std::size_t index, std::uint64_t position, std::uint64_t file_size,
                                     bool corrects_epochs);
  result<corrupt_range> complete_part(std::size_t index, corrupt_range range, std::uint64_t file_size);
  offset_bounds bounds_of(std::size_t index) const;
  result<void> note_intact_batches(std::size_t index, std::uint64_t end_position, bool corrects_epochs);
  result<offset> last_indexed_offset(std::size_t index);
  result<bool> keeps_gap(const segment& before, offset to, offset last_indexed);
  void restore_epochs_from(offset start);
  void drop_unsafe_snapshots();
  offset next_records(std::size_t index) const;
  void remove_overtaken(std::size_t index);
  result<void> cut(segment& s, std::uint64_t file_size, const segment_check& checked, bool is_last, bool continued);
  result<void> copy_aside(segment& s, std::uint64_t from, std::uint64_t to);
  result<void> put_aside_from(std::size_t index);
  result<void> finish_opening();
  void note_loss();
  void say(const std::string& what);
};

}  // namespace jackdaw::log
