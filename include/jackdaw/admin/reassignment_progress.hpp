// How much data reassignments copy. The client must have the topics' metadata.
#pragma once

#include "jackdaw/admin/reassignments.hpp"

namespace jackdaw::admin {

struct copy_estimate {
  std::size_t replicas = 0;
  std::int64_t bytes = 0;
  bool is_complete = true;  // all leaders reported their sizes
};
copy_estimate estimate_copy(net::client& client, const std::vector<partition_move>& moves);

// How far moves are, together.
struct copied_bytes {
  std::int64_t done = 0;
  std::int64_t of = 0;

  std::string describe() const;  // "1.2 GiB of 3.4 GiB copied (35 %)"
};

std::set<topic_partition> partitions_of(const std::vector<ongoing_move>& moves);
// Empty if the leader's size is unknown.
std::optional<copied_bytes> progress_of(const ongoing_move& move, const replica_sizes& sizes,
                                        const net::client& client);
copied_bytes progress_of(const std::vector<ongoing_move>& moves, const replica_sizes& sizes, const net::client& client);

}  // namespace jackdaw::admin
