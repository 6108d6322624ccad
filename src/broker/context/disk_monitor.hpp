// Tracks which of the node's directories are on a slow or saturated disk, and logs the changes. It needs no worker and
// no metadata write, so it keeps working while a disk hangs.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "disk_health.hpp"
#include "shard_context.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class disk_monitor {
 public:
  struct directory {
    std::string path;
    std::size_t device = 0;  // in node_pools::devices
    disk_health health{};
    time_point next_warning{};
  };

  explicit disk_monitor(shard_context& control_shard);

  // Called every few seconds.
  void sample();

  // The data directories, and metadata.log.dir if it is not one of them.
  const std::vector<directory>& directories() const noexcept { return directories_; }
  writeback::device_status status_of(const directory& d) const;
  // As of the last sample.
  std::vector<disk_problem> problems() const;

 private:
  std::optional<disk_problem> problem_of(const directory& d) const;

  shard_context& shard_;
  std::vector<directory> directories_;
};

}  // namespace jackdaw::broker
