// Gives a restored partition its own copy of the source topic's remote log (tier/archive_copy.hpp).
#pragma once

#include "context/waits.hpp"
#include "jackdaw/tier/tail_plan.hpp"
#include "partitions/partition.hpp"
#include "remote_commits.hpp"

namespace jackdaw::broker {

// Each step follows from the committed remote log, so any later leader continues the copy.
struct archive_copier {
  shard_context& shard;
  remote_commits& commits;
  partition_key key;
  leader_epoch epoch;
  const tier::source_archive& archive;

  // Also if tiering was disabled, which deletes the remote records.
  bool is_done() const;
  // The rest requires that the copy is not done.
  const tier::source_archive::segment& next_segment() const;
  // Commits the log start offset, a manifest or a segment. errc::closed if the step must be planned again.
  task<result<void>> take_step() const;
  // Commits a hole instead of the next segment.
  task<result<void>> skip_segment() const;
};

}  // namespace jackdaw::broker
