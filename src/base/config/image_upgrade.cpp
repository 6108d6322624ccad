// The 0.1.0 image had other rules for precedence, aliases and escapes. An upgrade must not silently change which
// clients are accepted or which records are deleted.
#include <algorithm>

#include "image.hpp"
#include "jackdaw/base/image_variables.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

bool affects_security_or_retention(std::string_view key) {
  constexpr std::string_view parts[] = {"ssl.",        "sasl.",           "authorizer.",
                                        "super.users", "allow.everyone.", "delegation.",
                                        "retention.",  "cleanup.policy",  "delete.topic.enable"};
  return std::ranges::any_of(parts, [key](std::string_view part) { return key.find(part) != std::string_view::npos; });
}

bool is_first_start_after_upgrade(const broker_config& config, read_file_function read_file) {
  auto directories = config.log_dirs;
  directories.push_back(config.metadata_log_dir);
  const auto contains = [&](const char* file) {
    return std::ranges::any_of(directories,
                               [&](const auto& directory) { return !is_missing(directory + file, read_file); });
  };
  // Kafka's quorum-state is JSON. Version 0.1.0 has never run on such a volume.
  const auto is_kafkas = [read_file](const std::string& directory) {
    const auto state = read_file(directory + "/__cluster_metadata-0/quorum-state");
    return state && state->starts_with('{');
  };
  return !contains(image_rules_file) && std::ranges::none_of(directories, is_kafkas) &&
         (contains("/data-directories") || contains("/__cluster_metadata-0/quorum-state"));
}

bool still_applies(const std::string& key, const std::string& value, const config_map& current) {
  if (const auto found = current.find(key); found != current.end())
    return config_text::trim(found->second) == config_text::trim(value);
  const auto* row = find_key(config_scope::broker, key);
  return row != nullptr && row->fallback == std::string_view(value);
}

}  // namespace

void check_upgraded_settings(settings& to, const config_input& input, const broker_config& config) {
  if (input.read_file == nullptr || to.get("jackdaw.config.accept.changes").boolean()) return;
  if (!is_first_start_after_upgrade(config, input.read_file)) return;
  const auto environment = with_file_variables(input.environment, input.read_file);
  if (!environment) return;
  auto previous = settings_of(previous_image_settings(input));
  add_image_security(previous, config, *environment, input.read_file);
  config_list changed;
  for (const auto& [key, value] : previous.plain()) {
    if (affects_security_or_retention(key) && !still_applies(key, value, config.settings))
      changed.push_back(key + " (was: " + previous.origin(key) + "; now: " + to.origin(key) + ")");
  }
  if (changed.empty()) return;
  to.problem(
      "Upgrade changes security or retention settings: version 0.1.0 derived different values for " +
      config_text::join(changed, ", ") +
      ". A mounted Bitnami server.properties now overrides variables, and variables now use .properties escapes. "
      "Restore the previous values, or start once with KAFKA_JACKDAW_CONFIG_ACCEPT_CHANGES=true");
}

}  // namespace jackdaw::config_loader
