// A preallocated file in the metadata directory, whose space lets the node start on a volume that other files have
// filled. A single node serves no reads until it has stored its election and its registration, and XFS creates no file
// without a few hundred KiB of free space.
#pragma once

#include <cstdint>
#include <string>

#include "jackdaw/log/disk.hpp"

namespace jackdaw::app {

// The size that the file gets at startup. A full volume gets only a part of it back, because the program that filled
// the volume may take that space too before the next start.
std::uint64_t startup_reserve_size(std::uint64_t size_bytes, std::uint64_t free_bytes,
                                   std::uint64_t volume_bytes) noexcept;

// Call it with the directory's lock, before the metadata log is opened.
void resize_startup_reserve(log::disk& disk, const std::string& metadata_directory);

}  // namespace jackdaw::app
