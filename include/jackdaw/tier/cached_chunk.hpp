// A downloaded and verified chunk of a remote segment. It is a file, so fetches send slices of it as they do of local
// segments.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/log/read.hpp"
#include "jackdaw/tier/objects.hpp"

namespace jackdaw::tier {

struct slice_limits {
  offset from;
  offset upper_bound;
  std::uint32_t max_bytes = 0;
  bool min_one_batch = false;
  bool separates_empty_batches = false;  // as log::cold_read::separate_empty_batches()
};

// Immutable and thread-safe.
class cached_chunk {
 public:
  struct boundary {
    offset base;
    std::uint32_t position = 0;
  };

  // Offsets without records, which include an empty batch or end the chunk.
  struct record_gap {
    offset first;
    offset first_empty;  // the base offset of the first empty batch, or `end`
    offset end;          // of the last batch
  };

  // Blocks on the store. Fails with errc::corrupt if the bytes differ from the uploaded ones. Sets `is_local_error` if
  // the file could not be written.
  static result<cached_chunk> download(object_store& store, const std::string& key, const chunk& part,
                                       std::shared_ptr<log::file> into, bool& is_local_error);

  // Whether slice() and sending its result are unlikely to wait for the disk.
  bool is_in_memory(const slice_limits& limits) const;
  // As partition_log::read(). `limits.from` must be below the end of the chunk.
  result<log::read_slice> slice(const slice_limits& limits) const;
  // Reads the whole file and verifies it again. Blocks on the disk.
  result<std::vector<std::byte>> read_all() const;
  std::uint32_t size_bytes() const noexcept { return part_.size_bytes; }
  // Whether any slice still refers to the file.
  bool is_shared() const noexcept { return file_.use_count() > 1; }
  std::weak_ptr<log::file> file() const noexcept { return file_; }

 private:
  cached_chunk(const chunk& part, std::shared_ptr<log::file> content, std::vector<boundary> index,
               std::vector<record_gap> gaps)
      : part_(part), file_(std::move(content)), index_(std::move(index)), gaps_(std::move(gaps)) {}

  // The limits without the empty batches, and what a slice within them contains.
  std::pair<slice_limits, log::slice_content> narrow(slice_limits limits) const;
  std::uint32_t scan_start(offset at, std::uint64_t position) const;
  result<boundary> find_batch(offset at, std::uint64_t position, std::uint32_t min_position = 0) const;

  chunk part_;
  std::shared_ptr<log::file> file_;
  std::vector<boundary> index_;  // sparse; starts with the first batch
  std::vector<record_gap> gaps_;
};

// Holds a chunk while no disk has space for it.
std::shared_ptr<log::file> make_memory_file(std::size_t size_bytes);

}  // namespace jackdaw::tier
