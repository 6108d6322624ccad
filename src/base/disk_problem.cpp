#include "jackdaw/base/disk_problem.hpp"

#include <fmt/format.h>

namespace jackdaw {

const char* disk_problem::condition() const noexcept {
  if (!is_saturated) return "slow";
  return is_slow ? "slow and saturated" : "saturated";
}

std::string disk_problem::symptoms() const {
  constexpr double mib = 1 << 20;
  std::string out;
  if (is_slow) {
    out = fmt::format("an fsync or write {} {:.1f} s", is_hung ? "has been blocked for" : "recently took",
                      static_cast<double>(longest_call_ms) / 1000);
    if (has_metadata_log) out += " on the disk of the metadata log, which can delay offset commits and transactions";
  }
  if (is_saturated) {
    out += fmt::format("{}writers are throttled because the disk writes only {:.1f} MiB/s, with {:.0f} MiB unwritten",
                       is_slow ? "; " : "", static_cast<double>(bytes_per_second) / mib,
                       static_cast<double>(unwritten_bytes) / mib);
  }
  return out;
}

std::string disk_problem::remedy() const {
  std::string out;
  if (is_slow) out = "check dmesg and iostat -x for a failing device or other processes that use it; ";
  out += "raise the volume's throughput or IOPS limit";
  if (is_saturated) out += ", add disks or brokers, or set producer quotas";
  return out + ". See Slow or saturated disks in docs/operations/storage.md";
}

}  // namespace jackdaw
