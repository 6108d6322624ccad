#include "directory_note.hpp"

#include <fmt/format.h>

#include "jackdaw/log/text_lines.hpp"

namespace jackdaw::broker {
namespace {

constexpr const char* lock_name = "/.lock";

}  // namespace

std::pair<std::string_view, std::string_view> key_and_value(std::string_view line) {
  const auto sign = line.find('=');
  return {line.substr(0, sign == std::string_view::npos ? 0 : sign), line.substr(sign + 1)};
}

std::string broker_run::encode() const {
  return fmt::format("registered.as={:020}\nkept={:d}\n", registered_as.value(), is_kept);
}

bool broker_run::decode_line(std::string_view key, std::string_view value) {
  if (key == "registered.as") registered_as = broker_epoch{log::parse_number(value).value_or(-1)};
  if (key == "registered.as") is_kept = registered_as != broker_epoch{};
  if (key == "kept") is_kept = value == "1";
  return key == "registered.as" || key == "kept";
}

directory_note read_note(log::disk& d, const std::string& directory) {
  directory_note note;
  const auto bytes = log::read_whole(d, directory + lock_name, 1 << 16);
  if (!bytes) return note;
  for (log::text_lines lines(as_text(*bytes)); !lines.at_end();) {
    const auto [key, value] = key_and_value(lines.next());
    note.last_run.decode_line(key, value);
    if (key == "mount") note.mount = value;
    if (key == "metadata.directory.path") note.metadata_path = value;
    if (key == "log.end.offsets") note.has_end_offsets = value == "1";
  }
  return note;
}

bool write_note(log::disk& d, const std::string& directory, const directory_note& note, bool durable) {
  auto file = d.open(directory + lock_name, log::open_mode::write_existing);
  if (!file) return false;
  const auto text = note.last_run.encode() + "mount=" + note.mount + "\nmetadata.directory.path=" + note.metadata_path +
                    (note.has_end_offsets ? "\nlog.end.offsets=1\n" : "\n");
  const bytes_view parts[] = {as_bytes(text)};
  const bool is_written = (*file)->write_at(parts, 0).has_value();
  return (*file)->truncate(is_written ? text.size() : 0) && is_written && (!durable || (*file)->sync());
}

}  // namespace jackdaw::broker
