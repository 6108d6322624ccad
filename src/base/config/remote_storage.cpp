#include "remote_storage.hpp"

#include <algorithm>

#include "fields.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

constexpr const char* remote_enable_key = "remote.log.storage.system.enable";
constexpr const char* remote_url_key = "jackdaw.remote.storage.url";
constexpr const char* remote_endpoint_key = "jackdaw.remote.storage.endpoint";
constexpr const char* remote_path_style_key = "jackdaw.remote.storage.path.style";

constexpr std::pair<const char*, std::string_view> plugin_aliases[] = {
    {"storage.s3.endpoint.url", remote_endpoint_key},
    {"storage.s3.region", "jackdaw.remote.storage.region"},
    {"storage.s3.path.style.access.enabled", remote_path_style_key},
    {"storage.aws.access.key.id", "jackdaw.remote.storage.access.key.id"},
    {"storage.aws.secret.access.key", "jackdaw.remote.storage.secret.access.key"},
    {"storage.azure.endpoint.url", remote_endpoint_key},
    {"storage.azure.account.name", "jackdaw.remote.storage.azure.account.name"},
    {"storage.azure.account.key", "jackdaw.remote.storage.azure.account.key"},
    {"storage.azure.sas.token", "jackdaw.remote.storage.azure.sas.token"},
    {"storage.azure.connection.string", "jackdaw.remote.storage.azure.connection.string"},
    {"storage.gcs.endpoint.url", remote_endpoint_key},
    {"storage.gcs.credentials.json", "jackdaw.remote.storage.gcs.credentials.json"},
    {"storage.gcs.credentials.path", "jackdaw.remote.storage.gcs.credentials.path"},
    {"fetch.chunk.cache.size", "jackdaw.remote.storage.cache.bytes"}};

struct plugin_backend {
  std::string_view class_suffix;  // lowercase
  std::string_view scheme;
  std::string_view name_prefix;  // of its settings
  const char* bucket_name;
};
// The first is the default.
constexpr plugin_backend plugin_backends[] = {
    {".s3storage", "s3://", "storage.s3.", "storage.s3.bucket.name"},
    {".azureblobstorage", "azblob://", "storage.azure.", "storage.azure.container.name"},
    {".gcsstorage", "gs://", "storage.gcs.", "storage.gcs.bucket.name"}};

// Messages and DescribeConfigs show URLs. A secret key can contain '/', so the check covers more than the authority.
bool may_contain_credentials(std::string_view url) {
  return !url.starts_with("file:///") && url.find_first_of("@?") != std::string_view::npos;
}

std::string plugin_value(const plugin_settings& plugin, std::string_view name) {
  const auto found = plugin.find(name);
  return found == plugin.end() ? "" : std::string(config_text::trim(found->second.value));
}

// Jackdaw's URL decides if it is set.
const plugin_backend& backend_in_use(const plugin_settings& plugin, std::string_view url) {
  const auto name = to_lower(plugin_value(plugin, "storage.backend.class"));
  for (const auto& backend : plugin_backends) {
    if (url.empty() ? name.ends_with(backend.class_suffix) : url.starts_with(backend.scheme)) return backend;
  }
  return plugin_backends[0];
}

// Another backend's endpoint or keys would send requests or secrets to the wrong server.
bool applies_to(const plugin_backend& backend, std::string_view name) {
  return !name.starts_with("storage.") || name.starts_with(backend.name_prefix) ||
         (name.starts_with("storage.aws.") && backend.scheme == "s3://");
}

// Returns why the store must not be used. Ignoring these settings would upload records unencrypted, or to the wrong
// server.
std::optional<std::string> unsupported_plugin_setting(const plugin_settings& plugin, const plugin_backend& backend) {
  for (const auto& [name, given] : plugin) {
    const auto value = to_lower(config_text::trim(given.value));
    if (value.empty() || value == "false" || value == "none") continue;
    const bool is_server_side =
        name.starts_with("storage.") && std::ranges::any_of(config_text::split(name, '.'), [](auto part) {
          return part == "sse" || part == "kms" || part == "encryption";
        });
    if (name == "encryption.enabled" || is_server_side)
      return given.key +
             " requests encryption, which is not supported. Configure default encryption on the bucket and remove the "
             "setting";
    if (name == "storage.backend.class" && !value.ends_with(backend.class_suffix))
      return given.key + " selects a backend that is not supported or does not match the URL. Remove it and set " +
             remote_url_key;
    if (applies_to(backend, name) && (name.ends_with(".endpoint.url") || name == backend.bucket_name) &&
        may_contain_credentials(value))
      return given.key + " must not contain credentials or a query";
  }
  return std::nullopt;
}

// Whether Jackdaw's settings replace the plugin's setting `name` with another kind of secret, or another account.
bool is_superseded(settings& from, const plugin_settings& plugin, std::string_view name) {
  const auto own = [&](const char* suffix) { return from.text(std::string("jackdaw.remote.storage.") + suffix); };
  if (name.starts_with("storage.gcs.credentials."))
    return !own("gcs.credentials.json").empty() || !own("gcs.credentials.path").empty();
  if (!name.starts_with("storage.azure.")) return false;
  const auto account = own("azure.account.name");
  const auto plugin_account = plugin_value(plugin, "storage.azure.account.name");
  if (!account.empty() && !plugin_account.empty() && account != plugin_account) return true;
  if (!own("azure.connection.string").empty()) return true;
  const bool is_secret = name != "storage.azure.account.name" && name != "storage.azure.endpoint.url";
  return is_secret && (!own("azure.account.key").empty() || !own("azure.sas.token").empty());
}

