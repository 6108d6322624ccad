// Batches as compaction leaves them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/protocol/record_builder.hpp"

namespace jackdaw::testing {

// A batch for `offset_count` offsets from `base` on. Only the first `record_count` of them have a record.
inline std::vector<std::byte> sparse_batch(std::int64_t base, std::int32_t offset_count, std::int32_t record_count,
                                           protocol::codec codec = protocol::codec::none) {
  protocol::batch_options options;
  options.base_offset = offset{base};
  options.leader_epoch = leader_epoch{1};
  options.compression.type = codec;
  protocol::batch_builder builder(options);
  for (std::int32_t i = 0; i < record_count; ++i) {
    const std::string value = "v" + std::to_string(base + i);
    builder.add({{1000}, as_bytes(value), as_bytes(value), {}});
  }
  builder.set_last_offset_delta(offset_count - 1);
  const auto batch = builder.finish();
  return {batch->bytes().begin(), batch->bytes().end()};
}

}  // namespace jackdaw::testing
