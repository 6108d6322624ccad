#include "recovery_progress.hpp"

#include "jackdaw/base/counted.hpp"

#include <fmt/format.h>

#include <chrono>

namespace jackdaw::broker {
namespace {

constexpr auto say_every = std::chrono::seconds(5);

}  // namespace

std::optional<std::string> recovery_progress::begins(std::size_t logs, std::uint32_t shards, time_point now) {
  if (shards_reported_ == 0) began_ = last_said_ = now;
  logs_ += logs;
  has_all_reports_ = ++shards_reported_ == shards;
  if (!has_all_reports_ || logs_ == 0) return std::nullopt;
  if (done_ == logs_) return say(now);
  return fmt::format("Unclean shutdown detected: checking {} from {}", counted(logs_, "log"),
                     logs_ == 1 ? "its recovery point" : "their recovery points");
}

std::optional<std::string> recovery_progress::recovered(std::uint64_t bytes_checked, time_point now) {
  ++done_;
  bytes_ += bytes_checked;
  return has_all_reports_ ? say(now) : std::nullopt;
}

std::optional<std::string> recovery_progress::say(time_point now) {
  const double mebibytes = static_cast<double>(bytes_) / (1 << 20);
  if (done_ == logs_) {
    const auto took = std::chrono::duration_cast<std::chrono::milliseconds>(now - began_);
    return fmt::format("Log recovery complete: checked {} in {} ms, read {:.1f} MiB", counted(logs_, "log"),
                       took.count(), mebibytes);
  }
  if (now - last_said_ < say_every) return std::nullopt;
  last_said_ = now;
  return fmt::format("Log recovery in progress: checked {} of {}, read {:.1f} MiB", done_, counted(logs_, "log"),
                     mebibytes);
}

}  // namespace jackdaw::broker
