#include "jackdaw/disk/whole_file.hpp"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace jackdaw::disk {

result<std::string> whole_file(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  const bool is_absent = !in && (errno == ENOENT || errno == ENOTDIR);
  std::ostringstream text;
  if (in && text << in.rdbuf()) return text.str();
  if (is_absent) return fail(errc::not_found, "cannot read file " + path + ": no such file");
  return fail(errc::io, "cannot read file " + path + ": it is empty, is a directory, or permission is denied");
}

result<std::string> text_file(const std::string& path, text_encoding legacy) {
  const auto bytes = whole_file(path);
  if (!bytes) return bytes.error();
  auto text = decode_text(*bytes, legacy);
  if (!text) return fail(text.error().code, path + ": " + text.error().detail);
  return text;
}

bool is_directory(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_directory(path, ignored);
}

}  // namespace jackdaw::disk
