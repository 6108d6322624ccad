#include "opening_rules.hpp"

#include <algorithm>

#include "jackdaw/log/journal_format.hpp"

namespace jackdaw::log {
namespace {

// The broker's clean shutdown does not count for a log that has other evidence of unsynced or unindexed batches.
bool was_closed_cleanly(const open_options& options, const log_facts& facts) {
  return options.clean_shutdown && facts.journal_end == no_offset && !facts.content.has_failed_sync &&
         !facts.has_added_segment;
}

bool is_tiered_marker_lost(const open_options& options, const log_facts& facts, offset log_start) {
  const auto& segments = facts.content.segments;
  const bool starts_remotely = options.has_remote_records && !segments.empty() && segments.front() > log_start;
  return !facts.tiered && (facts.content.has_tiered_marker || starts_remotely);
}

// A log start offset that is too low is raised by the metadata. One that is too high would hide remote records.
tiered_marker replacement_marker(const log_config& config) {
  return {.generation = config.remote_storage_enable ? config.remote_generation : -1};
}

bool continues_restore(const directory_content& content, offset log_start) {
  return !content.segments.empty() && !content.has_imported_end && content.restoring_until > log_start;
}

bool have_checkpoints_caught_up(const open_options& options, const handed_over& handed) {
  return options.recovery_point >= handed.recovery_point && options.log_start_offset >= handed.log_start &&
         options.cleaned_to >= handed.cleaned_to && options.high_watermark >= handed.high_watermark;
}

std::vector<std::string> leftovers_of(const open_options& options, const log_facts& facts, const opening_plan& plan) {
  const auto& content = facts.content;
  auto names = content.leftovers;
  if (content.has_moved && have_checkpoints_caught_up(options, facts.handed)) names.emplace_back(handed_over_name);
  if (content.restoring_until != plan.restoring_until)
    names.push_back(segment_file_name(content.restoring_until, restoring_suffix));
  if (content.journal != plan.journal) names.push_back(journal_id_file_name(content.journal));
  if (content.has_failed_sync && content.segments.empty()) names.emplace_back(sync_failed_name);
  return names;
}

}  // namespace

checkpoint_offsets newest_checkpoints(const open_options& options, const handed_over& handed) noexcept {
  return {.recovery_point = std::max(options.recovery_point, handed.recovery_point),
          .log_start = std::max(options.log_start_offset, handed.log_start),
          .cleaned_to = std::max(options.cleaned_to, handed.cleaned_to)};
}

opening_plan decide_opening(const open_options& options, const log_facts& facts) {
  const auto& content = facts.content;
  const auto checkpoints = newest_checkpoints(options, facts.handed);
  opening_plan plan{.repairs = facts.repairs, .topic_id = facts.topic_id.value_or(options.topic_id)};
  plan.writes_topic_id = !facts.topic_id && !options.topic_id.is_zero();
  plan.is_tiered_marker_lost = is_tiered_marker_lost(options, facts, checkpoints.log_start);
  plan.log_start = std::max(checkpoints.log_start, facts.tiered ? facts.tiered->log_start : offset{0});
  plan.cleaned_to = checkpoints.cleaned_to;
  if (!content.segments.empty()) {
    plan.tiered = plan.is_tiered_marker_lost ? replacement_marker(*options.config) : facts.tiered;
    plan.journal = content.journal;
  }
  if (continues_restore(content, plan.log_start)) plan.restoring_until = content.restoring_until;
  // Restored segments are synced, so the gap after them is no torn write, whatever the checkpoint says.
  plan.recovery_point = std::max(checkpoints.recovery_point, plan.restoring_until);
  plan.synced_end = std::min(plan.recovery_point, content.recovery_limit.value_or(plan.recovery_point));
  const bool was_clean = was_closed_cleanly(options, facts);
  plan.expected = {.complete_below = was_clean ? offset{INT64_MAX} : plan.synced_end,
                   .was_clean = was_clean,
                   .is_compacted = options.config->cleanup_compact,
                   .can_repair = options.keeps_corrupt_batches && !facts.imported,
                   .imported = facts.imported};
  plan.leftovers = leftovers_of(options, facts, plan);
  return plan;
}

std::vector<offset> decide_merged_segments(std::span<const surveyed_segment> segments, offset synced_end) {
  std::vector<offset> merged;
  for (std::size_t next = 1; next + 1 < segments.size(); ++next) {
    const auto end = segments[next - 1].overlap_end;
    // Only closed and synced segments are compacted. Later overlaps are truncations that a crash has undone.
    if (!end || *end > std::min(synced_end, segments.back().base)) continue;
    for (; segments[next].base < *end; ++next) {
      if (!segments[next].end || *segments[next].end > *end) break;  // it may have the only copy of later records
      merged.push_back(segments[next].base);
    }
  }
  return merged;
}

}  // namespace jackdaw::log
