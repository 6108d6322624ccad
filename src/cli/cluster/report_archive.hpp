// Builds a .tar.gz file in memory. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace jackdaw::cli {

// `files` maps paths, each shorter than 100 bytes, to contents.
std::vector<std::byte> make_tar_gz(const std::map<std::string, std::string>& files, std::int64_t modified_seconds);

}  // namespace jackdaw::cli
