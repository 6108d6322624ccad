#include "known_directories.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "jackdaw/log/text_lines.hpp"

namespace jackdaw::broker {
namespace {

constexpr const char* file_name = "/data-directories";
constexpr std::uint64_t directories_file_max = 1 << 20;

constexpr std::array<std::string_view, 3> state_names = {"in-use", "away", "given-up"};

// Release 99aace6 named a file beside the metadata log by this prefix and the id of each other data directory, with the
// second word at the end once the cluster knew that the directory was missing.
constexpr std::string_view older_prefix = "replicas-in-";
constexpr std::string_view older_suffix = ".missing";
constexpr const char* older_registration = "/registered-broker";

result<known_directories> load_older(log::disk& d, const std::string& metadata_directory) {
  known_directories known;
  const auto entries = d.list(metadata_directory);
  if (!entries && entries.error().code != errc::not_found) return entries.error();
  if (!entries) return known;
  for (const auto& entry : *entries) {
    std::string_view name = entry.name;
    if (!name.starts_with(older_prefix)) continue;
    name.remove_prefix(older_prefix.size());
    const bool is_missing = name.ends_with(older_suffix);
    if (is_missing) name.remove_suffix(older_suffix.size());
    const auto id = parse_uuid(name);
    if (!id || known.find(*id) != nullptr) continue;
    known.all.push_back({*id});
    if (is_missing) known.all.back().leave({});
  }
  return known;
}

// An unreadable note has the older program take each partition without a log for one that may be in that directory.
constexpr std::string_view older_note = "see data-directories\n";

void write_older_note(log::disk& d, const std::string& path) {
  const auto bytes = log::read_whole(d, path, directories_file_max);
  if (!bytes || as_text(*bytes) != older_note)
    static_cast<void>(log::replace_file(d, path, as_bytes(older_note), false));
}

// False: the value makes no sense.
bool decode_line(known_directory& d, std::string_view key, std::string_view value) {
  if (key == "path") d.path = std::string(value);
  if (key == "left.as") d.left = decode_broker_epoch(value);
  if (key != "state") return true;
  const auto at = std::ranges::find(state_names, value);
  if (at == state_names.end()) return false;
  d.state = static_cast<directory_state>(at - state_names.begin());
  if (d.state != directory_state::in_use) d.left.emplace();  // nothing is known of that run, unless lines follow
  return true;
}

}  // namespace

const known_directory* known_directories::find(const uuid& id) const noexcept {
  const auto at = std::ranges::find_if(all, [&id](const auto& d) { return d.id == id; });
  return at == all.end() ? nullptr : &*at;
}

bool known_directories::has(directory_state state) const noexcept {
  return std::ranges::any_of(all, [state](const auto& d) { return d.state == state; });
}

std::string known_directories::encode() const {
  std::string text = "version=0\n" + encode_registration(last_run) + "cluster.id=" + cluster_id + '\n';
  if (has_log) text += "metadata.log=yes\n";
  if (is_formatted) text += "formatted=yes\n";
  if (lacks_more) text += "lacks.more=yes\n";
  for (const auto& d : all) {
    text += fmt::format("directory.id={}\nstate={}\npath={}\n", to_string(d.id),
                        state_names[static_cast<std::size_t>(d.state)], d.path);
    if (d.left) text += fmt::format("left.as={}\nleft.kept=0\n", d.left->value());
  }
  return text;
}

result<known_directories> known_directories::decode(std::string_view text) {
  const auto damaged = [](std::string_view line) {
    return fail(errc::corrupt, "invalid line \"" + std::string(line) + "\"");
  };
  known_directories known;
  if (!text.starts_with("version=0\n")) return damaged(text.substr(0, text.find('\n')));
  for (log::text_lines lines(text); !lines.at_end();) {
    const auto line = lines.next();
    const auto [key, value] = key_and_value(line);
    if (key == "registered.as") known.last_run = decode_broker_epoch(value);
    if (key == "cluster.id") known.cluster_id = value;
    if (key == "metadata.log") known.has_log = value == "yes";
    if (key == "formatted") known.is_formatted = value == "yes";
    if (key == "lacks.more") known.lacks_more = value == "yes";
    if (key == "directory.id") {
      const auto id = parse_uuid(value);
      if (!id) return damaged(line);
      known.all.push_back({*id});
    }
    if (key.empty() || (!known.all.empty() && !decode_line(known.all.back(), key, value))) return damaged(line);
  }
  return known;
}

result<known_directories> load_known_directories(log::disk& d, const std::string& metadata_directory) {
  const auto path = metadata_directory + file_name;
  const auto bytes = log::read_whole(d, path, directories_file_max);
  if (!bytes && bytes.error().code == errc::not_found) return load_older(d, metadata_directory);
  if (!bytes) return bytes.error();
  auto known = known_directories::decode(as_text(*bytes));
  if (known) return known;
  return fail(errc::corrupt,
              path + " is corrupt: " + known.error().detail +
                  ". Mount all of the node's data directories and remove the file; it is recreated at startup");
}

result<void> store_known_directories(log::disk& d, const std::string& metadata_directory,
                                     const known_directories& all) {
  return log::replace_file(d, metadata_directory + file_name, as_bytes(all.encode()), true);
}

result<void> store_run(log::disk& d, const std::string& metadata_directory, broker_epoch last) {
  auto file = d.open(metadata_directory + file_name, log::open_mode::write_existing);
  if (!file) return file.error();
  const auto lines = encode_registration(last);
  const bytes_view parts[] = {as_bytes(lines)};
  return (*file)->write_at(parts, std::string_view("version=0\n").size());
}

bool was_used_by_99aace6(log::disk& d, const std::string& directory) {
  const auto bytes = log::read_whole(d, directory + older_registration, directories_file_max);
  return bytes && as_text(*bytes) != older_note;
}

void write_older_notes(log::disk& d, const std::string& metadata_directory, const known_directories& known,
                       const std::vector<std::string>& log_dirs) {
  for (const auto& k : known.all) {
    const auto path = metadata_directory + '/' + std::string(older_prefix) + to_string(k.id);
    const auto missing = path + std::string(older_suffix);
    if (d.exists(missing)) static_cast<void>(d.remove(missing));
    if (k.state != directory_state::given_up && k.path != metadata_directory) {
      write_older_note(d, path);
    } else if (d.exists(path)) {
      static_cast<void>(d.remove(path));
    }
  }
  for (const auto& directory : log_dirs) {
    if (d.exists(directory + "/meta.properties")) write_older_note(d, directory + older_registration);
  }
}

}  // namespace jackdaw::broker
