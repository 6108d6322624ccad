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

// Without `kept=0`, releases up to 0.4.0 would treat a kill of this process as a clean shutdown.
std::string encode_registration(broker_epoch epoch) {
  return fmt::format("registered.as={:020}\nkept=0\n", epoch.value());
}

broker_epoch decode_broker_epoch(std::string_view value) { return broker_epoch{log::parse_number(value).value_or(-1)}; }

directory_note read_note(log::disk& d, const std::string& directory) {
  directory_note note;
  const auto bytes = log::read_whole(d, directory + lock_name, 1 << 16);
  if (!bytes) return note;
  for (log::text_lines lines(as_text(*bytes)); !lines.at_end();) {
    const auto [key, value] = key_and_value(lines.next());
    if (key == "registered.as") note.registered_as = decode_broker_epoch(value);
    if (key == "mount") note.is_outdated = true;
    if (key == "metadata.directory.path") note.metadata_path = value;
  }
  return note;
}

bool write_note(log::disk& d, const std::string& directory, const directory_note& note, bool durable) {
  auto file = d.open(directory + lock_name, log::open_mode::write_existing);
  if (!file) return false;
  const auto text = encode_registration(note.registered_as) + "metadata.directory.path=" + note.metadata_path + '\n';
  const bytes_view parts[] = {as_bytes(text)};
  const bool is_written = (*file)->write_at(parts, 0).has_value();
  return (*file)->truncate(is_written ? text.size() : 0) && is_written && (!durable || (*file)->sync());
}

}  // namespace jackdaw::broker
