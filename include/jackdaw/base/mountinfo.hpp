// Parses /proc/self/mountinfo, as described in proc(5).
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace jackdaw {

struct mount_entry {
  std::string root;  // the mounted directory within its file system
  std::string mount_point;
  std::string type;
  std::string super_options;  // separated by commas
};

// Resolves the escapes in paths, and skips incomplete lines.
std::vector<mount_entry> parse_mountinfo(std::string_view text);

}  // namespace jackdaw
