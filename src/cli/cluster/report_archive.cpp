#include "report_archive.hpp"

#include <fmt/format.h>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/compression.hpp"
#include "kit/failure.hpp"

namespace jackdaw::cli {
namespace {

constexpr std::size_t tar_block_bytes = 512;

// The ustar header of POSIX pax.
std::string tar_header(const std::string& path, std::size_t size, std::int64_t modified_seconds) {
  JD_ASSERT(path.size() < 100, path.size());
  std::string header(tar_block_bytes, '\0');
  const auto put = [&header](std::size_t at, std::string_view text) { header.replace(at, text.size(), text); };
  put(0, path);
  put(100, "0000644");  // mode
  put(108, "0000000");  // user
  put(116, "0000000");  // group
  put(124, fmt::format("{:011o}", size));
  put(136, fmt::format("{:011o}", modified_seconds));
  put(148, "        ");  // the checksum, while it is computed
  put(156, "0");         // a regular file
  put(257, "ustar");
  put(263, "00");
  unsigned checksum = 0;
  for (const char byte : header) checksum += static_cast<unsigned char>(byte);
  put(148, fmt::format("{:06o}", checksum) + '\0');
  return header;
}

}  // namespace

std::vector<std::byte> make_tar_gz(const std::map<std::string, std::string>& files, std::int64_t modified_seconds) {
  std::string tar;
  for (const auto& [path, content] : files) {
    tar.append(tar_header(path, content.size(), modified_seconds)).append(content);
    tar.append((tar_block_bytes - tar.size() % tar_block_bytes) % tar_block_bytes, '\0');
  }
  tar.append(2 * tar_block_bytes, '\0');
  std::vector<std::byte> compressed;
  need(protocol::compressor().append({protocol::codec::gzip}, as_bytes(tar), compressed));
  return compressed;
}

}  // namespace jackdaw::cli
