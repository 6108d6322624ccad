// Applies an opening plan (opening_rules.hpp) to a log. The options, the facts and the plan do not change meanwhile.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/log/partition_log.hpp"
#include "log_state.hpp"
#include "opening_rules.hpp"

namespace jackdaw::log {

struct log_opener {
  disk& d;
  const open_options& options;
  const directory_content& content;
  const offset journal_end;  // of the entries that the journal has for this log
  const opening_plan& plan;
  recovery_report& report;
  partition_log& log;
  leader_epochs noted_epochs{};  // from the checkpoint; complete below the recovery point
  offset unlisted_until{0};      // the import boundary, if the gaps below it are not stored yet

  static result<void> create(partition_log& log);
  static result<void> open(partition_log& log, const open_options& options, recovery_report& report);

  partition_log::state& state() { return *log.state_; }
  leader_epochs& epochs() { return log.epochs_; }
  std::uint32_t interval() const { return static_cast<std::uint32_t>(log.config_->index_interval_bytes); }
  bool was_clean() const { return plan.expected.was_clean; }

  result<void> apply();
  result<void> store_topic_id();
  result<void> open_empty();
  result<void> resume_journal();
  result<void> update_tiered_marker();
  void set_start_offsets();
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
  result<void> find_segments(std::span<const offset> bases);
  result<void> open_segments(std::span<const offset> bases);
  result<void> recover_segments();
  void drop_unsafe_snapshots();
  result<void> finish_opening();
  void note_loss();
  void say(const std::string& what);
};

}  // namespace jackdaw::log
