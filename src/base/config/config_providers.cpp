#include "jackdaw/base/config_providers.hpp"

#include "jackdaw/base/config_broker.hpp"
#include "text.hpp"

namespace jackdaw {
namespace {

constexpr std::string_view providers_package = "org.apache.kafka.common.config.provider.";

result<std::string> value_in_properties(const result<std::string>& text, const std::string& path,
                                        const std::string& key) {
  if (!text) return text.error();
  const auto lines = parse_properties(*text, path);
  if (!lines) return lines.error();
  for (auto line = lines->rbegin(); line != lines->rend(); ++line) {
    if (line->key == key) return line->value;
  }
  return fail(errc::not_found, "key " + key + " not found in " + path);
}

}  // namespace

config_providers::config_providers(const config_map& settings,
                                   std::vector<std::pair<std::string, std::string>> environment,
                                   read_file_function read_file)
    : environment_(std::move(environment)), read_file_(read_file) {
  const auto named = settings.find("config.providers");
  if (named == settings.end()) return;
  for (const std::string_view part : config_text::split(named->second, ',')) {
    const std::string name(config_text::trim(part));
    const auto wanted = settings.find("config.providers." + name + ".class");
    if (!name.empty()) classes_[name] = wanted == settings.end() ? "" : config_text::trim(wanted->second);
  }
}

result<std::string> config_providers::look_up(std::string_view provider, const std::string& path,
                                              const std::string& key) const {
  const std::string& wanted = classes_.find(provider)->second;
  const auto is = [&wanted](std::string_view name) { return wanted == std::string(providers_package).append(name); };
  if (is("EnvVarConfigProvider")) {
    for (const auto& [name, value] : environment_) {
      if (name == key) return value;
    }
    return fail(errc::not_found, "environment variable " + key + " is not set");
  }
  if (!is("FileConfigProvider") && !is("DirectoryConfigProvider")) {
    return fail(errc::unsupported, "config.providers." + std::string(provider) + ".class=" + wanted +
                                       ": Java classes cannot be loaded; the built-in providers are " +
                                       std::string(providers_package) + "{EnvVar,File,Directory}ConfigProvider");
  }
  if (read_file_ == nullptr) return fail(errc::unsupported, "cannot read " + path + ": file access is disabled");
  return is("FileConfigProvider") ? value_in_properties(read_file_(path), path, key) : read_file_(path + '/' + key);
}

bool config_providers::has_unknown_reference(std::string_view text) const {
  for (auto begin = text.find("${"); begin != std::string_view::npos; begin = text.find("${")) {
    text.remove_prefix(begin + 2);
    const auto end = text.find('}');
    if (end == std::string_view::npos) return false;
    const auto colon = text.substr(0, end).find(':');
    if (colon != std::string_view::npos && !classes_.contains(text.substr(0, colon))) return true;
    text.remove_prefix(end);
  }
  return false;
}

// ${PROVIDER:KEY} or ${PROVIDER:PATH:KEY}.
result<std::string> config_providers::resolve(std::string_view text) const {
  std::string out;
  for (;;) {
    const auto begin = text.find("${");
    const auto end = begin == std::string_view::npos ? begin : text.find('}', begin);
    if (end == std::string_view::npos) return out.append(text);
    const auto inside = text.substr(begin + 2, end - begin - 2);
    const auto first = inside.find(':');
    const auto last = inside.rfind(':');
    if (first == std::string_view::npos || !classes_.contains(inside.substr(0, first))) {
      out += text.substr(0, end + 1);
    } else {
      const auto path = first == last ? std::string_view() : inside.substr(first + 1, last - first - 1);
      const auto value = look_up(inside.substr(0, first), std::string(path), std::string(inside.substr(last + 1)));
      if (!value) return value.error();
      out.append(text.substr(0, begin)).append(*value);
    }
    text.remove_prefix(end + 1);
  }
}

}  // namespace jackdaw
