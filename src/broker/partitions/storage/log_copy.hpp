// A partition's log on its way into another data directory: the copy there, and how it becomes the log itself.
// Made on the partition's shard; add() and sync_and_rename() run on workers, one at a time, everything else while no
// worker does.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/log/tiered.hpp"

namespace jackdaw::broker {

class log_copy {
 public:
  // `how.directory` is the path of the unfinished copy, `final_directory` that of the finished one.
  log_copy(log::open_options how, std::string final_directory, log::prefix_copy prefix = {})
      : how_(std::move(how)), final_directory_(std::move(final_directory)), prefix_(std::move(prefix)) {}

  // Appends the batches that were read from the source, unchanged. The first call removes what an earlier run left of
  // the copy.
  result<void> add(log::disk& d, log::read_outcome piece);
  // Syncs the copy, then renames its directory: after that a restart takes the copy for the partition's log. `source`
  // is the directory of the old log.
  result<void> sync_and_rename(log::disk& d, const std::string& source);
  // Renames the copy's directory to `to`, since no partition will use it.
  result<void> undo(log::disk& d, const std::string& to);

  // Where the copy is now; the next offset that it needs (the source's log start before there is a copy); its size.
  const std::string& directory() const noexcept { return is_finished_ ? final_directory_ : how_.directory; }
  offset end() const noexcept { return log_ ? log_->log_end_offset() : how_.log_start_offset; }
  std::uint64_t size_bytes() const noexcept { return log_ ? log_->size_bytes() : 0; }
  bool is_finished() const noexcept { return is_finished_; }
  // The finished log, for the partition to use.
  std::unique_ptr<log::partition_log> take() noexcept { return std::move(log_); }

 private:
  result<void> open(log::disk& d, offset start);
  result<void> flush(log::disk& d);

  log::open_options how_;
  std::string final_directory_;
  log::prefix_copy prefix_;
  bool is_finished_ = false;
  std::unique_ptr<log::partition_log> log_;
  std::vector<std::byte> bytes_;
  log::append_scratch scratch_;
  std::uint64_t unflushed_bytes_ = 0;
};

}  // namespace jackdaw::broker
