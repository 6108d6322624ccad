// The file of --save-metadata and --metadata. Pure.
#pragma once

#include "jackdaw/base/time.hpp"
#include "jackdaw/migration/stored_cluster.hpp"

namespace jackdaw::migration::exporting {

struct saved_copy {
  cluster_copy copy;
  timestamp_ms saved_at;  // every node writes this time, so that replicas are identical
};

std::vector<std::byte> encode_saved_copy(const cluster_copy& copy, timestamp_ms now);
result<saved_copy> decode_saved_copy(bytes_view file);

}  // namespace jackdaw::migration::exporting
