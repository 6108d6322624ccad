// The texts of third_party/protobuf, which the build puts into the program.
#pragma once

#include <span>
#include <string_view>

namespace jackdaw::schema::proto {

struct embedded_file {
  std::string_view name;  // the path that schemas import
  std::string_view text;
};

// Sorted by name.
std::span<const embedded_file> embedded_files() noexcept;

}  // namespace jackdaw::schema::proto
