#include "file_transfer.hpp"

#include <fcntl.h>
#include <algorithm>
#include <cerrno>
#include "jackdaw/base/buffer.hpp"

namespace jackdaw::store {
namespace {

constexpr std::uint64_t direct_alignment = 4096;
constexpr std::uint64_t file_block_bytes = 1024 * 1024;
constexpr std::uint64_t source_piece_bytes = 256 * 1024;  // the granularity of the copy quota
constexpr std::uint64_t writeback_bytes = 8 * file_block_bytes;

constexpr std::uint64_t align_up(std::uint64_t value) {
  return (value + direct_alignment - 1) & ~(direct_alignment - 1);
}

class block_file {
 public:
  block_file(net::unique_fd file, std::uint64_t transfer_bytes)
      : file_(std::move(file)),
        memory_(std::min(align_up(transfer_bytes), file_block_bytes) + direct_alignment),
        is_direct_(transfer_bytes >= file_block_bytes && ::fcntl(file_.get(), F_SETFL, O_DIRECT) == 0) {}

  int fd() const noexcept { return file_.get(); }
  // Aligned memory for the next part of `remaining` bytes.
  mutable_bytes block(std::uint64_t remaining) {
    const auto address = reinterpret_cast<std::uintptr_t>(memory_.data());
    return memory_.span().subspan(align_up(address) - address, std::min(remaining, memory_.size() - direct_alignment));
  }
  // After a failed call. Direct I/O rejects an unaligned tail, and some file systems need a larger alignment.
  bool should_retry() {
    return errno == EINTR || (errno == EINVAL && std::exchange(is_direct_, false) && ::fcntl(fd(), F_SETFL, 0) == 0);
  }

 private:
  net::unique_fd file_;
  buffer memory_;
  bool is_direct_;
};

}  // namespace

result<void> write_file(const directory& parent, const std::string& name, std::uint64_t size,
                        const tier::object_source& source) {
  auto opened = parent.open_file(name, O_WRONLY | O_CREAT | O_EXCL);
  if (!opened) return opened.error();
  block_file file(std::move(*opened), size);
  for (std::uint64_t position = 0; position < size;) {
    auto block = file.block(size - position);
    for (std::uint64_t at = 0; at < block.size(); at += source_piece_bytes) {
      auto filled = source(block.subspan(at, std::min(block.size() - at, source_piece_bytes)), position + at);
      if (!filled) return filled;
    }
    while (!block.empty()) {
      const auto written = ::pwrite(file.fd(), block.data(), block.size(), static_cast<off_t>(position));
      if (written < 0 && file.should_retry()) continue;
      if (written < 0) return parent.last_error("write", name);
      block = block.subspan(static_cast<std::size_t>(written));
      position += static_cast<std::uint64_t>(written);
    }
    // Bounds the dirty pages without direct I/O, so that the final sync does not look like a stall.
    if (position % writeback_bytes == 0 &&
        ::sync_file_range(file.fd(), 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE) != 0 && errno != ENOSYS)
      return parent.last_error("write", name);
  }
  if (::fdatasync(file.fd()) != 0) return parent.last_error("sync", name);
  return {};
}

result<bool> read_file(const directory& parent, const std::string& name, std::uint64_t position, std::uint64_t size,
                       const tier::object_sink& sink) {
  auto opened = parent.open_file(name, O_RDONLY);
  if (!opened) return opened.error();
  if (position > INT64_MAX || size > INT64_MAX - position) return false;
  block_file file(std::move(*opened), position % direct_alignment + size);
  while (size != 0) {
    const auto skipped = position % direct_alignment;
    const auto block = file.block(align_up(skipped + size));
    const auto count = ::pread(file.fd(), block.data(), block.size(), static_cast<off_t>(position - skipped));
    if (count < 0 && file.should_retry()) continue;
    if (count < 0) return parent.last_error("read", name);
    if (static_cast<std::uint64_t>(count) <= skipped) return false;
    const auto part = block.subspan(skipped, std::min(size, static_cast<std::uint64_t>(count) - skipped));
    if (auto taken = sink(part); !taken) return taken.error();
    position += part.size();
    size -= part.size();
  }
  return true;
}

}  // namespace jackdaw::store
