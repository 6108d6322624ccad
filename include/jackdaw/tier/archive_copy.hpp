// Copies a remote segment to the keys of a restored topic, because the source's objects are deleted when they are due.
#pragma once

#include <string>

#include "jackdaw/tier/tail_plan.hpp"

namespace jackdaw::tier {

struct archive_copy {
  log_location to;
  std::string topic_name;
  offset base;  // the end of the new remote log; chunks below it are omitted
  leader_epoch previous_epoch;
  leader_epoch upload_epoch;
  metadata::upload_id id;
  upload_pacer pace = [](std::size_t, time_point) { return duration{}; };

  // The range of the copy of `source`, without its sizes.
  remote_range range_for(const remote_range& source) const;
  // Blocks on the store, holds one chunk in memory, and verifies each. Returns the range to commit.
  result<remote_range> run(object_store& store, const source_archive& archive, const remote_range& source) const;
};

}  // namespace jackdaw::tier
