#include "switch_files.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/text_lines.hpp"

namespace jackdaw::migration::switching {

result<std::vector<log::directory_entry>> list_sorted(log::disk& d, const std::string& directory) {
  auto entries = d.list(directory);
  if (!entries && entries.error().code == errc::not_found) return std::vector<log::directory_entry>();
  if (entries) std::ranges::sort(*entries, {}, &log::directory_entry::name);
  return entries;
}

result<void> write_unsynced(log::disk& d, const std::string& path, std::span<const bytes_view> pieces) {
  const auto opened = d.open(path, log::open_mode::truncate);
  if (!opened) return opened.error();
  std::uint64_t position = 0;
  for (const auto& piece : pieces) {
    if (piece.empty()) continue;
    if (auto written = (*opened)->write_at({&piece, 1}, position); !written) return written;
    position += piece.size();
  }
  return {};
}

result<void> write_unsynced(log::disk& d, const std::string& path, std::string_view text) {
  const bytes_view pieces[] = {as_bytes(text)};
  return write_unsynced(d, path, pieces);
}

result<void> path_set::add_tree(log::disk& d, const std::string& root) {
  for (std::vector<std::string> left{root}; !left.empty();) {
    const auto directory = std::move(left.back());
    left.pop_back();
    const auto entries = d.list(directory);
    if (!entries) return entries.error();
    directories.insert(directory);
    for (const auto& entry : *entries) (entry.is_directory ? left : files).push_back(directory + '/' + entry.name);
  }
  return {};
}

result<void> path_set::sync(log::disk& d) const {
  auto paths = files;
  paths.insert(paths.end(), directories.begin(), directories.end());
  const auto sync_one = [&](std::size_t i) -> result<void> {
    if (i >= files.size()) return d.sync_directory(paths[i]);
    const auto opened = d.open(paths[i], log::open_mode::write_existing);
    return opened ? (*opened)->sync() : result<void>(opened.error());
  };
  std::vector<result<void>> outcomes(paths.size());
  d.do_together(paths.size(), [&](std::size_t i) { outcomes[i] = sync_one(i); });
  const auto failed = std::ranges::find_if(outcomes, [](const auto& outcome) { return !outcome; });
  return failed == outcomes.end() ? result<void>() : *failed;
}

std::string with_checksum(std::string_view text) { return fmt::format("{}\n{}", crc32c(as_bytes(text)), text); }

result<std::string_view> verify_checksum(std::string_view text) {
  log::text_lines lines(text);
  const auto expected = lines.next_number();
  if (expected != std::int64_t{crc32c(as_bytes(lines.rest()))}) return fail(errc::corrupt, "checksum mismatch");
  return lines.rest();
}

error with_next_step(const error& cause, std::string_view what, std::string_view next_step) {
  return fail(cause.code, fmt::format("{}: {}. {}, then {}", what, cause.detail,
                                      cause.code == errc::no_space ? "Free disk space" : "Fix the cause", next_step));
}

}  // namespace jackdaw::migration::switching
