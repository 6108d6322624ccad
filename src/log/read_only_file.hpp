// The base of files that exist only to be sent in a response.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

// Its bytes are in memory, or were just read into the page cache.
class read_only_file : public file {
 public:
  std::optional<result<std::size_t>> try_read_at(mutable_bytes into, std::uint64_t position) final {
    return read_at(into, position);
  }
  result<void> write_at(std::span<const bytes_view>, std::uint64_t) final { return unsupported(); }
  result<void> truncate(std::uint64_t) final { return unsupported(); }
  result<void> sync() final { return unsupported(); }
  bool is_cached(std::uint64_t, std::uint64_t) final { return true; }
  void prefetch(std::uint64_t, std::uint64_t) final {}
  int native_handle() const noexcept final { return -1; }

 protected:
  static error unsupported() { return fail(errc::io, "the file supports only reads of its own range"); }
};

}  // namespace jackdaw::log
