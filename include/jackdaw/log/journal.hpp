// The journal of one log directory: one write makes the small appends of many logs durable. It only saves syncs, so a
// log can always sync its segment instead (docs/development/durability.md).
//
//   add_file() --> free --> being written --> pinned by logs that have not synced their segments --> free
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/base/guarded.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/journal_ids.hpp"

namespace jackdaw::log {

// Keeps the journal from reusing what it writes from now on. The value is the number of bytes that it had used before.
using journal_pin = std::shared_ptr<const std::uint64_t>;

// Batches that a log has appended, and that are to be copied from its segment to the journal.
struct journal_range {
  journal_id log;
  journal_mark first;
  offset end;
  std::uint32_t size_bytes = 0;
  std::shared_ptr<file> segment;
  bool is_durable = false;  // set by journal::write
};

// The sizes of a journal. Pure.
class journal_sizes {
 public:
  journal_sizes() = default;
  journal_sizes(std::uint64_t configured_max, std::uint64_t volume_bytes) noexcept;

  // The next file of a journal that has `bytes`; 0 if it must not grow.
  std::uint64_t next_file(std::uint64_t bytes) const noexcept;
  // Whether the volume can spare such a file.
  bool leaves_reserve(std::uint64_t file_bytes, std::uint64_t free_bytes) const noexcept;
  // A log that has this many bytes waiting syncs its segment, which then costs less than writing them twice.
  std::uint32_t range_limit() const noexcept;
  // A log syncs its segment when the journal has written this many bytes since the log's oldest entry.
  std::uint64_t checkpoint_distance(std::size_t logs) const noexcept;

 private:
  std::uint64_t max_ = 0;
  std::uint64_t reserve_ = 0;
};

// Thread-safe, but only one thread at a time may call write(), and one add_file().
class journal {
 public:
  // Does no I/O. `salt` differs between runs.
  journal(disk& d, std::string directory, std::uint32_t salt, std::uint64_t max_bytes);

  struct status {
    journal_pin pin;  // null while nothing can be written
    journal_sizes sizes;
    std::uint64_t position = 0;  // as in journal_pin
    std::uint64_t size_bytes = 0;
    bool needs_file = false;
    bool has_free_file = false;
  };
  status current();

  // Creates a file of zeros, so that a write into it changes no metadata. errc::no_space if the volume is too full.
  result<void> add_file();
  // Waits for the disk. A range that is not durable afterwards needs a sync of its segment.
  result<void> write(std::span<journal_range* const> ranges);

 private:
  struct journal_file {
    std::string path;  // empty: there is none, or it must not be reused
    std::uint64_t size_bytes = 0;
  };
  struct used_file {
    journal_file file;
    std::weak_ptr<const std::uint64_t> pin;
  };
  struct shared_state {
    std::optional<journal_sizes> sizes;  // known from the first add_file()
    std::uint64_t size_bytes = 0;
    std::uint64_t free_bytes = 0;
    std::deque<journal_file> free;
    std::deque<used_file> used;  // oldest first; the last one is being written
    journal_pin pin;             // of the last one
    bool has_room = false;       // in the last one

    void reclaim();
  };
  struct aligned_delete {
    void operator()(std::byte* bytes) const noexcept;
  };
  using aligned_bytes = std::unique_ptr<std::byte, aligned_delete>;
  static aligned_bytes allocate(std::size_t size);

  result<void> fill(const std::string& path, std::uint64_t size);
  result<void> switch_file();
  result<void> write_block(std::span<journal_range* const> ranges);
  error retire_file(error why);

  disk& disk_;
  const std::string directory_;
  const std::uint32_t salt_;
  const std::uint64_t max_bytes_;
  guarded<shared_state> shared_;

  std::uint64_t files_created_ = 0;  // add_file()'s

  // write()'s
  std::shared_ptr<file> file_;
  std::uint64_t position_ = 0;
  std::uint64_t left_ = 0;
  std::uint64_t sequence_ = 0;
  aligned_bytes block_;
};

}  // namespace jackdaw::log
