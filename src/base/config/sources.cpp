#include "sources.hpp"

#include <algorithm>

#include "foreign.hpp"
#include "image.hpp"
#include "jackdaw/base/config_providers.hpp"
#include "text.hpp"

namespace jackdaw {

bool is_in_container(const std::vector<std::pair<std::string, std::string>>& environment) {
  return std::ranges::any_of(environment, [](const auto& variable) { return variable.first == "JACKDAW_CONTAINER"; });
}

namespace config_loader {
namespace {

result<void> add_file(std::string_view text, std::string_view name, given_settings& to) {
  auto lines = parse_properties(text, name);
  if (!lines) return lines.error();
  to.settings.insert(to.settings.begin(), lines->begin(), lines->end());  // a file that was read earlier overrides it
  to.has_file_or_variables = true;
  to.file_name = name;
  to.file_texts.emplace_back(text);
  return {};
}

// The explicit file, or else the first of `mounted`. An unreadable file is an error: it may enable authentication.
result<void> add_first_file(const config_input& input, const std::vector<std::string>& mounted, given_settings& to) {
  if (!input.file_name.empty()) return add_file(input.file_text, input.file_name, to);
  if (input.read_file == nullptr) return {};
  for (const auto& path : mounted) {
    const auto text = input.read_file(path);
    if (!text && text.error().code == errc::not_found) continue;
    if (!text) return text.error();
    return add_file(*text, path, to);
  }
  return {};
}

bool has_setting(const given_settings& given, std::string_view key) {
  return std::ranges::count(given.settings, key, &config_setting::key) > 0;
}

// Kafka cannot start without one of these two keys. A file without them is partial: typically an initialization
// script appended to a file that Bitnami's image would have generated. The remaining files and the variables complete
// it.
result<void> add_remaining_bitnami_files(const config_input& input, given_settings& to) {
  const auto files = bitnami_config_files(to.environment);
  auto file = std::ranges::find(files, to.file_name);
  to.file_overrides_variables = file != files.end();
  if (!to.file_overrides_variables) return {};
  config_input mounted_only;
  mounted_only.read_file = input.read_file;
  while (!has_setting(to, "process.roles") && !has_setting(to, "zookeeper.connect")) {
    if (++file == files.end()) return {};
    if (*file == to.file_name) continue;
    if (auto added = add_first_file(mounted_only, {*file}, to); !added) return added;
  }
  to.file_replaces_variables = true;
  return {};
}

// The quick start file (docker/add-jackdaw) describes a single local node. Variables can describe a cluster instead.
bool is_replaced_quick_start_setting(const config_setting& setting, const config_setting& variable) {
  if (setting.origin.find("/kraft/server.properties:") == std::string::npos || variable.value.empty()) return false;
  if (setting.key == "advertised.listeners")
    return variable.key == "listeners" && setting.value == "PLAINTEXT://localhost:9092";
  return variable.key == "controller.quorum.bootstrap.servers" && setting.value == "1@localhost:9093";
}

void add_image_variable(config_setting variable, given_settings& to) {
  // Bitnami's image also takes the cluster ID from the environment, and has no rule for Jackdaw's other keys.
  const bool is_in_file = std::ranges::any_of(to.settings, [&variable](const config_setting& s) {
    return s.key == variable.key && !s.origin.starts_with("environment variable ");
  });
  if ((to.file_replaces_variables || (to.file_overrides_variables && is_in_file)) &&
      !variable.key.starts_with("jackdaw."))
    return to.ignored_variables.push_back(std::move(variable));
  std::erase_if(to.settings, [&](const config_setting& earlier) {
    if (is_replaced_quick_start_setting(earlier, variable)) return true;
    if (earlier.key != variable.key || earlier.value == variable.value) return false;
    to.warnings.push_back(earlier.origin + ": Setting overridden: " + variable.origin + " also sets " + variable.key);
    return true;
  });
  to.settings.push_back(std::move(variable));
}

result<void> add_image_sources(const config_input& input, given_settings& to) {
  auto environment = unescape_variables(input.environment, to.warnings);
  if (environment) environment = with_file_variables(*environment, input.read_file);
  if (!environment) return environment.error();
  to.environment = std::move(*environment);
  if (auto checked = check_named_file(to.environment, input.read_file); !checked) return checked;
  auto files = bitnami_config_files(to.environment);
  files.insert(files.begin(), apache_config_file);
  if (auto added = add_first_file(input, files, to); !added) return added;
  if (auto added = add_remaining_bitnami_files(input, to); !added) return added;
  warn_of_unread_files(to, input.read_file);
  for (auto& variable : image_settings(to.environment)) add_image_variable(std::move(variable), to);
  return {};
}

result<void> add_host_sources(const config_input& input, given_settings& to) {
  if (auto added = add_first_file(input, {}, to); !added) return added;
  to.environment = input.environment;
  for (auto& variable : settings_from_environment(to.environment)) to.settings.push_back(std::move(variable));
  return {};
}

void add_overrides(const config_input& input, given_settings& to) {
  for (const std::string& text : input.overrides) {
    const auto equals = text.find('=');
    if (equals == std::string::npos) {
      to.problems.push_back("--override " + text + ": expected key=value");
      continue;
    }
    to.settings.push_back({std::string(config_text::trim(text.substr(0, equals))), text.substr(equals + 1),
                           std::string(override_origin)});
  }
}

// A shell can also have the variables of a client application. Some of those are broker settings too, but not all.
bool are_broker_variables(const std::vector<config_setting>& variables) {
  const auto is_known = [](const config_setting& s) { return find_key(config_scope::broker, s.key) != nullptr; };
  const auto is_broker_only = [&is_known](const config_setting& s) {
    const bool has_bitnami_prefix =
        s.origin.find(" KAFKA_CFG_") != std::string::npos || s.origin.find(" KAFKA_KRAFT_") != std::string::npos;
    return (has_bitnami_prefix && is_known(s)) || config_foreign::is_broker_only(s.key);
  };
  return std::ranges::all_of(variables, is_known) || std::ranges::any_of(variables, is_broker_only);
}

// With a listener's prefix, too.
bool is_secret(std::string_view key) {
  for (;; key.remove_prefix(key.find('.') + 1)) {
    if (const auto* row = find_key(config_scope::broker, key)) return row->is_sensitive();
    if (key.find('.') == std::string_view::npos) return false;
  }
}

// Kafka keeps the text of a reference without a provider. Everybody can guess that text, so it becomes no secret here.
result<std::string> resolved_value(const config_providers& providers, const config_setting& s) {
  if (!providers.has_unknown_reference(s.value) || !is_secret(s.key)) return providers.resolve(s.value);
  return fail(errc::invalid_argument, "the provider in ${NAME:...} is not listed in config.providers");
}

void resolve_references(const config_input& input, given_settings& given) {
  config_map last;
  for (const auto& s : given.settings) last.insert_or_assign(s.key, s.value);
  const config_providers providers(last, input.environment, input.read_file);
  std::vector<config_setting> resolved;
  for (auto& s : given.settings) {
    if (s.key.starts_with("config.providers.")) continue;
    auto value = resolved_value(providers, s);
    if (value) {
      resolved.push_back({std::move(s.key), std::move(*value), std::move(s.origin)});
    } else if (last.at(s.key) == s.value) {
      given.problems.push_back(s.origin + ": Cannot resolve " + s.key + ": " + value.error().detail);
    }
  }
  given.settings = std::move(resolved);
}

}  // namespace

result<given_settings> read_sources(const config_input& input) {
  given_settings given;
  given.is_in_container = is_in_container(input.environment);
  const auto added = given.is_in_container ? add_image_sources(input, given) : add_host_sources(input, given);
  if (!added) return added.error();
  const bool has_variables = !given.settings.empty();
  // All variables of a container are meant for the node.
  given.has_file_or_variables |= has_variables && (given.is_in_container || are_broker_variables(given.settings));
  add_overrides(input, given);
  if (has_variables && !given.has_file_or_variables && !has_setting(given, "listeners")) {
    given.warnings.emplace_back(
        "Listening only on localhost: the environment variables look like those of a client. "
        "To accept remote clients, set KAFKA_LISTENERS=PLAINTEXT://:9092");
  }
  resolve_references(input, given);
  return given;
}

}  // namespace config_loader
}  // namespace jackdaw
