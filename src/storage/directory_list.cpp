#include "directory_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "directory_files.hpp"
#include "jackdaw/log/text_lines.hpp"

namespace jackdaw::storage {
namespace {

constexpr std::array<std::string_view, 3> state_names = {"in-use", "away", "given-up"};

// False if the value is invalid.
bool decode_entry_line(listed_directory& entry, std::string_view key, std::string_view value) {
  if (key == "path") entry.path = std::string(value);
  if (key == "left.as") entry.left_in = decode_broker_epoch(value);
  if (key != "state") return true;
  const auto at = std::ranges::find(state_names, value);
  if (at == state_names.end()) return false;
  entry.state = static_cast<directory_state>(at - state_names.begin());
  if (entry.state != directory_state::in_use) entry.left_in.emplace();  // unknown, unless a line follows
  return true;
}

}  // namespace

const listed_directory* directory_list::find(const uuid& id) const noexcept {
  const auto at = std::ranges::find(entries, id, &listed_directory::id);
  return at == entries.end() ? nullptr : &*at;
}

void directory_list::mark_failed(std::string_view path) {
  for (auto& entry : entries) {
    if (entry.path == path && entry.state == directory_state::in_use) entry.mark_away(registration);
  }
}

std::string directory_list::encode() const {
  auto text = fmt::format("{}{}cluster.id={}\n", directory_list_header, encode_registration(registration), cluster_id);
  if (has_metadata_log) text += "metadata.log=yes\n";
  if (is_formatted) text += "formatted=yes\n";
  if (is_incomplete) text += "incomplete=yes\n";
  if (has_unreported_loss) text += "lacks.more=yes\n";
  for (const auto& entry : entries) {
    text += fmt::format("directory.id={}\nstate={}\npath={}\n", to_string(entry.id),
                        state_names[static_cast<std::size_t>(entry.state)], entry.path);
    if (entry.left_in) text += fmt::format("left.as={}\n", entry.left_in->value());
  }
  return text;
}

result<directory_list> directory_list::decode(std::string_view text) {
  const auto invalid = [](std::string_view line) {
    return fail(errc::corrupt, "invalid line \"" + std::string(line) + "\"");
  };
  directory_list list;
  if (!text.starts_with(directory_list_header)) return invalid(text.substr(0, text.find('\n')));
  for (log::text_lines lines(text); !lines.at_end();) {
    const auto line = lines.next();
    const auto [key, value] = key_and_value(line);
    if (key == "registered.as") list.registration = decode_broker_epoch(value);
    if (key == "cluster.id") list.cluster_id = value;
    if (key == "metadata.log") list.has_metadata_log = value == "yes";
    if (key == "formatted") list.is_formatted = value == "yes";
    if (key == "incomplete") list.is_incomplete = value == "yes";
    if (key == "lacks.more") list.has_unreported_loss = value == "yes";
    if (key == "directory.id") {
      const auto id = parse_uuid(value);
      if (!id) return invalid(line);
      list.entries.push_back({*id});
    }
    if (key.empty() || (!list.entries.empty() && !decode_entry_line(list.entries.back(), key, value)))
      return invalid(line);
  }
  return list;
}

result<std::optional<directory_list>> read_directory_list(log::disk& d, const std::string& directory) {
  const auto path = directory + directory_list_name;
  const auto bytes = log::read_whole(d, path, 1 << 20);
  if (!bytes && bytes.error().code == errc::not_found) return std::optional<directory_list>();
  if (!bytes) return bytes.error();
  auto list = directory_list::decode(as_text(*bytes));
  if (list) return std::optional(std::move(*list));
  return fail(errc::corrupt,
              path + " is corrupt: " + list.error().detail +
                  ". Mount all of the node's data directories and remove the file; it is recreated at startup");
}

}  // namespace jackdaw::storage
