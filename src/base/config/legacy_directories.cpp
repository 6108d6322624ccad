// Early 0.1.0 builds resolved no ${...} references, read no mounted file or NAME_FILE variable, and encoded some
// characters differently. The last 0.1.0 image had other rules for precedence, aliases and escapes. The same input can
// therefore select other log directories now, and the node would start empty.
#include <algorithm>
#include <boost/locale/encoding_utf.hpp>
#include <iterator>
#include <set>

#include "image.hpp"
#include "jackdaw/base/utf8.hpp"
#include "loader.hpp"
#include "sources.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

config_list legacy_directories(settings literal, const config_input& input) {
  if (is_in_container(input.environment)) resolve_relative_directories(literal, input.read_file);
  config_list directories = literal.list(literal.has("log.dirs") ? "log.dirs" : "log.dir");
  if (auto metadata = literal.text("metadata.log.dir"); !metadata.empty()) directories.push_back(std::move(metadata));
  return directories;
}

// Latin-1 bytes were used unchanged, and each half of an escaped surrogate pair was encoded separately (CESU-8).
std::set<std::string> legacy_encodings(const std::string& path, bool include_latin_1) {
  if (!is_utf8(path)) return {path};
  std::string latin_1;
  std::string cesu_8;
  for (const char16_t unit : boost::locale::conv::utf_to_utf<char16_t>(path)) {
    include_latin_1 = include_latin_1 && unit <= 0xff;
    latin_1 += static_cast<char>(unit);
    boost::locale::utf::utf_traits<char>::encode(unit, std::back_inserter(cesu_8));
  }
  return {path, cesu_8, include_latin_1 ? latin_1 : path};
}

// The contents of meta.properties, which include a unique directory ID. Empty if the directory is not formatted.
std::string directory_identity(const std::string& directory, read_file_function read_file) {
  const auto text = read_file(directory + "/meta.properties");
  return text ? *text : std::string();
}

// Whether `copy` was started from `original`, but has no metadata log yet.
bool is_partial_copy(const std::string& copy, const std::string& original, read_file_function read_file) {
  const std::string state = "/__cluster_metadata-0/quorum-state";
  return is_missing(copy + state, read_file) && !is_missing(original + state, read_file);
}

void check_previous_directories(settings& from, const config_input& input, const broker_config& config,
                                const config_list& previous) {
  std::set<std::string> configured(config.log_dirs.begin(), config.log_dirs.end());
  configured.insert(config.metadata_log_dir);
  std::map<std::string, std::string> unused;  // path to identity
  auto replacements = configured;  // a directory in both lists may be empty because its disk is new or has failed
  for (const auto& directory : previous) {
    if (legacy_encodings(directory, false).size() == 1) replacements.erase(directory);
    // The server itself falls back to the Latin-1 name of a configured directory.
    for (const auto& path : legacy_encodings(directory, !configured.contains(directory))) {
      if (configured.contains(path)) continue;
      if (auto identity = directory_identity(path, input.read_file); !identity.empty())
        unused[path] = std::move(identity);
    }
  }
  if (unused.empty()) return;
  std::map<std::string, std::string> by_identity;
  for (const auto& directory : configured) by_identity[directory_identity(directory, input.read_file)] = directory;
  const bool would_start_empty = std::any_of(replacements.begin(), replacements.end(), [&](const auto& directory) {
    return is_missing(directory + "/meta.properties", input.read_file);
  });
  for (const auto& [path, identity] : unused) {
    const auto copy = by_identity.find(identity);  // or the same directory under another name
    if (copy != by_identity.end() && !is_partial_copy(copy->second, path, input.read_file)) continue;
    const std::string paths = "(previous=" + path + " configured=" + config_text::join(configured, ",") + "). ";
    if (would_start_empty || copy != by_identity.end()) {
      from.problem(
          "Data found in a previous log directory: an earlier version resolved this configuration to a different "
          "path " +
          paths +
          "Move the data to the configured directory, or configure the previous one. To start without that data, "
          "delete its meta.properties");
    } else {
      // The node has already run with the configured directories, so they hold its current data.
      from.warn("Previous log directory is unused: it contains data written by an earlier version " + paths +
                "Delete it if you no longer need that data");
    }
  }
}

}  // namespace

void check_legacy_directories(settings& from, const config_input& input, const broker_config& config) {
  if (input.read_file == nullptr) return;
  std::set<config_list> candidates{legacy_directories(settings_of(literal_settings(input)), input)};
  if (is_in_container(input.environment)) {
    // Of two variables for one key, the later one applied, and the order of an environment is arbitrary.
    config_input reversed = input;
    std::ranges::reverse(reversed.environment);
    for (const auto& each : {input, reversed}) {
      auto previous = settings_of(previous_image_settings(each));
      default_image_directory(previous, input.environment, input.read_file);
      candidates.insert(legacy_directories(std::move(previous), input));
    }
  }
  for (const auto& previous : candidates) check_previous_directories(from, input, config, previous);
}

}  // namespace jackdaw::config_loader
