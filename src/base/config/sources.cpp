#include "sources.hpp"

#include <algorithm>

#include "jackdaw/base/config_providers.hpp"
#include "text.hpp"

namespace jackdaw {

bool is_in_container(const std::vector<std::pair<std::string, std::string>>& environment) {
  return std::ranges::any_of(environment, [](const auto& variable) { return variable.first == "JACKDAW_CONTAINER"; });
}

namespace config_loader {
namespace {

// Nothing: there is no file.
result<std::optional<std::vector<config_setting>>> lines_of_file(const config_input& input, bool is_in_container) {
  const bool is_named = !input.file_name.empty();
  if (!is_named && (!is_in_container || input.read_file == nullptr))
    return std::optional<std::vector<config_setting>>();
  const auto text = is_named ? result<std::string>(input.file_text) : input.read_file(mounted_file);
  if (!text && text.error().code == errc::not_found) return std::optional<std::vector<config_setting>>();
  if (!text) return text.error();
  auto lines = parse_properties(*text, is_named ? input.file_name : mounted_file);
  if (!lines) return lines.error();
  return std::optional(std::move(*lines));
}

void add_overrides(const config_input& input, given_settings& to) {
  for (const std::string& text : input.overrides) {
    const auto equals = text.find('=');
    if (equals == std::string::npos) {
      to.problems.push_back("--override " + text + ": allowed is key=value");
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
  return fail(errc::invalid_argument, "it has a reference ${NAME:...}, and config.providers names no such provider");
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
      given.problems.push_back(s.origin + ": " + s.key + ": " + value.error().detail);
    }
  }
  given.settings = std::move(resolved);
}

}  // namespace

result<given_settings> read_sources(const config_input& input) {
  given_settings given;
  given.is_in_container = is_in_container(input.environment);
  auto lines = lines_of_file(input, given.is_in_container);
  if (!lines) return lines.error();
  const auto variables = settings_from_environment(input.environment);
  given.has_mounted_file = lines->has_value() && input.file_name.empty();
  given.has_file_or_variables = lines->has_value() || !variables.empty();
  if (auto& of_file = *lines) given.settings = std::move(*of_file);
  given.settings.insert(given.settings.end(), variables.begin(), variables.end());
  add_overrides(input, given);
  resolve_references(input, given);
  return given;
}

}  // namespace config_loader
}  // namespace jackdaw
