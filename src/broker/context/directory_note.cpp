#include "directory_note.hpp"

#include <fmt/format.h>

#include "jackdaw/log/text_lines.hpp"

namespace jackdaw::broker {
namespace {

constexpr const char* lock_name = "/.lock";
constexpr std::string_view registered_key = "registered.as=";
constexpr std::string_view kept_key = "kept=";
constexpr std::string_view mount_key = "mount=";
constexpr std::string_view metadata_key = "metadata.directory.path=";

}  // namespace

std::string broker_run::encode() const {
  return fmt::format("{}{:020}\n{}{}\n", registered_key, registered_as.value(), kept_key, is_kept ? 1 : 0);
}

bool broker_run::decode_line(std::string_view line) {
  if (line.starts_with(registered_key)) {
    registered_as = broker_epoch{log::parse_number(line.substr(registered_key.size())).value_or(-1)};
    is_kept = registered_as != broker_epoch{};
  }
  if (line.starts_with(kept_key)) is_kept = line.substr(kept_key.size()) == "1";
  return line.starts_with(registered_key) || line.starts_with(kept_key);
}

directory_note read_note(log::disk& d, const std::string& directory) {
  directory_note note;
  const auto bytes = log::read_whole(d, directory + lock_name, 1 << 16);
  if (!bytes) return note;
  for (log::text_lines lines(as_text(*bytes)); !lines.at_end();) {
    const auto line = lines.next();
    note.last_run.decode_line(line);
    if (line.starts_with(mount_key)) note.mount = std::string(line.substr(mount_key.size()));
    if (line.starts_with(metadata_key)) note.metadata_path = std::string(line.substr(metadata_key.size()));
  }
  return note;
}

bool write_note(log::disk& d, const std::string& directory, const directory_note& note, bool durable) {
  auto file = d.open(directory + lock_name, log::open_mode::write_existing);
  if (!file) return false;
  const auto text =
      fmt::format("{}{}{}\n{}{}\n", note.last_run.encode(), mount_key, note.mount, metadata_key, note.metadata_path);
  const bytes_view parts[] = {as_bytes(text)};
  const bool is_written = (*file)->write_at(parts, 0).has_value();
  return (*file)->truncate(is_written ? text.size() : 0) && is_written && (!durable || (*file)->sync());
}

}  // namespace jackdaw::broker
