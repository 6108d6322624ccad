// The file `log-end-offsets` in the metadata directory: the current end of every log of this broker.
//
// A log that loses whole batches is still a valid log, and the checkpoints are seconds old. This file has each append
// before it is acknowledged, so a broker that was killed can verify that it has all its records. The file is mapped
// into memory and never synced. It is therefore valid only on the mount that wrote it, like the unsynced records.
//
// If an offset cannot be stored, the file is deleted, and a crash then counts as a power failure.
//
// Threads: any, after start(). Only a partition's owner uses its entry.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include "jackdaw/log/disk.hpp"
#include "partition_key.hpp"

namespace jackdaw::broker {

class log_end_offsets {
 public:
  // The index of a partition's entry, which an open log keeps to save the lookup.
  enum class entry : std::uint32_t { none };

  // Only reads.
  log_end_offsets(log::disk& d, std::string directory);
  // Whether the file had the offsets of the last run.
  bool was_valid() const noexcept { return was_valid_; }
  // Replaces an invalid file. The directories' notes must already record that the last run's data is unverified.
  void start();

  // 0 if the partition has no entry.
  offset find(const partition_key& key) const;
  void set(entry& at, const partition_key& key, offset end);
  // The logs must be closed.
  void erase(const partition_key& key);
  void erase_if(const std::function<bool(const partition_key&)>& is_removed);

 private:
  std::int64_t identity() const;
  entry find_or_add(const partition_key& key, offset end);
  bool grow();
  void release(entry at);
  void invalidate();

  log::disk& disk_;
  const std::string directory_;
  const std::string path_;
  bool was_valid_ = false;
  std::shared_ptr<log::file> file_;
  std::atomic<bool> is_valid_ = false;

  mutable std::mutex mutex_;  // for the members below
  std::unordered_map<partition_key, entry, partition_key_hash> entries_;
  std::vector<entry> free_;
  std::uint32_t size_ = 0;  // of the file, in entries
};

}  // namespace jackdaw::broker
