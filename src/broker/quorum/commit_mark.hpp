// The file `committed-entries`: a lower bound on the entries that are both committed and durable on this node. With
// it, a restarted node rejects a leader that lacks them, and knows its users and ACLs without a quorum.
#pragma once

#include <memory>
#include <string>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::broker {

class commit_mark {
 public:
  commit_mark(log::disk& d, const std::string& directory) : disk_(d), path_(directory + "/committed-entries") {}

  // Returns at most `last`, the end of the log; 0 if the file is missing or corrupt.
  result<raft_index> load(raft_index last);
  // Does not sync and ignores errors, because a lower value is always valid.
  void advance(raft_index index);

 private:
  log::disk& disk_;
  std::string path_;
  raft_index index_;
  std::shared_ptr<log::file> file_;
};

}  // namespace jackdaw::broker
