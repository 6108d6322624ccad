#include "jackdaw/base/mountinfo.hpp"

#include <charconv>

#include "jackdaw/base/text.hpp"

namespace jackdaw {
namespace {

// The kernel writes whitespace and backslashes in octal, such as \040.
std::string unescape_mount_path(std::string_view text) {
  std::string path;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned code = static_cast<unsigned char>(text[i]);
    if (text[i] == '\\' && i + 3 < text.size()) {
      std::from_chars(text.data() + i + 1, text.data() + i + 4, code, 8);
      i += 3;
    }
    path += static_cast<char>(code);
  }
  return path;
}

}  // namespace

std::vector<mount_entry> parse_mountinfo(std::string_view text) {
  constexpr std::size_t fields_min = 10;
  std::vector<mount_entry> mounts;
  for (const auto line : split(text, '\n')) {
    const auto fields = split(line, ' ');
    if (fields.size() < fields_min) continue;
    // The number of optional fields in the middle varies.
    mounts.push_back({unescape_mount_path(fields[3]), unescape_mount_path(fields[4]),
                      std::string(fields[fields.size() - 3]), std::string(fields.back())});
  }
  return mounts;
}

}  // namespace jackdaw
