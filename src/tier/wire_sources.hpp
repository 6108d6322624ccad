// The sources of a tail plan or a final log in tier.proto.
#pragma once

#include <vector>

#include "jackdaw/tier/tail_plan.hpp"

namespace jackdaw::tier {

template <class Message>
void encode_sources(const std::vector<tail_plan::source>& sources, Message& out) {
  for (const auto& source : sources) {
    auto& entry = *out.add_sources();
    entry.set_key(source.key);
    for (const auto& part : source.chunks) {
      auto& encoded = *entry.add_chunks();
      encoded.set_end(part.end.value());
      encoded.set_position(part.position);
      encoded.set_size_bytes(part.size_bytes);
      encoded.set_crc(part.crc);
      encoded.set_max_timestamp(part.max_timestamp.value);
    }
  }
}

template <class Message>
std::vector<tail_plan::source> decode_sources(const Message& in) {
  std::vector<tail_plan::source> sources;
  for (const auto& entry : in.sources()) {
    auto& source = sources.emplace_back();
    source.key = entry.key();
    for (const auto& part : entry.chunks())
      source.chunks.push_back(
          {offset{part.end()}, part.position(), part.size_bytes(), part.crc(), {part.max_timestamp()}});
  }
  return sources;
}

}  // namespace jackdaw::tier
