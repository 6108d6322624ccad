// The files of one disk that have unwritten bytes, and which range is written next. Every operation takes constant
// time, apart from a search among the running syncs.
#pragma once

#include <algorithm>
#include <array>
#include <boost/intrusive/list.hpp>
#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/writeback/limits.hpp"

namespace jackdaw::writeback {

// The unwritten range of a file. Its owner must call dirty_files::forget() before it destroys it.
class dirty_file : public boost::intrusive::list_base_hook<> {
 public:
  std::uint64_t end() const noexcept { return end_; }
  bool is_clean() const noexcept { return begin_ == end_; }
  std::uint64_t unwritten_below(std::uint64_t position) const noexcept {
    return std::clamp(position, begin_, end_) - begin_;
  }

 private:
  friend class dirty_files;
  std::uint64_t size() const noexcept { return end_ - begin_; }

  std::uint64_t begin_ = 0;
  std::uint64_t end_ = 0;
  std::uint64_t head_start_ = 0;  // the file's first chunk is shorter by this much
};

struct file_range {
  dirty_file* file = nullptr;
  std::uint64_t position = 0;
  std::uint64_t length = 0;
};

// A file is due once it has a whole chunk. Smaller files wait until their total exceeds a limit, and then the largest
// is due, which makes the writes as large as that limit allows.
//
// Producers fill their partitions at the same pace. If all those files were due together, the disk would get bursts of
// several times the average rate. Their first chunks therefore differ in length, and writes of whole chunks keep them
// apart.
class dirty_files {
 public:
  explicit dirty_files(write_sizes sizes) : sizes_(sizes) {}

  void set_small_files_limit(std::uint64_t bytes) noexcept { small_limit_ = bytes; }

  // The positions are multiples of the unit. Only sequential writes accumulate: any other replaces the file's range.
  void written(dirty_file& f, std::uint64_t from, std::uint64_t to);
  void truncated(dirty_file& f, std::uint64_t size);
  // A sync waits for the file's bytes below `position`. Such files get half of the writes, the smallest first.
  void expedite(dirty_file& f, std::uint64_t position);
  // The sync writes the rest of those bytes itself.
  void synced(dirty_file& f, std::uint64_t position);
  void forget(dirty_file& f);

  // Removes the next range, of at most `length_max` bytes, which must be at least a chunk.
  std::optional<file_range> take(std::uint64_t length_max);

  std::uint64_t total_bytes() const noexcept { return total_; }
  std::uint64_t due_bytes() const noexcept { return total_ - std::min(small_total_, small_limit_); }

 private:
  struct waiting_sync {
    dirty_file* file;
    std::uint64_t position;
    std::uint64_t left() const noexcept { return file->unwritten_below(position); }
  };
  using file_list = boost::intrusive::list<dirty_file, boost::intrusive::constant_time_size<false>>;
  static constexpr std::size_t large = 4;  // the lists before it have files of 1, 2, 4 and 8 units

  std::size_t list_of(const dirty_file& f) const noexcept;
  void set_range(dirty_file& f, std::uint64_t begin, std::uint64_t end);
  dirty_file* next_expedited() const;
  dirty_file* next_due();
  void begin_run();

  write_sizes sizes_;
  std::uint64_t small_limit_ = UINT64_MAX;
  std::array<file_list, large + 1> lists_;  // each in the order of arrival
  std::vector<waiting_sync> syncs_;
  std::uint64_t small_writes_ = 0;
  std::uint64_t new_files_ = 0;
  std::uint64_t total_ = 0;
  std::uint64_t small_total_ = 0;
  // Consecutive chunks come from one file, so that a hard disk need not seek.
  dirty_file* run_file_ = nullptr;
  std::uint64_t run_left_ = 0;
  bool is_run_expedited_ = false;
};

}  // namespace jackdaw::writeback
