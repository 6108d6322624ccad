// The disks of a simulated node, each mounted at a data directory: which there are, and which are dead.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "support/sim_disk.hpp"

namespace jackdaw::sim {

class node_disks {
 public:
  // `has_metadata_disk`: the metadata log is on a disk of its own; else on that of the first data directory.
  node_disks(testing::sim_disk& files, int data_directories, bool has_metadata_disk);

  // log.dirs of the next process.
  std::vector<std::string>& log_directories() noexcept { return log_directories_; }
  const std::vector<std::string>& log_directories() const noexcept { return log_directories_; }
  // metadata.log.dir; empty: it isn't set.
  const std::string& metadata_directory() const noexcept { return metadata_directory_; }
  // Where each disk is mounted.
  std::vector<std::string> all() const;
  bool has_metadata_log(const std::string& mounted_at) const;
  // The disk with the metadata log is dead, or isn't mounted.
  bool has_lost_metadata_log() const;

  // Everything that is tried on a dead disk fails.
  void die(const std::string& mounted_at) { dead_.insert(mounted_at); }
  void revive(const std::string& mounted_at) { dead_.erase(mounted_at); }
  bool is_one_dead() const noexcept { return !dead_.empty(); }
  bool is_on_dead_disk(const std::string& path) const;
  // What else fails, on any of them.
  void set_fault(testing::sim_disk::fault_hook fault) { fault_ = std::move(fault); }
  // The quorum's worker jobs, such as fsyncs and snapshot transfers, wait until the disk recovers.
  void set_metadata_hung(bool is_hung) noexcept { is_metadata_hung_ = is_hung; }
  bool is_metadata_hung() const noexcept { return is_metadata_hung_; }

 private:
  testing::sim_disk& files_;
  std::vector<std::string> log_directories_;
  std::string metadata_directory_;
  std::set<std::string> dead_;
  testing::sim_disk::fault_hook fault_;
  bool is_metadata_hung_ = false;
};

}  // namespace jackdaw::sim
