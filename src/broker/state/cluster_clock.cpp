#include "cluster_clock.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>
#include <vector>

namespace jackdaw::broker {
namespace {

constexpr std::int64_t may_differ_ms = 60'000;  // transaction_requests::clock_skew_max_ms depends on it
constexpr std::int64_t leap_ms = 3'600'000;
// Nodes say their time every few seconds. One that has been silent for so long may have been given another clock.
constexpr duration known_for = std::chrono::minutes(1);
constexpr duration complains_after = std::chrono::minutes(5);
constexpr duration complains_every = std::chrono::hours(1);

std::int64_t ms_of(time_point steady) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(steady.time_since_epoch()).count();
}

std::int64_t ahead_of_steady(now_t now) { return now.wall.value - ms_of(now.steady); }

}  // namespace

void cluster_clock::begin(std::optional<timestamp_ms> last_entry, now_t now) {
  last_ = now;
  if (last_entry && now.wall.value - last_entry->value > leap_ms) leapt_at_ = now.steady;
}

bool cluster_clock::heard(broker_id node, timestamp_ms theirs, now_t now) {
  const clock reported{theirs.value - ms_of(now.steady), now.steady};
  const auto [known, is_new] = clocks_.try_emplace(node, reported);
  const auto before = std::exchange(known->second, reported);
  return is_new || std::abs(reported.ahead_ms - before.ahead_ms) > may_differ_ms;
}

void cluster_clock::compare(const std::set<broker_id>& others, bool is_one_away, now_t now) {
  std::erase_if(clocks_,
                [&](const auto& c) { return !others.contains(c.first) || now.steady - c.second.heard_at > known_for; });
  compare_with_past(now);
  are_others_away_ = others.empty() && is_one_away;
  has_others_ = !others.empty();
  std::vector<std::int64_t> all;
  all.reserve(clocks_.size() + 1);
  for (const auto& [node, c] : clocks_) all.push_back(c.ahead_ms);
  if (!all.empty()) earliest_other_ms_ = std::ranges::min(all);
  all.push_back(ahead_of_steady(now));
  std::sort(all.begin(), all.end());
  const std::size_t majority = (others.size() + 1) / 2 + 1;
  is_agreed_ = false;
  for (std::size_t i = 0; i + majority <= all.size() && !is_agreed_; ++i) {
    if (all[i + majority - 1] - all[i] > may_differ_ms) continue;
    is_agreed_ = true;
    if (!others.empty()) agreed_ms_ = all[i + majority / 2];
  }
  if (are_others_away_) {
    is_agreed_ = agreed_ms_.has_value();
  } else if (others.empty()) {
    agreed_ms_.reset();
    earliest_other_ms_.reset();
  }
}

void cluster_clock::compare_with_past(now_t now) {
  const auto leap = last_ ? ahead_of_steady(now) - ahead_of_steady(*last_) : 0;
  if (leap > leap_ms) leapt_at_ = now.steady;
  if (leap < -leap_ms || (leapt_at_ && now.steady - *leapt_at_ >= expiry_suspension_max)) leapt_at_.reset();
  last_ = now;
}

std::string cluster_clock::troubles(now_t now) const {
  if (are_others_away_ && !agreed_ms_) {
    return "Cannot verify the clock: all other brokers are offline. Expiration of offsets and transactional IDs is "
           "paused until one returns or all are unregistered";
  }
  std::string differences;
  for (const auto& [node, c] : clocks_) {
    const auto ahead_ms = c.ahead_ms - ahead_of_steady(now);
    if (std::abs(ahead_ms) <= may_differ_ms) continue;
    differences += fmt::format("{} node {} is {} s {}", differences.empty() ? "" : ",", node.value(),
                               std::abs(ahead_ms) / 1000, ahead_ms > 0 ? "ahead" : "behind");
  }
  if (differences.empty() && leapt_at_) {
    return "Expiration by time is paused for up to an hour, because the clock has jumped forward or this node was "
           "stopped for over an hour. retention.bytes and DeleteRecords still free disk space";
  }
  if (differences.empty()) return {};
  return fmt::format("Clock skew detected relative to this node:{}. {}. Synchronize the clocks with NTP", differences,
                     is_agreed_ ? "Groups and transactions use the majority's time"
                                : "Expiration of offsets and transactional IDs is paused until a majority agrees");
}

std::string cluster_clock::complaint(now_t now) {
  auto text = troubles(now);
  if (text.empty()) {
    complains_at_.reset();
    return {};
  }
  if (!complains_at_) complains_at_ = now.steady + complains_after;
  if (now.steady < *complains_at_) return {};
  complains_at_ = now.steady + complains_every;
  return text;
}

now_t cluster_clock::read(now_t own) const noexcept {
  auto ahead_ms = ahead_of_steady(own);
  if (agreed_ms_) {
    if (std::abs(ahead_ms - *agreed_ms_) > may_differ_ms) ahead_ms = *agreed_ms_;
  } else {
    for (const auto& [node, c] : clocks_) ahead_ms = std::max(ahead_ms, c.ahead_ms);
  }
  return {own.steady, {ms_of(own.steady) + ahead_ms}};
}

bool cluster_clock::may_expire(now_t now) const noexcept {
  if (!is_agreed_) return false;
  // The clock may have leapt since it was compared.
  return !leapt_at_ && last_ && ahead_of_steady(now) - ahead_of_steady(*last_) <= leap_ms;
}

cluster_time cluster_clock::for_retention(now_t now) const noexcept {
  cluster_time time{.latest_ms = ahead_of_steady(read(now)), .jumped_at = leapt_at_};
  if (agreed_ms_) {
    time.earliest_ms = time.latest_ms;
  } else if (earliest_other_ms_ || !has_others_) {
    time.earliest_ms = std::min(ahead_of_steady(now), earliest_other_ms_.value_or(INT64_MAX));
  }
  return time;
}

}  // namespace jackdaw::broker
