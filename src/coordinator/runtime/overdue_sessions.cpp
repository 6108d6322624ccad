#include "jackdaw/coordinator/runtime/overdue_sessions.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <type_traits>
#include <utility>
#include <variant>

#include "jackdaw/coordinator/runtime/stored_kinds.hpp"

namespace jackdaw::coordinator {
namespace {

// A crash loses the time since the last report.
constexpr duration session_report_interval = std::chrono::milliseconds(500);
// For nodes that restarted from a snapshot.
constexpr duration full_report_interval = std::chrono::seconds(5);
// Bounds a report. Further members are reported as the first ones expire.
constexpr std::size_t overdue_bytes_max = std::size_t{1} << 20;
// Lets heartbeats that waited for the election arrive.
constexpr duration inherited_session_min = std::chrono::seconds(1);
constexpr std::size_t scans_per_pass = 16;
constexpr std::size_t groups_per_scan_min = 1024;

// Clients send heartbeats every 3 seconds by default, or at least three times per session timeout.
duration overdue_after(duration session_timeout) {
  return std::max<duration>(session_timeout / 3, std::chrono::seconds(3)) + std::chrono::milliseconds(500);
}

// Normally above the default heartbeat intervals. While controllers change faster, no member would reach that.
duration unseen_after(duration previous_tenure) {
  return std::clamp<duration>(previous_tenure / 2, std::chrono::milliseconds(500), std::chrono::seconds(6));
}

std::size_t reported_bytes(std::string_view group, std::string_view member) {
  return group.size() + member.size() + 12;
}

template <class Group>
const auto& session_map(const Group& group) {
  if constexpr (std::is_same_v<Group, classic_group>) {
    return group.members();
  } else {
    return group.sessions();
  }
}

// A session does not expire while the member waits for a rebalance.
template <class Session>
time_point expiry_of(const Session& s) {
  if constexpr (std::is_same_v<Session, classic_group::member>) {
    if (s.joining != no_waiter || s.syncing != no_waiter) return time_point::max();
  }
  return s.expires;
}

std::optional<time_point> find_expiry(const group_kind& kind, const std::string& member) {
  return std::visit(
      [&member](const auto& group) -> std::optional<time_point> {
        const auto found = session_map(group).find(member);
        if (found == session_map(group).end()) return std::nullopt;
        return expiry_of(found->second);
      },
      kind);
}

bool is_stored_member(const group_entry* entry, const std::string& member) {
  if (entry == nullptr) return false;
  if (entry->kind() != nullptr)
    return std::visit([&member](const auto& state) { return state.find(member) != nullptr; }, entry->kind()->state);
  return entry->stored() != nullptr &&
         std::ranges::any_of(entry->stored()->members, [&member](const auto& m) { return m.member_id == member; });
}

}  // namespace

overdue_sessions::overdue_sessions(group_runtime& groups, const inherited_sessions& inherited, raft_term term,
                                   time_point now)
    : groups_(groups),
      started_(now),
      unseen_after_(unseen_after(inherited.previous_tenure)),
      reported_at_(now),
      repeated_at_(now) {
  auto& live = groups_.live_;
  for (const auto& [key, remaining] : inherited.remaining) {
    const auto at = live.find(key.first);
    const auto full = at != live.end() ? find_expiry(at->second.kind, key.second) : std::nullopt;
    if (!full) continue;
    const auto expires = std::min(*full, now + std::max(remaining, inherited_session_min));
    std::visit([&, &member = key.second](auto& g) { g.shorten_session(member, expires); }, at->second.kind);
    groups_.schedule(at);
    add(key.first, key.second, expires);
  }
  if (live.size() <= groups_per_scan_min) return;
  // Each term starts elsewhere, so that short terms do not always miss the same groups.
  const auto part = static_cast<std::size_t>(term.value()) * 7 % scans_per_pass;
  cursor_ = std::next(live.begin(), static_cast<std::ptrdiff_t>(live.size() * part / scans_per_pass))->first;
}

void overdue_sessions::add(const std::string& group, const std::string& member, time_point expires) {
  const auto bytes = reported_bytes(group, member);
  if (overdue_bytes_ + bytes > overdue_bytes_max || !overdue_[group].try_emplace(member, expires).second) return;
  overdue_bytes_ += bytes;
  next_.changes.insert_or_assign({group, member}, expires - started_);
}

void overdue_sessions::scan(time_point now) {
  for (auto at = overdue_.begin(); at != overdue_.end();) review(std::string((at++)->first));
  const auto& live = groups_.live_;
  auto at = live.lower_bound(cursor_);
  for (auto left = std::clamp(groups_per_scan_min, live.size() / scans_per_pass, live.size()); left != 0; --left) {
    if (at == live.end()) at = live.begin();
    find_overdue(at->first, at->second.kind, now);
    ++at;
  }
  cursor_ = at != live.end() ? at->first : std::string();
}

void overdue_sessions::find_overdue(const std::string& group, const group_kind& kind, time_point now) {
  std::visit(
      [&](const auto& g) {
        for (const auto& [member, s] : session_map(g)) {
          if (expiry_of(s) == time_point::max()) continue;
          const auto usual = overdue_after(s.expires - s.renewed);
          if (now - s.renewed >= (s.renewed <= started_ ? std::min(usual, unseen_after_) : usual))
            add(group, member, s.expires);
        }
      },
      kind);
}

void overdue_sessions::review(std::string_view group) {
  const auto listed = overdue_.find(group);
  if (listed == overdue_.end()) return;
  const auto live = groups_.live_.find(group);
  std::erase_if(listed->second, [&](const auto& entry) {
    const auto& [member, expires] = entry;
    const auto current = live != groups_.live_.end() ? find_expiry(live->second.kind, member) : std::nullopt;
    // A classic group stores a removal only when the rebalance completes. Until then, a failover restores the member.
    if (current ? *current == expires : is_stored_member(groups_.committed().find(group), member)) return false;
    overdue_bytes_ -= reported_bytes(group, member);
    next_.changes.insert_or_assign({listed->first, member}, std::nullopt);
    unsent_.insert(listed->first);
    return true;
  });
  if (listed->second.empty()) overdue_.erase(listed);
}

const std::string* overdue_sessions::after_request() {
  const auto& group = groups_.at_work_;
  review(group);
  return awaited_report(group) != 0 ? &group : nullptr;
}

std::uint64_t overdue_sessions::awaited_report(std::string_view group) const {
  if (unsent_.contains(group)) return proposed_ + 1;
  return in_flight_.contains(group) ? proposed_ : 0;
}

std::optional<session_report> overdue_sessions::due_report(time_point now) const {
  const bool is_time = !overdue_.empty() && now - reported_at_ >= session_report_interval;
  if (is_report_in_flight_ || (next_.changes.empty() && !is_time)) return std::nullopt;
  auto report = next_;
  report.elapsed = now - started_;
  if (now - repeated_at_ < full_report_interval) return report;
  for (const auto& [group, members] : overdue_) {
    for (const auto& [member, expires] : members) report.changes.try_emplace({group, member}, expires - started_);
  }
  return report;
}

void overdue_sessions::report_proposed(time_point now) {
  ++proposed_;
  is_report_in_flight_ = true;
  in_flight_ = std::exchange(unsent_, {});
  next_.changes.clear();
  reported_at_ = now;
  if (now - repeated_at_ >= full_report_interval) repeated_at_ = now;
}

std::uint64_t overdue_sessions::report_committed() {
  is_report_in_flight_ = false;
  in_flight_.clear();
  return proposed_;
}

}  // namespace jackdaw::coordinator
