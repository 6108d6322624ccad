// A file whose store() writes to a shared memory mapping.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "jackdaw/log/disk.hpp"

namespace jackdaw::disk {

// Takes the descriptor over. Returns an ordinary file if the file system cannot map it.
std::shared_ptr<log::file> map_file(int descriptor, const std::string& path, std::uint64_t size_max);

}  // namespace jackdaw::disk
