#include "startup_reserve.hpp"

#include <algorithm>

#include "jackdaw/net/log.hpp"

namespace jackdaw::app {

std::uint64_t startup_reserve_size(std::uint64_t size_bytes, std::uint64_t free_bytes,
                                   std::uint64_t volume_bytes) noexcept {
  // One start needs a few new files, and an extent of up to 1 MiB for the metadata log.
  const auto step = std::min<std::uint64_t>(volume_bytes / 400, 2 << 20);
  if (free_bytes < step) return size_bytes - std::min(size_bytes, step - free_bytes);
  const auto full_size = 4 * step;
  // The file must not grow into the last free space, which the running node needs.
  const auto spare = free_bytes - std::min(free_bytes, full_size);
  return std::max(size_bytes, std::min(size_bytes + spare, full_size));
}

// Failures are ignored: the node may start without the space, and otherwise reports the write that fails.
void resize_startup_reserve(log::disk& disk, const std::string& metadata_directory) {
  const auto free = disk.free_bytes(metadata_directory);
  const auto total = disk.total_bytes(metadata_directory);
  if (!free || !total) return;
  const auto path = metadata_directory + "/startup-reserve";
  const auto found = disk.file_size(path);
  const auto size = found ? *found : 0;
  const auto wanted = startup_reserve_size(size, *free, *total);
  if (wanted == size) return;
  const auto file = disk.open(path, log::open_mode::create);
  if (!file) return;
  if (wanted > size) {
    static_cast<void>((*file)->allocate(wanted));
  } else if ((*file)->truncate(wanted)) {
    net::server_log().warn("Reserved disk space released (directory={} bytes={}): the disk is full. Free disk space",
                           metadata_directory, size - wanted);
  }
}

}  // namespace jackdaw::app
