#include "jackdaw/disk/whole_file.hpp"

#include <cerrno>
#include <fstream>
#include <sstream>

namespace jackdaw::disk {

result<std::string> whole_file(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  const bool is_absent = !in && (errno == ENOENT || errno == ENOTDIR);
  std::ostringstream text;
  if (in && text << in.rdbuf()) return text.str();
  if (is_absent) return fail(errc::not_found, "the file " + path + " can't be read");
  return fail(errc::io, "the file " + path + " can't be read: it is empty, a directory, or not for this user");
}

}  // namespace jackdaw::disk
