// A client's batch whose records unpack to more than a shard has time for. It is checked apart from its log, on a
// thread that may take seconds, and appended then.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "jackdaw/log/append.hpp"
#include "jackdaw/log/log_config.hpp"

namespace jackdaw::log {

class batch_check {
 public:
  // `records` must outlive the check. The records' timestamps are checked by the options and settings given here.
  batch_check(mutable_bytes records, const append_options& options, const log_config& config)
      : records_(records), options_(options), config_(config) {}

  // Before run(): rejects a batch whose decompression needs more memory for one record or for its codec.
  void limit_memory(std::size_t bytes);
  // Called once, on any thread. Streams the records, so its memory does not grow with their decompressed size.
  void run();
  bool is_finished() const noexcept { return is_finished_; }

  // After run(): with the error for the client if the batch is refused.
  const append_outcome& outcome() const noexcept { return outcome_; }
  // The batch to append; nothing if it is refused. Valid as long as this object and `records`.
  const std::optional<valid_batches>& valid() const noexcept { return valid_; }

  // Replaces a valid batch by `shortened`, the same batch without some of its records.
  void replace(std::vector<std::byte> shortened);

 private:
  mutable_bytes records_;
  append_options options_;
  log_config config_;
  append_scratch scratch_;
  append_outcome outcome_;
  std::optional<valid_batches> valid_;
  std::vector<std::byte> shortened_;
  bool is_finished_ = false;
  bool has_lowered_limit_ = false;
};

}  // namespace jackdaw::log
