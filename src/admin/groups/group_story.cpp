#include "jackdaw/admin/group_story.hpp"

#include <algorithm>
#include <cstdio>
#include <map>
#include <string_view>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/assigned_groups.hpp"
#include "jackdaw/base/counted.hpp"

namespace jackdaw::admin {

namespace {

using rebalance = protocol::group_history::rebalance;
using rebalance_cause = protocol::group_history::cause;

constexpr std::size_t causes_listed_max = 5;  // one by one; the others are counted

struct wording {
  std::string_view kind;
  const char* one;
  const char* many;
};
constexpr wording wordings[] = {
    {"joined", "joined", "joined"},
    {"joined_again", "rejoined", "rejoined"},
    {"left", "left", "left"},
    {"session_over", "sent no heartbeat within its session timeout", "sent no heartbeats"},
    {"did_not_join", "did not rejoin within the rebalance timeout", "did not rejoin within the rebalance timeout"},
    {"did_not_sync", "joined, but did not send SyncGroup in time", "did not send SyncGroup in time"},
    {"did_not_revoke", "did not revoke its partitions in time", "did not revoke their partitions in time"},
    {"topics_changed", "topics were created or deleted, or partitions were added", "topic changes"},
    {"protocols_changed", "changed its subscription", "changed their subscriptions"},
    {"store_failed", "sent an assignment that could not be stored", "sent assignments that could not be stored"},
    {"settings_changed", "the group's configuration changed", "configuration changes"},
    {"caught_up", "caught up on a warm-up task", "caught up on warm-up tasks"},
    {"rights_changed", "gained or lost topic permissions", "gained or lost topic permissions"}};

// What a newer broker may tell is told as it is.
std::string cause_text(std::string_view kind, bool is_many) {
  for (const auto& w : wordings)
    if (w.kind == kind) return is_many ? w.many : w.one;
  return std::string(kind);
}

std::string member_text(const rebalance_cause& c) {
  if (c.member_id.empty() && c.client_id.empty()) return {};
  if (c.client_id.empty()) return "member " + std::string(c.member_id);
  std::string text = "client " + std::string(c.client_id);
  if (!c.client_host.empty()) text += " at " + host_of(c.client_host);
  return text + " (" + std::string(c.member_id) + ")";
}

std::string tell_causes(const rebalance& r) {
  std::string out;
  const std::size_t shown_count = std::min(r.causes.size(), causes_listed_max);
  for (std::size_t i = 0; i < shown_count; ++i) {
    const rebalance_cause& c = r.causes[i];
    out += i == 0 ? "  because " : "  and     ";
    const std::string by = member_text(c);
    out += by + (by.empty() ? "" : " ") + cause_text(c.kind, false);
    if (!c.reason.empty()) out += ": " + std::string(c.reason);
    out += '\n';
  }
  std::map<std::string_view, std::size_t> others;
  for (std::size_t i = shown_count; i < r.causes.size(); ++i) ++others[r.causes[i].kind];
  for (const auto& [kind, count] : others) {
    out += "  and     " + std::to_string(count) + " more " + cause_text(kind, count != 1) + '\n';
  }
  return out;
}

std::string tell_times(const rebalance& r) {
  if (r.joined_after_ms >= 0 && r.member_count == 0) return "  the group is now empty\n";
  if (r.joined_after_ms < 0) return "  not all members have joined yet\n";
  std::string out = "  all members had joined after " + format_duration(r.joined_after_ms);
  if (r.synced_after_ms >= 0) {
    out += ", partitions were assigned after " + format_duration(r.synced_after_ms);
  } else {
    out += ", partitions are not assigned yet";
  }
  return out + '\n';
}

std::string tell_steps(const rebalance& r) {
  if (r.joined_after_ms < 0) return "  partitions are not assigned yet\n";
  if (r.member_count == 0) return "  the group is now empty\n";
  std::string out = "  partitions were assigned after " + format_duration(r.joined_after_ms);
  if (r.synced_after_ms < 0) return out + "; reconciliation is in progress or was superseded by the next rebalance\n";
  out += ", all members had reconciled after " + format_duration(r.synced_after_ms) + '\n';
  if (!r.slowest_member.empty() && r.member_count > 1) {
    out += "  the last to reconcile was " + std::string(r.slowest_member) + '\n';
  }
  return out;
}

std::string tell_what_moved(const rebalance& r) {
  if (r.partitions_assigned < 0) return {};
  return "  " + std::to_string(r.partitions_moved) + " of " +
         counted(static_cast<std::uint64_t>(r.partitions_assigned), "partition") + " moved to another member\n";
}

}  // namespace

std::string format_duration(std::int64_t ms) {
  if (ms < 1000) return std::to_string(ms) + " ms";
  if (ms >= 60'000) return std::to_string(ms / 60'000) + " min " + std::to_string(ms / 1000 % 60) + " s";
  char text[32];
  std::snprintf(text, sizeof text, "%.1f s", static_cast<double>(ms) / 1000);
  return text;
}

std::string tell(const rebalance& r, rebalance_style style) {
  const bool is_together = style == rebalance_style::together;
  std::string out = format_time(r.began_ms);
  out += r.generation < 0 ? "  in progress"
                          : (is_together ? "  led to generation " : "  led to epoch ") + std::to_string(r.generation);
  if (r.joined_after_ms >= 0) {
    out += " with " + counted(static_cast<std::uint64_t>(r.member_count), "member");
  }
  out += '\n' + tell_causes(r);
  if (!is_together) return out + tell_steps(r) + tell_what_moved(r);
  out += tell_times(r);
  if (!r.slowest_member.empty() && r.member_count > 1) {
    out += "  the last to join was " + std::string(r.slowest_member) + '\n';
  }
  for (const auto& member : r.dropped_members) {
    out += "  removed after the rebalance timeout: " + std::string(member) + '\n';
  }
  return out + tell_what_moved(r);
}

std::string rebalance_cause_text(std::string_view kind) { return cause_text(kind, false); }

}  // namespace jackdaw::admin
