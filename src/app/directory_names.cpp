#include "directory_names.hpp"

#include <fmt/format.h>
#include <glob.h>

#include <algorithm>
#include <filesystem>

#include "jackdaw/base/utf8.hpp"

namespace jackdaw::app {
namespace {

bool is_ascii(char c) { return static_cast<unsigned char>(c) < 0x80; }

// The formatted directories whose paths differ from `directory` only where it has non-ASCII characters.
std::vector<std::string> similar_directories(const std::string& directory) {
  std::string pattern;
  for (const char c : directory) {
    if (c == '*' || c == '?' || c == '[' || c == '\\') pattern += '\\';
    pattern += is_ascii(c) ? c : '*';
  }
  pattern += "/meta.properties";
  std::vector<std::string> paths;
  glob_t matches{};
  if (::glob(pattern.c_str(), 0, nullptr, &matches) == 0) {
    for (std::size_t i = 0; i < matches.gl_pathc; ++i)
      paths.push_back(std::filesystem::path(matches.gl_pathv[i]).parent_path().string());
  }
  ::globfree(&matches);
  return paths;
}

}  // namespace

result<void> check_directory_encodings(const std::vector<std::string>& directories) {
  for (const auto& directory : directories) {
    if (std::ranges::all_of(directory, is_ascii) || !is_utf8(directory)) continue;
    for (const auto& found : similar_directories(directory)) {
      const auto is_same = [&found](const std::string& configured) {
        std::error_code ignored;
        return std::filesystem::equivalent(found, configured, ignored);
      };
      if (is_utf8(found) || std::ranges::any_of(directories, is_same)) continue;
      std::string shown;
      for (const char c : found)
        shown += is_ascii(c) ? std::string(1, c) : fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
      return fail(errc::invalid_argument,
                  fmt::format("Log directory name is not UTF-8: the node would start without its data (found={} "
                              "configured={}). Rename the directory to the configured path",
                              shown, directory));
    }
  }
  return {};
}

}  // namespace jackdaw::app
