#include "jackdaw/audit/report.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <utility>

namespace jackdaw::audit {
namespace {

bool is_same_operation(std::string_view a, std::string_view b) noexcept {
  return std::ranges::equal(a, b, [](unsigned char x, unsigned char y) { return std::tolower(x) == std::tolower(y); });
}

bool covers_resource(const resource& one, std::string_view type, std::string_view name) noexcept {
  if (one.type != type || name.empty()) return false;
  return one.pattern == wildcard_pattern ||
         (one.pattern == prefixed_pattern ? name.starts_with(one.name) : name == one.name);
}

bool has_resource(const record& entry, std::string_view type, std::string_view name) noexcept {
  return std::ranges::any_of(entry.resources, [&](const resource& one) { return covers_resource(one, type, name); });
}

std::string_view without_user_prefix(std::string_view principal) noexcept {
  return principal.substr(principal.starts_with("User:") ? 5 : 0);
}

}  // namespace

bool filter::matches(const record& entry) const {
  const auto is_operation = [&entry](const std::string& name) { return is_same_operation(name, entry.operation); };
  return overlaps(entry.time, std::max(entry.time, entry.last_time)) &&
         (topic.empty() || has_resource(entry, "topic", topic)) &&
         (group.empty() || has_resource(entry, "group", group)) &&
         (principal.empty() || without_user_prefix(principal) == without_user_prefix(entry.who.principal)) &&
         (operations.empty() || std::ranges::any_of(operations, is_operation)) &&
         (result.empty() || result == outcome_name(entry.result));
}

void summary::add(const record& entry, const filter& wanted) {
  if (entry.kind == record_kind::lifecycle) return;
  if (entry.resources.empty()) add_resource(entry, {});
  for (const auto& one : entry.resources) {
    const bool is_selected = covers_resource(one, "topic", wanted.topic) || covers_resource(one, "group", wanted.group);
    if (is_selected || (wanted.topic.empty() && wanted.group.empty())) add_resource(entry, one);
  }
}

void summary::add_resource(const record& entry, const resource& one) {
  const auto& who = entry.who;
  auto [at, is_new] = totals_.try_emplace(std::vector<std::string>{
      who.principal, who.host, who.client_id, std::string(path_name(who.path)), entry.operation, one.type, one.name,
      one.pattern, std::string(outcome_name(entry.result))});
  auto& total = at->second;
  if (is_new) {
    total = {.time = entry.time, .who = who, .operation = entry.operation, .result = entry.result, .count = 0};
    if (!one.type.empty()) total.resources.push_back(one);
  }
  total.count += entry.count;
  total.time = std::min(total.time, entry.time);
  total.last_time = std::max({total.last_time, entry.time, entry.last_time});
  if (one.type != "topic") return;
  for (const auto& range : entry.ranges) merge_range(total.ranges, range, SIZE_MAX);
}

std::vector<record> summary::totals() const {
  std::vector<record> all;
  for (const auto& one : totals_) all.push_back(one.second);
  return all;
}

void annotations::add(const record& entry, bool is_match) {
  if (is_match) matching_principals_.insert(entry.who.principal);
  if (is_match && entry.has_widened_ranges) has_widened_ranges_ = true;
  if (!entry.who.is_identified()) return;
  const auto& known = entry.who.identity;
  std::string text;
  for (const auto* part : {&known.full_name, &known.email, &known.user_name, &known.directory_id}) {
    if (!part->empty() && (part == &known.email || *part != known.email)) text += (text.empty() ? "" : ", ") + *part;
  }
  people_.emplace(entry.who.principal, std::move(text));
}

std::vector<std::string> annotations::lines() const {
  std::vector<std::string> all;
  for (const auto& one : people_) {
    if (matching_principals_.contains(one.first)) all.push_back(one.first + " signed in as " + one.second);
  }
  if (has_widened_ranges_) all.emplace_back("Some Produce ranges include offsets that other producers wrote");
  return all;
}

std::string format_ranges(const std::vector<offset_range>& ranges) {
  std::string text;
  for (std::size_t i = 0; i < ranges.size(); ++i) {
    const auto& range = ranges[i];
    const bool is_same_partition = i > 0 && ranges[i - 1].partition == range.partition;
    text += is_same_partition ? "," : fmt::format("{}{}:", i > 0 ? " " : "", range.partition.value());
    text += fmt::format("{}-{}", range.first.value(), range.last.value());
  }
  return text;
}

void coverage::add(const stored_record& stored) {
  auto& state = series_[{stored.source.cluster_id, stored.source.node.value(), stored.source.log_name}];
  const auto& entry = stored.entry;
  if (entry.kind == record_kind::lifecycle) add_lifecycle(state, entry);
  if (entry.operation == suppressed_operation && wanted_.overlaps(entry.time, entry.last_time))
    state.suppressed += entry.count;
  merge_range(state.sequences, {partition_id{}, offset{stored.sequence}, offset{stored.sequence}}, SIZE_MAX);
  ++state.records;
  // An aggregated record can begin before records that rotation has deleted, so only its end counts.
  state.first = std::min(state.first, entry.last_time);
  state.last = std::max(state.last, entry.last_time);
}

void coverage::add_lifecycle(series_state& state, const record& entry) const {
  const auto report = [&](timestamp_ms first, timestamp_ms last, const std::string& text) {
    if (wanted_.overlaps(first, last)) state.interruptions.push_back(text + ' ' + period(first, last));
  };
  if (entry.operation == stop_operation) {
    state.stopped_at = entry.time;
  } else if (entry.operation == start_operation) {
    if (const auto stopped = std::exchange(state.stopped_at, std::nullopt))
      report(*stopped, entry.time, "Node stopped or auditing disabled");
  } else if (entry.operation == unclean_stop_operation) {
    report(state.records == 0 ? entry.time : state.last, entry.time, "Unclean shutdown: records may be missing");
  } else if (entry.operation == dropped_operation) {
    report(entry.time, entry.last_time, fmt::format("Records dropped: {}", entry.count));
  }
}

std::string coverage::period(timestamp_ms first, timestamp_ms last) const {
  return "from " + format_time_(first.value) + " to " + format_time_(last.value);
}

std::vector<std::string> coverage::lines() const {
  std::vector<std::string> all;
  for (const auto& [key, state] : series_) {
    const auto prefix = fmt::format("Node {} {}: ", std::get<1>(key), std::get<2>(key));
    const auto& sequences = state.sequences;
    if (sequences.empty()) continue;
    all.push_back(prefix + "The files cover the period " + period(state.first, state.last) +
                  (sequences.front().first.value() > 1 ? "; older records are not in these files" : ""));
    auto repeated = state.records;
    for (std::size_t i = 0; i < sequences.size(); ++i) {
      repeated -= sequences[i].last - sequences[i].first + 1;
      if (i == 0) continue;
      all.push_back(fmt::format("{}Sequence gap: records {} to {} are missing", prefix,
                                sequences[i - 1].last.value() + 1, sequences[i].first.value() - 1));
    }
    if (repeated > 0) {
      all.push_back(fmt::format("{}Repeated sequence numbers: {}. Files were copied, or the directory was replaced",
                                prefix, repeated));
    }
    for (const auto& text : state.interruptions) all.push_back(prefix + text);
    if (state.suppressed > 0)
      all.push_back(fmt::format("{}Requests above the rate limit, only counted: {}", prefix, state.suppressed));
  }
  return all;
}

}  // namespace jackdaw::audit
