#include "jackdaw/link/completeness.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <numeric>

#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/utf8.hpp"

namespace jackdaw::link {
namespace {

struct omission_labels {
  std::string_view name;
  std::string_view of_all;
  std::string_view of_one;
  std::string_view of_several;
};

constexpr std::array<omission_labels, omission_kind_count> labels_by_kind{{
    {"source", "Source", "Source", "Source"},
    {"topic", "Topics", "Topic", "Topics"},
    {"records", "Records", "Records of", "Records of"},
    {"config", "Configs", "Configs of", "Configs of"},
    {"group", "Groups", "Group", "Groups"},
    {"acl", "ACLs", "ACL", "ACLs"},
    {"quota", "Quotas", "Quota", "Quotas"},
    {"schema", "Schemas", "Subject", "Subjects"},
    {"unchecked", "Not checked", "Not checked:", "Not checked:"},
    {"source_only", "Records only at the source", "Records only at the source in", "Records only at the source in"},
}};

// A kind from a later release counts as `source`.
std::size_t index_of_kind(omission_kind kind) noexcept {
  const auto index = static_cast<std::uint8_t>(kind);
  return index < omission_kind_count ? index : 0;
}

// Applying it again changes nothing, so each broker on the way can do so.
std::string printable_prefix(std::string_view text, std::size_t bytes_max) {
  std::string out;
  append_escaped(out, text, quote_escaping::off, 2 * bytes_max);
  if (out.size() <= bytes_max) return out;
  return std::string(utf8_prefix(out, bytes_max - 3)) + "...";
}

// "Groups a, b and 7 more"
std::string heading_of_names(const omission_labels& labels, const std::vector<std::string_view>& names) {
  constexpr std::size_t shown_max = 10;
  if (names.front().empty()) return std::string(labels.of_all);
  std::string out(names.size() == 1 ? labels.of_one : labels.of_several);
  for (std::size_t i = 0; i < std::min(names.size(), shown_max); ++i) out.append(i == 0 ? " " : ", ").append(names[i]);
  if (names.size() > shown_max) out += " and " + std::to_string(names.size() - shown_max) + " more";
  return out;
}

omission_kind kind_of_part(comparison::part of) noexcept {
  if (of == comparison::part::offsets) return omission_kind::group;
  return of == comparison::part::schemas ? omission_kind::schema : omission_kind::source;
}

}  // namespace

std::string_view name_of(omission_kind kind) noexcept { return labels_by_kind[index_of_kind(kind)].name; }

bool names_topic(const omission& entry) noexcept {
  using enum omission_kind;
  constexpr std::array kinds{topic, records, config, unchecked, source_only};
  return !entry.name.empty() && std::ranges::count(kinds, entry.kind) != 0;
}

bool is_about_source_only_records(const omission& entry) noexcept {
  return entry.kind == omission_kind::source_only || (entry.kind == omission_kind::unchecked && !entry.name.empty());
}

void completeness_report::add(std::vector<omission> more) {
  constexpr std::size_t name_bytes_max = 300;
  constexpr std::size_t reason_bytes_max = 1000;
  for (auto& entry : more) entry.kind = static_cast<omission_kind>(index_of_kind(entry.kind));
  std::ranges::move(entries, std::back_inserter(more));
  entries.clear();
  std::ranges::sort(more);
  more.erase(std::unique(more.begin(), more.end()), more.end());
  std::array<std::size_t, omission_kind_count> listed{};
  for (const auto& entry : more) {
    if (++listed[index_of_kind(entry.kind)] > omissions_per_kind_max) {
      count_unlisted(entry.kind, 1);
    } else {
      entries.push_back(
          {entry.kind, printable_prefix(entry.name, name_bytes_max), printable_prefix(entry.reason, reason_bytes_max)});
    }
  }
}

void completeness_report::count_unlisted(omission_kind kind, std::int64_t count) {
  auto& sum = unlisted[index_of_kind(kind)];
  sum += static_cast<std::int32_t>(std::clamp<std::int64_t>(count, 0, INT32_MAX - sum));
}

std::int64_t completeness_report::total() const noexcept {
  return std::accumulate(unlisted.begin(), unlisted.end(), static_cast<std::int64_t>(entries.size()));
}

std::int64_t completeness_report::known_omissions() const noexcept {
  return total() - std::ranges::count(entries, omission_kind::unchecked, &omission::kind) -
         unlisted[index_of_kind(omission_kind::unchecked)];
}

std::string_view completeness_report::status() const noexcept {
  if (known_omissions() != 0) return "incomplete";
  return age_ms < 0 || total() != 0 ? "unknown" : "complete";
}

std::vector<std::string> grouped_lines(const completeness_report& report) {
  std::vector<std::string> lines;
  for (std::size_t kind = 0; kind < omission_kind_count; ++kind) {
    std::map<std::string_view, std::vector<std::string_view>> names_by_reason;
    for (const auto& entry : report.entries) {
      if (index_of_kind(entry.kind) == kind) names_by_reason[entry.reason].push_back(entry.name);
    }
    const auto& labels = labels_by_kind[kind];
    for (const auto& [reason, names] : names_by_reason)
      lines.push_back(heading_of_names(labels, names) + ": " + std::string(reason));
    if (const auto rest = report.unlisted[kind]; rest > 0)
      lines.push_back(std::string(labels.of_all) + ": " + counted(static_cast<std::uint64_t>(rest), "omission") +
                      " not listed");
  }
  return lines;
}

void comparison::record(part of, std::vector<omission> found, time_point now) {
  findings_of(of) = {now, std::move(found), {}};
}

void comparison::record_failure(part of, std::vector<omission> found, std::string_view error) {
  found.push_back({kind_of_part(of), {}, "the last attempt failed: " + std::string(error)});
  findings_of(of).of_failure = std::move(found);
}

void comparison::replace_entries(part of, std::vector<omission> found) { findings_of(of).known = std::move(found); }

completeness_report comparison::report(time_point now) const {
  std::vector<omission> all;
  auto oldest = now;
  for (const auto& one : parts_) {
    all.insert(all.end(), one.known.begin(), one.known.end());
    all.insert(all.end(), one.of_failure.begin(), one.of_failure.end());
    oldest = std::min(oldest, one.at.value_or(now));
  }
  completeness_report out;
  out.add(std::move(all));
  if (std::ranges::all_of(parts_, [](const findings& one) { return one.at.has_value(); }))
    out.age_ms = std::chrono::duration_cast<std::chrono::milliseconds>(now - oldest).count();
  return out;
}

}  // namespace jackdaw::link
