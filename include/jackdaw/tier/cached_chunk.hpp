// A downloaded and verified chunk of a remote segment. It is a file, so fetches send slices of it as they do of local
// segments.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/log/empty_batches.hpp"
#include "jackdaw/log/read.hpp"
#include "jackdaw/tier/objects.hpp"

namespace jackdaw::tier {

struct slice_limits {
  offset from;
  offset upper_bound;
  std::uint32_t max_bytes = 0;
  bool min_one_batch = false;
  // If the first batches have no record at or above `from`, the slice is the last of them: slice_content::no_records.
  bool skips_empty_batches = false;
};

// Immutable and thread-safe.
class cached_chunk {
 public:
  struct boundary {
    offset base;
    std::uint32_t position = 0;
  };

  struct gap {
    offset first;
    offset end;
  };
  // Offsets without records, in order.
  struct record_gaps {
    std::vector<gap> empty_runs;  // from the end of a batch with records to the end of the empty batches after it
    std::vector<log::byte_range> empty_bytes;  // of the same runs
    std::vector<gap> batch_ends;               // after the last record of a batch
  };

  // Blocks on the store. Fails with errc::corrupt if the bytes differ from the uploaded ones. Sets `is_local_error` if
  // the file could not be written.
  static result<cached_chunk> download(object_store& store, const std::string& key, const chunk& part,
                                       std::shared_ptr<log::file> into, bool& is_local_error);

  // Whether slice() and sending its result are unlikely to wait for the disk.
  bool is_in_memory(const slice_limits& limits) const;
  // As partition_log::read(). `limits.from` must be below the end of the chunk.
  result<log::read_slice> slice(const slice_limits& limits) const;
  // For a consumer's slice of this chunk.
  void omit_empty_batches(log::read_slice& slice) const { log::omit_batches(slice, gaps_.empty_bytes); }
  // Reads the whole file and verifies it again. Blocks on the disk.
  result<std::vector<std::byte>> read_all() const;
  std::uint32_t size_bytes() const noexcept { return part_.size_bytes; }
  // Whether any slice still refers to the file.
  bool is_shared() const noexcept { return file_.use_count() > 1; }
  std::weak_ptr<log::file> file() const noexcept { return file_; }

 private:
  cached_chunk(const chunk& part, std::shared_ptr<log::file> content, std::vector<boundary> index, record_gaps gaps)
      : part_(part), file_(std::move(content)), index_(std::move(index)), gaps_(std::move(gaps)) {}

  // The limits of the last batch to skip, if the read starts in a gap.
  std::optional<slice_limits> find_skip(slice_limits limits) const;
  std::uint32_t scan_start(offset at, std::uint64_t position) const;
  result<boundary> find_batch(offset at, std::uint64_t position, std::uint32_t min_position = 0) const;

  chunk part_;
  std::shared_ptr<log::file> file_;
  std::vector<boundary> index_;  // sparse; starts with the first batch
  record_gaps gaps_;
};

// Holds a chunk while no disk has space for it.
std::shared_ptr<log::file> make_memory_file(std::size_t size_bytes);

}  // namespace jackdaw::tier
