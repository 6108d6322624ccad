#include "recovery_rules.hpp"

#include <algorithm>
#include <array>

namespace jackdaw::log {
namespace {

bool is_corrupt_batch(const segment_facts& s, const expected_log& log) {
  // A base offset that is too high is noticed only at the next batch.
  const offset intact_end = s.fault == batch_fault::invalid_offsets ? s.base : s.end;
  return s.fault != batch_fault::none && log.can_repair && !s.is_salvaged && intact_end < log.complete_below;
}

// The bytes may be the only copy, and readable later.
bool is_unreadable(const segment_facts& s, const expected_log& /*log*/) { return s.fault == batch_fault::unreadable; }

bool is_intact_segment(const segment_facts& s, const expected_log& /*log*/) {
  return s.fault == batch_fault::none && !s.has_gap();
}

bool ends_in_gap(const segment_facts& s) { return s.fault == batch_fault::none && s.has_gap(); }

bool is_missing_segment(const segment_facts& s, const expected_log& log) {
  return ends_in_gap(s) && s.must_reach_next && !log.imported && s.next_base <= log.complete_below;
}

// Kafka's compaction leaves gaps between segments, and so does the truncation of a compacted log. In an imported log,
// they can be above the recovery point, and they remain if the topic is no longer compacted. An index entry inside such
// a gap shows a loss instead.
bool is_explained_gap(const segment_facts& s, const expected_log& log) {
  if (!ends_in_gap(s) || s.last_indexed >= s.end) return false;
  return s.is_imported_gap || ((log.is_compacted || log.can_repair) && s.next_base <= log.complete_below);
}

// Whether the log would end before records that Kafka would have kept. After an unclean shutdown, Kafka's recovery also
// truncates at a batch that is incomplete or has a wrong CRC.
bool is_incomplete_import(const segment_facts& s, const expected_log& log) {
  if (!log.imported || !(s.is_last() || s.has_gap())) return false;
  return log.imported->is_exact ? s.end < log.imported->end : s.fault != batch_fault::invalid_bytes;
}

bool is_unexplained_gap(const segment_facts& s, const expected_log& /*log*/) { return ends_in_gap(s); }

bool is_old_format(const segment_facts& s, const expected_log& /*log*/) { return s.is_legacy; }

bool is_unused_space(const segment_facts& s, const expected_log& log) {
  return s.is_last() && s.is_preallocated && s.end >= log.complete_below;
}

// No valid batch follows a torn write, except that of a segment which continues the valid ones.
bool is_torn_write(const segment_facts& s, const expected_log& log) {
  return !log.was_clean && !s.has_gap() && !(s.is_last() && s.has_valid_batch);
}

struct recovery_rule {
  bool (*applies)(const segment_facts&, const expected_log&);
  recovery_step step;
};

// The first rule that applies decides.
constexpr std::array recovery_rules{
    recovery_rule{is_corrupt_batch, {"corrupt batch", recovery_action::keep_corrupt_ranges}},
    recovery_rule{is_unreadable, {"read error", recovery_action::fail}},
    recovery_rule{is_intact_segment, {"intact", recovery_action::keep}},
    recovery_rule{is_missing_segment, {"missing segment", recovery_action::keep}},
    recovery_rule{is_explained_gap, {"explained gap", recovery_action::keep}},
    recovery_rule{is_incomplete_import, {"incomplete import", recovery_action::reject_import}},
    recovery_rule{is_unexplained_gap, {"unexplained gap", recovery_action::quarantine}},
    recovery_rule{is_old_format, {"old format", recovery_action::reject_format}},
    recovery_rule{is_unused_space, {"preallocated space", recovery_action::trim}},
    recovery_rule{is_torn_write, {"torn write", recovery_action::truncate}},
};

}  // namespace

scan_depth decide_scan(const listed_segment& s, const expected_log& log) noexcept {
  if (!s.next_base) return scan_depth::batches;
  // A segment that ends at the recovery point can have unsynced bytes after its end, and an empty segment does not show
  // where the previous one ends.
  if (*s.next_base < log.complete_below && s.is_indexed && !s.is_next_empty) return scan_depth::none;
  return s.is_empty && !log.imported && *s.next_base <= log.complete_below ? scan_depth::indexes : scan_depth::batches;
}

recovery_step decide_recovery(const segment_facts& s, const expected_log& log) noexcept {
  const auto* rule = std::ranges::find_if(recovery_rules, [&](const auto& one) { return one.applies(s, log); });
  return rule != recovery_rules.end() ? rule->step : recovery_step{"corrupt tail", recovery_action::quarantine};
}

}  // namespace jackdaw::log
