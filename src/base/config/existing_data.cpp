// Checks of the configuration against the data on disk. Version 0.1.0 resolved references, precedence and escapes
// differently, so its data can be in another directory, or may have been protected by settings that no longer apply.
#include <algorithm>
#include <optional>
#include <set>

#include "image.hpp"
#include "jackdaw/base/image_variables.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

constexpr const char* quorum_state_file = "/__cluster_metadata-0/quorum-state";

// The contents of meta.properties, which include a unique directory ID. Empty if the directory is not formatted.
std::string directory_identity(const std::string& directory, read_file_function read_file) {
  const auto text = read_file(directory + "/meta.properties");
  return text ? *text : std::string();
}

config_list configured_directories(const broker_config& config) {
  auto directories = config.log_dirs;
  directories.push_back(config.metadata_log_dir);
  return directories;
}

// The settings of all sources, whether or not they apply, with their references unresolved.
std::vector<config_setting> written_settings(const config_input& input, const given_settings& given) {
  auto texts = input.overrides;
  texts.push_back(input.file_text);
  if (given.is_in_container) {
    auto files = bitnami_config_files(given.environment);
    files.emplace_back(apache_config_file);
    for (const auto& file : files) {
      if (const auto text = input.read_file(file)) texts.push_back(*text);
    }
  }
  auto all = settings_from_environment(given.environment);
  for (const auto& text : texts) {
    if (const auto lines = parse_properties(text, "")) all.insert(all.end(), lines->begin(), lines->end());
  }
  return all;
}

std::set<std::string> candidate_directories(const config_input& input, const given_settings& given) {
  std::set<std::string> candidates;
  if (given.is_in_container) {
    for (const auto directory : default_directories_with_data(input.read_file)) candidates.emplace(directory);
  }
  for (const auto& setting : written_settings(input, given)) {
    if (!setting.key.ends_with("log.dirs") && !setting.key.ends_with("log.dir")) continue;
    for (const auto item : config_text::split(setting.value, ',')) {
      const std::string directory(config_text::trim(item));
      // On a host, several nodes can share a file and override its directory.
      if (directory.empty() || (!given.is_in_container && !directory.contains("${"))) continue;
      candidates.insert(directory);
      if (given.is_in_container && !directory.starts_with('/')) candidates.insert("/var/lib/kafka/" + directory);
    }
  }
  return candidates;
}

// A node that has run under today's rules has left its directory by choice, unless an ignored variable still names it.
bool was_left_by_choice(const std::string& directory, const config_input& input, const given_settings& given) {
  const auto names_it = [&directory](const config_setting& variable) {
    const auto items = config_text::split(variable.value, ',');
    return std::ranges::any_of(items, [&directory](auto item) { return config_text::trim(item) == directory; });
  };
  return !is_missing(directory + image_rules_file, input.read_file) &&
         std::ranges::none_of(given.ignored_variables, names_it);
}

// The configured directory that would start without the data of `directory`: its incomplete copy, or else a new one.
std::optional<std::string> empty_replacement(const std::string& directory, const std::string& identity,
                                             const config_list& configured, read_file_function read_file) {
  const auto lacks = [read_file](const std::string& d, const char* file) { return is_missing(d + file, read_file); };
  for (const auto& copy : configured) {
    if (directory_identity(copy, read_file) != identity) continue;
    const bool is_incomplete = lacks(copy, quorum_state_file) && !lacks(directory, quorum_state_file);
    return is_incomplete ? std::optional(copy) : std::nullopt;
  }
  for (const auto& other : configured) {
    if (lacks(other, "/meta.properties")) return other;
  }
  return std::nullopt;
}

// Whether Jackdaw has run on these directories, but never under the image's configuration rules. A node stores its
// first term after the marker, whereas its other files can be left by a first start that was killed.
bool has_unmarked_data(const config_list& directories, read_file_function read_file) {
  const auto contains = [&](const char* file) {
    return std::ranges::any_of(directories,
                               [&](const auto& directory) { return !is_missing(directory + file, read_file); });
  };
  const auto is_kafkas = [read_file](const std::string& directory) {
    const auto state = read_file(directory + quorum_state_file);
    return state && state->starts_with('{');
  };
  return !contains(image_rules_file) && contains(quorum_state_file) && std::ranges::none_of(directories, is_kafkas);
}

}  // namespace

void check_unused_directories(settings& to, const config_input& input, const given_settings& given,
                              const broker_config& config) {
  if (input.read_file == nullptr) return;
  const auto configured = configured_directories(config);
  std::set<std::string> reported;  // identities, because a directory can have several paths
  for (const auto& directory : candidate_directories(input, given)) {
    const auto identity = directory_identity(directory, input.read_file);
    const bool is_kafkas = identity.starts_with('#');
    if (identity.empty() || is_kafkas || was_left_by_choice(directory, input, given)) continue;
    const auto replacement = empty_replacement(directory, identity, configured, input.read_file);
    if (!replacement || !reported.insert(identity).second) continue;
    to.problem("Data found in an unused log directory: the node would start without it (unused=" + directory +
               " configured=" + *replacement +
               "). Move the data to the configured directory, or configure the unused one. To start without that "
               "data, delete its meta.properties");
  }
}

void check_first_image_start(settings& to, const config_input& input, const given_settings& given,
                             const broker_config& config) {
  const bool has_escapes = std::ranges::any_of(input.environment, [](const auto& variable) {
    return variable.first.starts_with("KAFKA_") && variable.second.contains('\\');
  });
  // The warnings report overridden settings and ignored files.
  const bool depends_on_rules = has_escapes || given.file_overrides_variables || !given.warnings.empty();
  if (input.read_file == nullptr || !depends_on_rules) return;
  if (!has_unmarked_data(configured_directories(config), input.read_file)) return;
  to.problem(
      "Security and retention settings need a review: the data is from version 0.1.0 or from outside a container, and "
      "the configuration has a Bitnami server.properties, conflicting sources or a backslash in a variable. Check the "
      "settings against the rules in docs/reference/container-image.md, then create the empty file " +
      config.metadata_log_dir + image_rules_file);
}

}  // namespace jackdaw::config_loader
