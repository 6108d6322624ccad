// How far the scrub of one data directory has come, and when it continues. Only loading and saving do I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/log/offset_checkpoint.hpp"
#include "jackdaw/log/scrub.hpp"

namespace jackdaw::log {

inline constexpr std::string_view scrub_progress_name = "scrub-progress";

// A pass verifies the directory's logs in the order of their names.
struct scrub_progress {
  timestamp_ms started{0};               // the latest pass; 0: none
  timestamp_ms completed{0};             // the last complete pass; 0: none
  std::optional<topic_partition> log{};  // nothing between two passes
  scrub_cursor cursor{};

  // A pass starts at most once a day, so that a small disk is not read continuously.
  bool is_due(timestamp_ms now) const noexcept;
  std::string encode() const;
  // No progress at all if the text is corrupt.
  static scrub_progress decode(std::string_view text);

  bool operator==(const scrub_progress&) const = default;
};

// For a positive rate in bytes per second: the size of a step, and the time from its start to that of the next.
std::uint64_t scrub_step_bytes(std::int64_t rate) noexcept;
duration scrub_step_interval(std::uint64_t bytes, std::int64_t rate) noexcept;

// The file is advisory, so both ignore errors. It is overwritten in place, and not created on a disk that is almost
// full.
scrub_progress load_scrub_progress(disk& d, const std::string& data_directory);
void save_scrub_progress(disk& d, const std::string& data_directory, const scrub_progress& progress);

}  // namespace jackdaw::log
