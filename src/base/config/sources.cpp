#include "sources.hpp"

#include <algorithm>

#include "image.hpp"
#include "jackdaw/base/config_providers.hpp"
#include "text.hpp"

namespace jackdaw {

bool is_in_container(const std::vector<std::pair<std::string, std::string>>& environment) {
  return std::ranges::any_of(environment, [](const auto& variable) { return variable.first == "JACKDAW_CONTAINER"; });
}

namespace config_loader {
namespace {

// Where Apache's and Bitnami's images take their settings from. A file may ask for logins, so none is passed over.
constexpr const char* mounted_files[] = {"/mnt/shared/config/server.properties",
                                         "/bitnami/kafka/config/server.properties",
                                         "/opt/bitnami/kafka/config/server.properties"};

result<void> add_file(std::string_view text, std::string_view name, given_settings& to) {
  auto lines = parse_properties(text, name);
  if (!lines) return lines.error();
  to.settings = std::move(*lines);
  to.has_file_or_variables = true;
  return {};
}

result<void> add_mounted_file(const config_input& input, given_settings& to) {
  if (!to.is_in_container || input.read_file == nullptr) return {};
  for (const char* path : mounted_files) {
    const auto text = input.read_file(path);
    if (!text && text.error().code == errc::not_found) continue;
    if (!text) return text.error();
    return add_file(*text, path, to);
  }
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

std::vector<config_setting> literal_settings(const config_input& input) {
  given_settings given;
  if (!input.file_name.empty() && !add_file(input.file_text, input.file_name, given)) return {};
  for (auto& variable : settings_from_environment(input.environment)) given.settings.push_back(std::move(variable));
  add_overrides(input, given);
  return std::move(given.settings);
}

result<given_settings> read_sources(const config_input& input) {
  given_settings given;
  given.is_in_container = is_in_container(input.environment);
  const auto file =
      input.file_name.empty() ? add_mounted_file(input, given) : add_file(input.file_text, input.file_name, given);
  if (!file) return file.error();
  auto environment = given.is_in_container ? with_file_variables(input.environment, input.read_file)
                                           : result<variable_list>(input.environment);
  if (!environment) return environment.error();
  given.environment = std::move(*environment);
  const auto variables = settings_from_environment(given.environment);
  given.has_file_or_variables = given.has_file_or_variables || !variables.empty();
  given.settings.insert(given.settings.end(), variables.begin(), variables.end());
  add_overrides(input, given);
  resolve_references(input, given);
  return given;
}

}  // namespace config_loader
}  // namespace jackdaw
