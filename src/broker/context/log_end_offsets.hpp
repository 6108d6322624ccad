// The file `log-end-offsets` in each log directory: where each of its logs must end.
//
// A log that loses whole batches is still a valid log, and the checkpoints are seconds old. This file has each append
// before it is acknowledged, so a broker that was killed can verify that it has all its records. The file is mapped
// into memory and never synced. It is therefore valid only on the mount that wrote it, like the unsynced records.
//
// Threads: any. Only a partition's owner uses its entry.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "partition_key.hpp"

namespace jackdaw::broker {

class storage;

class log_end_offsets {
 public:
  // The index of a partition's entry, which an open log holds until release().
  enum class entry : std::uint32_t { none = UINT32_MAX };
  // No log reaches this offset, so the next process reports a loss too.
  static constexpr offset unreported_loss{INT64_MAX};

  // Discards the outdated files, so it must precede directory_notes::take_over(), which declares all files valid.
  explicit log_end_offsets(const storage& of);
  ~log_end_offsets();

  // The offset that an earlier process stored, until this one sets or erases it; otherwise 0.
  offset found(std::size_t directory, const partition_key& key) const;
  // With entry::none, this also erases the partition in the other directories. An error resets `at` to that value.
  result<void> set(entry& at, std::size_t directory, const partition_key& key, offset end);
  // Keeps the stored offset, and resets `at`.
  void release(entry& at, std::size_t directory, const partition_key& key);
  // The entries must have been released.
  void erase(const partition_key& key);
  void erase_if(const std::function<bool(const partition_key&)>& is_removed);

 private:
  class table;
  template <class F>
  void for_each_table(F&& visit) const;

  const storage& storage_;
  std::vector<std::unique_ptr<table>> tables_;  // by directory; null if it had failed at startup
};

}  // namespace jackdaw::broker
