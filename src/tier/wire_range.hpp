// Converts the `Range` message of tier.proto.
#pragma once

#include "jackdaw/tier/keys.hpp"

namespace jackdaw::tier {

template <typename Range>
void encode_range(const remote_range& range, Range& out) {
  out.set_base(range.base.value());
  out.set_end(range.end.value());
  out.set_level(range.level);
  out.set_root(range.root.value());
  out.set_upload_epoch(range.upload_epoch.value());
  out.set_last_epoch(range.last_epoch.value());
  out.set_id(range.id.value());
  out.set_size_bytes(range.size_bytes);
  out.set_segment_count(range.segment_count);
  out.set_index_bytes(range.index_bytes);
  out.set_max_timestamp(range.max_timestamp.value);
  out.set_retention_timestamp(range.retention_timestamp.value);
}

template <typename Range>
remote_range decode_range(const Range& in) {
  return {.base = offset{in.base()},
          .end = offset{in.end()},
          .level = in.level(),
          .root = metadata::root_index{in.root()},
          .upload_epoch = leader_epoch{in.upload_epoch()},
          .last_epoch = leader_epoch{in.last_epoch()},
          .id = metadata::upload_id{in.id()},
          .size_bytes = in.size_bytes(),
          .segment_count = in.segment_count(),
          .index_bytes = in.index_bytes(),
          .max_timestamp = {in.max_timestamp()},
          .retention_timestamp = {in.retention_timestamp()}};
}

}  // namespace jackdaw::tier
