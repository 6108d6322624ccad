#include "check_evidence.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

namespace jackdaw::admin {
namespace {

// Keeps the report of a large cluster readable.
constexpr std::size_t evidence_listed_max = 10;

std::string evidence_line(const std::string& text, std::span<const std::string> subjects) {
  if (subjects.front().empty()) return text;
  const auto listed = subjects.first(std::min(subjects.size(), evidence_listed_max));
  const auto more = subjects.size() - listed.size();
  return fmt::format("{} ({}{})", text, fmt::join(listed, ", "), more > 0 ? fmt::format(" and {} more", more) : "");
}

}  // namespace

std::string_view config_text_of(const config_values& configs, std::string_view key) {
  const auto found = configs.find(std::string(key));
  if (found == configs.end()) return {};
  const auto& text = found->second.text;
  return text ? std::string_view(*text) : std::string_view();
}

std::int64_t config_number_of(const config_values& configs, std::string_view key) {
  const auto text = config_text_of(configs, key);
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

const config_values* check_evidence::known(const std::string& subject, const surveyed<config_values>& configs,
                                           std::initializer_list<std::string_view> keys) {
  const auto* values = known(subject, configs);
  if (values == nullptr) return nullptr;
  for (const auto key : keys) {
    if (values->contains(std::string(key))) continue;
    unknown(subject, fmt::format("{} is not reported by this broker version", key));
    return nullptr;
  }
  return values;
}

void check_evidence::for_each_broker(std::initializer_list<std::string_view> keys, const config_visitor& visit) {
  if (facts_.brokers.empty()) unknown("", "the cluster lists no brokers");
  for (const auto& broker : facts_.brokers) {
    const auto subject = broker_subject(broker.id);
    if (const auto* configs = known(subject, broker.configs, keys)) visit(subject, *configs);
  }
}

void check_evidence::expect_broker_config(std::string_view key, std::string_view expected) {
  applies();
  for_each_broker({key}, [&](const std::string& broker, const config_values& configs) {
    const auto value = config_text_of(configs, key);
    if (value != expected) violation(broker, fmt::format("{}={}", key, value));
  });
}

std::vector<broker_id> check_evidence::dedicated_controllers() {
  std::vector<broker_id> ids;
  const auto* voters = known("", facts_.voters);
  if (voters == nullptr) return ids;
  for (const auto& voter : *voters) {
    if (std::ranges::count(facts_.brokers, voter.id, &production_broker::id) == 0) ids.push_back(voter.id);
  }
  return ids;
}

check_status check_evidence::status() const {
  if (!violations_.empty()) return check_status::failed;
  if (!unknown_.empty()) return check_status::not_checked;
  if (!manual_.empty()) return check_status::manual;
  return applies_ ? check_status::passed : check_status::not_applicable;
}

std::vector<std::string> check_evidence::details() const {
  std::vector<std::string> lines;
  const auto add = [&lines](const subjects_by_text& entries, const std::string& prefix) {
    std::size_t count = 0;
    for (const auto& [text, subjects] : entries) {
      if (++count <= evidence_listed_max) lines.push_back(prefix + evidence_line(text, subjects));
    }
    if (count > evidence_listed_max) lines.push_back(fmt::format("{}and {} more", prefix, count - evidence_listed_max));
  };
  add(violations_, "");
  add(unknown_, violations_.empty() ? "" : "not checked: ");
  add(manual_, "");
  return lines;
}

}  // namespace jackdaw::admin
