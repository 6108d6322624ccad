// Reading the files beside a segment.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "kit/failure.hpp"

namespace jackdaw::cli {

inline constexpr std::size_t offset_entry_bytes = 8;  // int32 relative offset, int32 position
inline constexpr std::size_t time_entry_bytes = 12;   // int64 timestamp, int32 relative offset

template <class Entry>
struct file_entries {
  std::vector<Entry> entries;
  std::optional<failure> damage;  // the first that was found
};

struct offset_index_entry {
  std::int64_t offset;
  std::int32_t position;
};

struct time_index_entry {
  std::int64_t timestamp;
  std::int64_t offset;
};

struct transaction_index_entry {
  std::int64_t producer;
  std::int64_t first_offset;
  std::int64_t last_offset;
  std::int64_t last_stable_offset;
};

struct producer_snapshot_entry {
  std::int64_t producer;
  std::int16_t epoch;
  std::int32_t last_sequence;
  std::int64_t last_offset;
  std::int32_t offset_delta;
  std::int64_t last_time_ms;
  std::int32_t coordinator_epoch;
  std::int64_t open_transaction_from;  // -1: none is open
};

// Each throws when nothing of the file can be trusted.
file_entries<offset_index_entry> read_offset_index(const std::string& path);
file_entries<time_index_entry> read_time_index(const std::string& path);
file_entries<transaction_index_entry> read_transaction_index(const std::string& path);
file_entries<producer_snapshot_entry> read_producer_snapshot(const std::string& path);

}  // namespace jackdaw::cli
