#include "jackdaw/admin/log_story.hpp"

#include <algorithm>
#include <cstdio>

#include <sstream>
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/counted.hpp"

namespace jackdaw::admin {

namespace {

using outlook = protocol::log_outlook;

std::string bytes(std::int64_t count) { return format_bytes(static_cast<double>(count)); }

// "2024-05-01T10:20:30.123Z (in 3 h 5 min)"
std::string when(std::int64_t at_ms, std::int64_t now_ms) {
  const std::int64_t distance = at_ms - now_ms;
  return format_time(at_ms) + (distance >= 0 ? " (in " + format_long_duration(distance) + ")"
                                             : " (" + format_long_duration(-distance) + " ago)");
}

std::string ratio(double value) {
  char text[32];
  std::snprintf(text, sizeof text, "%.2f", value);
  return text;
}

std::string tell_active(const outlook& o) {
  if (o.active_size_bytes == 0) return {};
  std::string out = "  the active segment starts at offset " + std::to_string(o.active_base_offset) + " (" +
                    bytes(o.active_size_bytes) + "); it rolls at " + bytes(o.segment_bytes) + " (segment.bytes)";
  if (o.active_rolls_at_ms >= 0) out += ", or " + when(o.active_rolls_at_ms, o.asked_at_ms);
  return out + '\n';
}

std::string describe_oldest_transaction(const outlook& o) {
  if (o.transactions.empty()) return "a transaction has just completed";
  const auto& first = o.transactions.front();
  return "producer " + std::to_string(first.producer_id) + " (epoch " + std::to_string(first.producer_epoch) +
         ") has had a transaction open since offset " + std::to_string(first.first_offset) +
         "; its last write was at " + when(first.last_write_ms, o.asked_at_ms);
}

std::string describe_retention(const std::string& prefix, std::int64_t ms, std::int64_t size_bytes) {
  return prefix + "retention.ms is " + (ms < 0 ? "unlimited" : format_long_duration(ms)) + ", " + prefix +
         "retention.bytes is " + (size_bytes < 0 ? "unlimited" : bytes(size_bytes));
}

std::string describe_local_reason(const outlook& o, std::string_view reason) {
  constexpr std::pair<std::string_view, const char*> fixed[] = {
      {"deletable", "about to be deleted"},
      {"active_segment", "the active segment is uploaded only after it rolls"},
      {"not_uploaded", "not uploaded; run this command against the leader for the reason"},
      {"upload_queued", "queued for upload"},
      {"uploading", "upload in progress"},
      {"copy_lag", "upload delayed by remote.copy.lag.ms and remote.copy.lag.bytes"},
      {"copy_disabled", "remote.log.copy.disable is true"},
      {"store_unverified",
       "this broker has not found the cluster marker in an object store. Run: jackdaw storage check-remote --config "
       "FILE"},
      {"sync", "uploaded, but not yet flushed to disk"},
      {"earlier_segment", "uploaded, but an earlier segment must be deleted first"},
      {"moving", "the log is moving to another data directory"},
  };
  for (const auto& [name, text] : fixed) {
    if (name == reason) return text;
  }
  if (reason == "upload_failed") return "upload failed and will be retried: " + std::string(o.tiered.upload_error);
  if (reason == "transaction") return "not uploaded: " + describe_oldest_transaction(o);
  if (reason == "high_watermark")
    return "not fully replicated: the high watermark is " + std::to_string(o.high_watermark);
  if (reason != "local_retention") return std::string(reason);
  return "uploaded; " + describe_retention("local.", o.tiered.local_retention_ms, o.tiered.local_retention_bytes);
}

std::string describe_tiers(const outlook& o) {
  const auto& t = o.tiered;
  std::string out = t.tiered_end_offset < 0
                        ? "  tiered storage has no records"
                        : "  tiered storage has the records up to offset " + std::to_string(t.tiered_end_offset) +
                              " (" + bytes(t.remote_bytes) + ")";
  out += "; the local log starts at offset " + std::to_string(t.local_start_offset) + '\n';
  for (const auto& range : t.local_ranges) {
    out += "  offsets " + std::to_string(range.base_offset) + " to " + std::to_string(range.end_offset) + " (" +
           counted(static_cast<std::uint64_t>(range.segment_count), "segment") + ", " + bytes(range.size_bytes) +
           ") are still local: " + describe_local_reason(o, range.reason);
    if (range.expires_at_ms >= 0) out += "; the first segment expires at " + when(range.expires_at_ms, o.asked_at_ms);
    out += '\n';
  }
  if (o.deletes)
    out += "  for both tiers together, " + describe_retention("", o.retention_ms, o.retention_bytes) + '\n';
  return out;
}

std::string tell_deletion(const outlook& o, bool is_mirror) {
  if (o.tiered.local_start_offset >= 0) return describe_tiers(o);
  if (!o.deletes) return "  retention does not apply: cleanup.policy does not include delete\n";
  if (o.oldest_end_offset < 0) return "  no segments to delete\n";
  const std::string oldest = "the oldest segment, up to offset " + std::to_string(o.oldest_end_offset) + " (" +
                             bytes(o.oldest_size_bytes) + "),";
  if (o.oldest_end_offset > o.high_watermark)
    return "  " + oldest + " is retained until all in-sync replicas have it: the high watermark is " +
           std::to_string(o.high_watermark) + '\n';
  const std::string deleted = "  " + oldest + (is_mirror ? " can be deleted " : " will be deleted ");
  const std::int64_t left = o.size_bytes - o.oldest_size_bytes;
  if (o.retention_bytes >= 0 && left >= o.retention_bytes)
    return deleted + "at the next retention check: without it the log still has " + bytes(left) +
           ", and retention.bytes is " + bytes(o.retention_bytes) + '\n';
  std::string out;
  if (o.oldest_goes_at_ms >= 0) {
    out += deleted +
           (o.oldest_goes_at_ms <= o.asked_at_ms ? "at the next retention check"
                                                 : when(o.oldest_goes_at_ms, o.asked_at_ms)) +
           ": its largest timestamp or last arrival is " + format_time(o.oldest_newest_ms) + ", and retention.ms is " +
           format_long_duration(o.retention_ms) + '\n';
  }
  if (o.retention_bytes >= 0)
    out += "  size-based retention starts after another " + bytes(o.retention_bytes - left) + ": retention.bytes is " +
           bytes(o.retention_bytes) + '\n';
  return out.empty() ? "  retention is unlimited: retention.ms and retention.bytes are -1\n" : out;
}

// The broker reports unlimited retention for an unprotected mirror, so a limit implies deletion protection.
std::string describe_mirror_deletion(const outlook& o) {
  if (o.retention_ms < 0 && o.retention_bytes < 0)
    return "  unless it has deletion protection, this mirror deletes the records that its source has deleted\n";
  return "  this protected mirror deletes a record only when its source has deleted it and its own retention has "
         "passed\n";
}

std::string tell_bound(const outlook& o) {
  const std::string from = "  records from offset " + std::to_string(o.cleanable_to) + " cannot be compacted yet: ";
  if (o.held_by == "active_segment") return from + "they are in the active segment\n";
  if (o.held_by == "high_watermark")
    return from + "not all in-sync replicas have them; the high watermark is " + std::to_string(o.high_watermark) +
           '\n';
  if (o.held_by == "sync") return from + "they have not been flushed to disk\n";
  if (o.held_by == "min_lag")
    return from + "they are newer than min.compaction.lag.ms, " + format_long_duration(o.min_lag_ms) + '\n';
  if (o.held_by != "transaction") return from + std::string(o.held_by) + '\n';
  return from + describe_oldest_transaction(o) + '\n';
}

std::string tell_due(const outlook& o) {
  if (!o.uncleanable_because.empty()) return "  the log is uncleanable: " + std::string(o.uncleanable_because) + '\n';
  if (!o.is_cleaner_enabled)
    return "  the log cleaner is disabled: log.cleaner.enable is false or log.cleaner.threads is 0\n";
  if (o.is_running) return "  compaction is in progress\n";
  if (o.dirty_bytes == 0) return {};
  const std::string now = "the dirty ratio is " + ratio(dirty_ratio(o)) + " (" + bytes(o.dirty_bytes) + ")";
  if (o.is_due) return "  compaction is queued: " + now + '\n';
  std::string out = "  compaction starts above a dirty ratio of " + ratio(o.min_dirty_ratio) +
                    " (min.cleanable.dirty.ratio): " + now + '\n';
  if (o.due_at_ms >= 0) out += "  or at " + when(o.due_at_ms, o.asked_at_ms) + ", because of max.compaction.lag.ms\n";
  return out;
}

std::string tell_compaction(const outlook& o) {
  if (!o.compacts) return {};
  return "  compacted up to offset " + std::to_string(o.cleaned_to) + '\n' + tell_due(o) + tell_bound(o) +
         "  tombstones are retained for " + format_long_duration(o.tombstones_kept_ms) +
         " after their first compaction (delete.retention.ms)\n";
}

std::string describe_cleanup(const outlook& o, bool is_mirror) {
  return tell_active(o) + tell_deletion(o, is_mirror) + (is_mirror && o.deletes ? describe_mirror_deletion(o) : "") +
         tell_compaction(o);
}

}  // namespace

std::string format_long_duration(std::int64_t ms) {
  struct unit {
    std::int64_t ms;
    const char* name;
  };
  constexpr unit units[] = {{86'400'000, " d"}, {3'600'000, " h"}, {60'000, " min"}, {1000, " s"}, {1, " ms"}};
  std::string out;
  for (std::size_t i = 0; i < std::size(units); ++i) {
    if (ms < units[i].ms) continue;
    out = std::to_string(ms / units[i].ms) + units[i].name;
    const bool has_next = i + 1 < std::size(units) && ms % units[i].ms >= units[i + 1].ms;
    if (has_next) out += ' ' + std::to_string(ms % units[i].ms / units[i + 1].ms) + units[i + 1].name;
    return out;
  }
  return "0 ms";
}

std::string tell(std::string_view partition, const outlook& o, bool is_mirror) {
  return std::string(partition) + ": offsets " + std::to_string(o.log_start_offset) + " to " +
         std::to_string(o.log_end_offset) + (o.tiered.local_start_offset < 0 ? " in " : " with ") +
         counted(static_cast<std::uint64_t>(o.segment_count),
                 o.tiered.local_start_offset < 0 ? "segment" : "local segment") +
         ", " + bytes(o.size_bytes) + '\n' + describe_cleanup(o, is_mirror);
}

double dirty_ratio(const outlook& o) {
  const auto all = static_cast<double>(o.clean_bytes + o.dirty_bytes);
  return all == 0 ? 0 : static_cast<double>(o.dirty_bytes) / all;
}

std::vector<std::string> retention_sentences(const outlook& o, bool is_mirror) {
  std::istringstream text(describe_cleanup(o, is_mirror));
  std::vector<std::string> out;
  for (std::string line; std::getline(text >> std::ws, line);) out.push_back(line);
  return out;
}

}  // namespace jackdaw::admin
