#include "tiered_marker.hpp"

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/text_lines.hpp"

namespace jackdaw::log {

namespace {

std::string tiered_marker_path(const std::string& directory) {
  return directory + '/' + std::string(tiered_marker_name);
}

std::string tiered_marker_text(const tiered_marker& marker) {
  const auto body = std::to_string(marker.generation) + ' ' + std::to_string(marker.log_start.value()) + ' ' +
                    std::to_string(marker.epochs_end.value()) + '\n' + marker.epochs.encode();
  return "0 " + std::to_string(crc32c(as_bytes(body))) + '\n' + body;
}

}  // namespace

result<tiered_marker> tiered_marker::read(disk& d, const std::string& directory) {
  const auto bytes = read_whole(d, tiered_marker_path(directory));
  if (!bytes) return bytes.error();
  text_lines lines(as_text(*bytes));
  static_cast<void>(lines.next());
  text_words words(lines.next());
  tiered_marker marker;
  marker.generation = static_cast<std::int32_t>(words.next_number().value_or(0));
  marker.log_start = offset{words.next_number().value_or(0)};
  marker.epochs_end = offset{words.next_number().value_or(0)};
  if (auto decoded = leader_epochs::decode(lines.rest())) marker.epochs = std::move(*decoded);
  // One comparison checks the version, the syntax and the checksum.
  if (tiered_marker_text(marker) != as_text(*bytes))
    return fail(errc::corrupt, tiered_marker_path(directory) + " is corrupt");
  return marker;
}

result<void> tiered_marker::write(disk& d, const std::string& directory) const {
  return replace_file(d, tiered_marker_path(directory), as_bytes(tiered_marker_text(*this)), true);
}

result<void> tiered_marker::write_empty(disk& d, const std::string& directory) {
  const auto opened = d.open(tiered_marker_path(directory), open_mode::truncate);
  if (!opened) return opened.error();
  if (auto synced = (*opened)->sync(); !synced) return synced;
  return d.sync_directory(directory);
}

result<void> tiered_marker::remove(disk& d, const std::string& directory) {
  auto removed = d.remove(tiered_marker_path(directory));
  if (!removed && removed.error().code != errc::not_found) return removed;
  return d.sync_directory(directory);
}

leader_epochs tiered_marker::continued_by(const leader_epochs& checkpoint) const {
  leader_epochs all = epochs;
  for (const epoch_start& e : checkpoint.entries()) {
    if (e.start_offset >= epochs_end && all.latest() < e.epoch) all.assign(e.epoch, e.start_offset);
  }
  return all;
}

}  // namespace jackdaw::log
