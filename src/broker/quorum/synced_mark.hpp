// How many entries of the metadata log were on the disk, at least: `synced-entries` beside them. Entries that are
// missing below the mark at a start were lost by the disk; entries that are missing above it may be the torn end of a
// write that was never acknowledged.
#pragma once

#include <memory>
#include <string>

#include "jackdaw/log/disk.hpp"
#include "jackdaw/raft/types.hpp"

namespace jackdaw::broker {

class synced_mark {
 public:
  synced_mark(log::disk& d, const std::string& directory) : disk_(d), path_(directory + "/synced-entries") {}

  // Reads the mark. 0: there is none yet, or none that can be read.
  void load();
  raft_index at() const noexcept { return at_; }
  const std::string& path() const noexcept { return path_; }

  // More entries are on the disk. The mark isn't synced: a power failure may leave an older, lower one.
  void rise_to(raft_index index);
  // Durable when it returns. For entries that are about to be cut, so that they don't count as lost.
  result<void> set(raft_index index);
  // A worker has called set() on another instance for the same file.
  void on_replaced(raft_index index) noexcept {
    file_.reset();
    at_ = index;
  }

 private:
  log::disk& disk_;
  std::string path_;
  raft_index at_;
  std::shared_ptr<log::file> file_;  // null until the mark rises
};

}  // namespace jackdaw::broker
