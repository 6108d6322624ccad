// Reads the records at many offsets of one partition, with one fetch for all offsets that are close to each other.
#pragma once

#include <span>

#include "jackdaw/admin/records.hpp"

namespace jackdaw::admin {

struct wanted_offsets {
  std::string topic;
  uuid topic_id;
  partition_id partition;
  std::span<const offset> offsets;  // in ascending order
  bool allows_uncommitted = false;  // if set, record_origin::transaction is not determined
};

// Each offset is passed to one of the two functions, in order, until `found` returns false.
struct offset_visitor {
  std::function<bool(const protocol::record_view&, const record_origin&)> found;
  std::function<void(offset, const std::string& reason)> missing;
};

// Starts with the client's cached metadata.
// Throws if the partition is unavailable, because its records are then not known to be missing.
void read_offsets(net::client& client, const wanted_offsets& wanted, record_memory& memory,
                  const offset_visitor& visitor);

}  // namespace jackdaw::admin
