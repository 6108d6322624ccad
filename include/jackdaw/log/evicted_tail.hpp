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

  // On a worker. The append reports any error.
  void load() const;
};

// Call it before an append. It probes only a log that has been idle, and only once for each append.
std::optional<evicted_tail> find_evicted_tail(partition_log& log, timestamp_ms now);

}  // namespace jackdaw::log
