// The corruption scan, for a caller that needs the intact batches too.
#pragma once

#include <functional>
#include <span>

#include "jackdaw/log/corruption_scan.hpp"
#include "segment_view.hpp"

namespace jackdaw::log {

// Gets an intact batch, and the corrupt ranges before it. Of a large data batch, the view has only the header.
using batch_visitor = std::function<void(const protocol::batch_view&, std::span<const corrupt_range>)>;

// Verifies the batches from `position` on, and returns the corrupt ranges. Fails as corruption_scan::run() does.
result<std::vector<corrupt_range>> walk_segment(const segment_view& v, std::uint64_t position, batch_visitor visit);

}  // namespace jackdaw::log
