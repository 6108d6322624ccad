// An append that continues a page which has left the page cache waits until the kernel has read that page back.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

struct evicted_tail {
  std::shared_ptr<file> segment;
  std::uint64_t position = 0;

  bool is_loaded() const { return segment->is_cached(position, 1); }
};

// Call it before an append. It probes only a log that has been idle, once for each append, and starts to read the page.
std::optional<evicted_tail> find_evicted_tail(partition_log& log, timestamp_ms now);

}  // namespace jackdaw::log
