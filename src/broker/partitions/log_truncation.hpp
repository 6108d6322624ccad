// Why and where a log is truncated, and whether its records are kept elsewhere.
#pragma once

#include <optional>
#include <string>

#include "jackdaw/base/time.hpp"
#include "jackdaw/log/jobs.hpp"

namespace jackdaw::broker {

class partition;

struct log_truncation {
  offset to;
  bool restarts = false;  // the local log becomes empty, and starts at `to`
  const char* reason = "";
  std::optional<log::remote_prefix> prefix{};
  bool is_unexpected = false;  // no unclean election explains the loss of these records
  bool is_failback = false;    // the new primary cluster never received them
  bool is_restore = false;     // the records from `to` on are about to be loaded from the bucket
};

// The directory that gets the truncated records if they may have been acknowledged, or else an empty string.
std::string quarantine_directory(const partition& p, const log_truncation& wanted, timestamp_ms now);

}  // namespace jackdaw::broker