// Jackdaw's own keys take precedence. Removes the settings that it uses from `plugin`.
void translate_plugin_settings(settings& from, plugin_settings& plugin) {
  const auto& backend = backend_in_use(plugin, from.text(remote_url_key));
  plugin.erase("storage.backend.class");
  // Default credentials are used whenever no others are set.
  if (backend.scheme == "gs://") plugin.erase("storage.gcs.credentials.default");
  if (from.text(remote_url_key).empty()) {
    from.fill_in(remote_url_key, std::string(backend.scheme) + plugin_value(plugin, backend.bucket_name) + '/' +
                                     plugin_value(plugin, "key.prefix"));
    plugin.erase(backend.bucket_name);
    plugin.erase("key.prefix");
  }
  // Selected first, because a translated setting is indistinguishable from Jackdaw's own.
  std::vector<std::pair<const char*, std::string_view>> aliases;
  for (const auto& alias : plugin_aliases) {
    if (applies_to(backend, alias.first) && !is_superseded(from, plugin, alias.first)) aliases.push_back(alias);
  }
  for (const auto& [name, key] : aliases) {
    auto value = plugin_value(plugin, name);
    if (key == remote_path_style_key) value = to_lower(value);
    if (value.empty() || from.has(key) || !parse(key_named(config_scope::broker, key), value)) continue;
    from.fill_in(key, std::move(value));
    plugin.erase(name);
  }
}

bool should_enable_remote_storage(settings& from, const plugin_settings& plugin, bool is_broker) {
  const bool has_url = !from.text(remote_url_key).empty();
  if (!(from.has(remote_enable_key) ? from.get(remote_enable_key).boolean() : has_url)) {
    if (has_url && is_broker) {
      from.warn(from.origin(remote_enable_key) + ": Tiered storage is disabled: " + remote_enable_key +
                "=false overrides " + remote_url_key);
    }
    return false;
  }
  const auto reject = [&](const std::string& why) {
    from.problem(from.origin(has_url ? remote_url_key : remote_enable_key) + ": Cannot enable tiered storage: " + why +
                 ". To run without it, set " + remote_enable_key + "=false");
    return false;
  };
  const auto& backend = backend_in_use(plugin, from.text(remote_url_key));
  if (const auto why = unsupported_plugin_setting(plugin, backend)) return reject(*why);
  if (has_url || !plugin_value(plugin, backend.bucket_name).empty()) return true;
  // In Kafka, a dedicated controller has the flag but no plugin settings.
  return is_broker && reject(std::string(remote_url_key) + " is not set");
}

void read_remote_secrets(settings& from, remote_storage_config& to) {
  to.access_key_id = from.text("jackdaw.remote.storage.access.key.id");
  to.secret_access_key = from.text("jackdaw.remote.storage.secret.access.key");
  to.session_token = from.text("jackdaw.remote.storage.session.token");
  to.azure_account_key = from.text("jackdaw.remote.storage.azure.account.key");
  to.azure_sas_token = from.text("jackdaw.remote.storage.azure.sas.token");
  to.azure_connection_string = from.text("jackdaw.remote.storage.azure.connection.string");
  to.gcs_credentials_json = from.text("jackdaw.remote.storage.gcs.credentials.json");
}

}  // namespace

plugin_settings take_plugin_settings(std::vector<config_setting>& given) {
  std::string prefix = "rsm.config.";
  for (const auto& s : given) {
    if (s.key == "remote.log.storage.manager.impl.prefix") prefix = config_text::trim(s.value);
  }
  plugin_settings plugin;
  std::erase_if(given, [&](const config_setting& s) {
    if (!s.key.starts_with(prefix) || find_key(config_scope::broker, s.key) != nullptr) return false;
    plugin.insert_or_assign(s.key.substr(prefix.size()), s);
    return true;
  });
  return plugin;
}

void read_remote_storage(settings& from, plugin_settings plugin, broker_config& to) {
  for (const char* key : {remote_url_key, remote_endpoint_key}) {
    if (may_contain_credentials(from.text(key)))
      from.problem(from.origin(key) + ": Invalid value \"[hidden]\" for " + key +
                   ": expected a URL without credentials or a query. Use jackdaw.remote.storage.access.key.id and "
                   "jackdaw.remote.storage.secret.access.key, or jackdaw.remote.storage.azure.sas.token");
  }
  // A trial restore that copied this file would delete the objects of a live cluster.
  constexpr std::string_view delete_inherited = "jackdaw.remote.storage.delete.inherited";
  if (from.get(delete_inherited).boolean())
    from.problem(delete_inherited, "it can be enabled only dynamically, with jackdaw config set broker default");
  const bool is_enabled = should_enable_remote_storage(from, plugin, to.is_broker);
  if (is_enabled) {
    to.remote.is_from_plugin_settings = from.text(remote_url_key).empty();
    translate_plugin_settings(from, plugin);
    from.fill_in(remote_enable_key, "true");
  }
  for (const auto& [name, given] : plugin) {
    from.warn(given.origin + ": " + given.key + " has no effect: " +
              (is_enabled
                   ? "the setting or its value is not supported, or a jackdaw.remote.storage.* setting overrides it"
                   : "tiered storage is disabled"));
  }
  const auto values = from.plain();
  fill_fields(to.remote, config_scope::broker, {.static_broker = &values});
  read_remote_secrets(from, to.remote);
  if (!is_enabled) to.remote.url.clear();
}

}  // namespace jackdaw::config_loader
