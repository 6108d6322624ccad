// Whether the data directories can still be used. One that was removed or replaced, or that takes no writes, has
// failed: its replicas are lost until the next start, and the broker goes on with the others (KIP-112). Without any
// directory for partitions, or without the one of the metadata log, the broker ends.
//
//   an operation failed there, or some seconds are over -> a worker looks -> failed: every shard is told
//
// A directory that the broker can't do without gets some time to take writes again, unless it is gone.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <vector>

#include "context/waits.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw::broker {

// On shard 0, its thread only.
class directory_watch {
 public:
  // `failed` tells every shard.
  directory_watch(shard_context& control_shard, unique_function<void(std::size_t directory)> failed)
      : shard_(control_shard), failed_(std::move(failed)) {}

  // Looks at all directories; called every few seconds.
  void look();
  // An operation failed in this directory, and not for want of room.
  void suspect(std::size_t directory);

 private:
  task<> check_directories();
  void on_checked(const std::vector<std::size_t>& suspects, const std::vector<storage::directory_failure>& failures);
  bool is_needed(std::size_t directory) const;
  bool may_recover(const storage::directory_failure& f);

  shard_context& shard_;
  unique_function<void(std::size_t)> failed_;
  std::set<std::size_t> suspects_;
  std::map<std::size_t, time_point> unwritable_since_;
  task_scope checking_{shard_.tasks};
};

}  // namespace jackdaw::broker
