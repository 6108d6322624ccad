// The headers of a log's last batches. A producer can retry any of its last five, but a snapshot has only the last.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <vector>

#include "segment_view.hpp"

namespace jackdaw::log {

struct stored_header {
  std::array<std::byte, protocol::batch_header_bytes> bytes{};
  protocol::batch_view view() const noexcept { return protocol::batch_view(bytes); }
};

// Ascending, up to the end of segment `last`. Covers 256 KiB, and more if that has fewer than five batches per
// producer.
result<std::vector<stored_header>> read_tail_headers(const std::function<result<segment_view>(std::size_t)>& segment_at,
                                                     std::size_t last, std::size_t producers);

}  // namespace jackdaw::log
