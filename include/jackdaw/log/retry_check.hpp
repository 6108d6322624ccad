// Determines whether a batch repeats a stored one, for producers that can give a sequence number to other records.
#pragma once

#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/log/read.hpp"

namespace jackdaw::log {

class partition_log;

class retry_check {
 public:
  // Whether a remembered batch has the same sequence numbers. `records` starts with a header that has a producer ID.
  static bool is_needed(const partition_log& log, bytes_view records);
  // Only if is_needed(). `records` must outlive run().
  retry_check(partition_log& log, bytes_view records);

  // Reads the stored batches with these sequence numbers. Call it once, on a worker.
  void run();
  // The last offset of a batch with the same keys, values and headers; no_offset if there is none. A stored record that
  // has been removed counts as equal, because a retry must never be appended twice.
  const result<offset>& original() const noexcept { return original_; }

 private:
  struct candidate {
    offset last_offset;
    result<read_outcome> read;
  };
  result<bool> is_equal(candidate& stored) const;

  bytes_view records_;
  std::vector<candidate> candidates_;
  result<offset> original_{no_offset};
};

}  // namespace jackdaw::log
