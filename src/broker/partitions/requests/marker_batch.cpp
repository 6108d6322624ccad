#include "marker_batch.hpp"

#include <cstring>

namespace jackdaw::broker {

std::shared_ptr<buffer> marker_batch(const marker_fields& marker, timestamp_ms now) {
  const auto bytes = protocol::encode_marker(marker, now);
  auto frame = std::make_shared<buffer>(bytes.size());
  std::memcpy(frame->data(), bytes.data(), bytes.size());
  return frame;
}

}  // namespace jackdaw::broker
