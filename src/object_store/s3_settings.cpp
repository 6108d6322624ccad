#include "s3_settings.hpp"

#include <fmt/format.h>

namespace jackdaw::store {
namespace {

// A value with the name under which the operator set it.
struct named_value {
  std::string name;
  std::string value;
};

named_value first_set(std::string_view setting, const std::string& value, const variables& environment,
                      std::initializer_list<std::string_view> names) {
  named_value found{"jackdaw.remote.storage." + std::string(setting), value};
  for (const auto name : names) {
    if (found.value.empty()) found = {std::string(name), variable(environment, {name})};
  }
  return found;
}

// Omits the value, which can contain a misplaced secret.
error invalid_setting(std::string_view name, std::string_view expected) {
  return fail(errc::invalid_argument, fmt::format("Invalid value for {}: expected {}", name, expected));
}

bool has_valid_host_and_port(const net::web_address& address) {
  const auto port = parse_unsigned(address.port).value_or(0);
  return is_made_of(address.host, "-._:") && port != 0 && port <= UINT16_MAX;
}

result<void> resolve_bucket(s3_settings& settings, std::string_view url) {
  constexpr std::string_view name = "jackdaw.remote.storage.url";
  url.remove_prefix(url.find("://") + 3);
  while (url.ends_with('/')) url.remove_suffix(1);
  if (!check_key(url) || url.find('?') != std::string_view::npos)
    return invalid_setting(name, "s3://BUCKET/PREFIX without a query or empty, '.' or '..' path segments");
  settings.bucket = url.substr(0, url.find('/'));
  if (!is_made_of(settings.bucket, "-._"))
    return invalid_setting(name, "a bucket name after s3://; set the server in jackdaw.remote.storage.endpoint");
  if (settings.bucket.ends_with("--x-s3"))
    return invalid_setting(name, "a general purpose bucket; directory buckets do not list objects in order");
  settings.prefix = (std::string(url) + '/').substr(settings.bucket.size() + 1);
  return {};
}

result<void> resolve_server(s3_settings& settings, const remote_storage_config& config) {
  const auto region = first_set("region", config.region, settings.environment, {"AWS_REGION", "AWS_DEFAULT_REGION"});
  settings.region = region.value.empty() ? "us-east-1" : region.value;
  if (!is_valid_region(settings.region)) return invalid_setting(region.name, "a region such as eu-west-1");
  const auto endpoint =
      first_set("endpoint", config.endpoint, settings.environment, {"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"});
  if (!endpoint.value.empty()) {
    auto address = parse_endpoint(endpoint.name, endpoint.value);
    if (!address) return address.error();
    settings.endpoint = std::move(*address);
  }
  // A wildcard certificate covers only one label.
  const bool is_dns_label = is_made_of(settings.bucket, "-") && settings.bucket == to_lower(settings.bucket);
  settings.is_path_style =
      config.path_style == "auto" ? settings.endpoint || !is_dns_label : config.path_style == "true";
  return {};
}

result<void> resolve_proxy(s3_settings& settings) {
  const auto url = variable(settings.environment, {"https_proxy", "HTTPS_PROXY"});
  if (url.empty()) return {};
  const auto address = net::parse_web_address(url.find("://") == std::string::npos ? "http://" + url : url);
  settings.proxy = address ? *address : net::web_address();
  if (address && !address->is_secure && has_valid_host_and_port(*address)) return {};
  if (proxy_for(settings, bucket_address(settings, settings.region)))
    return invalid_setting("HTTPS_PROXY", "http://[USER:PASSWORD@]HOST:PORT");
  settings.proxy.reset();  // it is meant for other programs
  return {};
}

result<void> resolve_fixed_credentials(s3_settings& settings, const remote_storage_config& config) {
  const auto& environment = settings.environment;
  for (const credentials& keys :
       {credentials{config.access_key_id, config.secret_access_key, config.session_token,
                    "jackdaw.remote.storage.access.key.id and jackdaw.remote.storage.secret.access.key"},
        credentials{variable(environment, {"AWS_ACCESS_KEY_ID"}), variable(environment, {"AWS_SECRET_ACCESS_KEY"}),
                    variable(environment, {"AWS_SESSION_TOKEN"}), "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"}}) {
    if (keys.access_key_id.empty() && keys.secret_access_key.empty()) continue;
    auto valid = validated(keys);
    if (!valid) return valid.error();
    settings.fixed_credentials = std::move(*valid);
    break;
  }
  return {};
}

}  // namespace

result<s3_settings> resolve_s3_settings(const remote_storage_config& config, const variables& environment) {
  s3_settings settings;
  settings.environment = environment;
  settings.timeout = duration_of_ms(config.request_timeout_ms);
  settings.ca_file = first_set("ca.file", config.ca_file, environment, {"AWS_CA_BUNDLE"}).value;
  auto done = resolve_bucket(settings, config.url);
  if (done) done = resolve_server(settings, config);
  if (done) done = resolve_proxy(settings);
  if (done) done = resolve_fixed_credentials(settings, config);
  if (!done) return done.error();
  return settings;
}

result<net::web_address> parse_endpoint(std::string_view name, const std::string& url) {
  auto address = net::parse_web_address(url);
  if (!address || !has_valid_host_and_port(*address) || !address->login.empty() || !is_made_of(address->path, "-._~/"))
    return invalid_setting(name, "https://HOST[:PORT] or http://HOST[:PORT]");
  address->host = to_lower(address->host);
  while (address->path.ends_with('/')) address->path.pop_back();
  return address;
}

net::web_address aws_endpoint(std::string_view service, const std::string& region) {
  return {true, fmt::format("{}.{}.amazonaws.com{}", service, region, region.starts_with("cn-") ? ".cn" : ""), "443",
          ""};
}

net::web_address bucket_address(const s3_settings& settings, const std::string& region) {
  auto address = settings.endpoint ? *settings.endpoint : aws_endpoint("s3", region);
  const bool is_ip_address =
      address.host.find(':') != std::string::npos || address.host.find_first_not_of("0123456789.") == std::string::npos;
  if (settings.is_path_style || is_ip_address) {
    address.path += '/' + settings.bucket;
  } else {
    address.host = settings.bucket + '.' + address.host;
  }
  return address;
}

std::string authority_of(const net::web_address& server) {
  const auto host = server.host.find(':') == std::string::npos ? server.host : '[' + server.host + ']';
  return server.port == (server.is_secure ? "443" : "80") ? host : host + ':' + server.port;
}

std::optional<net::web_address> proxy_for(const s3_settings& settings, const net::web_address& server) {
  if (!server.is_secure) return std::nullopt;
  const auto host = '.' + server.host;
  const auto no_proxy = to_lower(variable(settings.environment, {"no_proxy", "NO_PROXY"}));
  for (const auto entry : split(no_proxy, ',')) {
    auto domain = trim(entry);
    if (domain == "*") return std::nullopt;
    domain.remove_prefix(std::min(domain.find_first_not_of("*."), domain.size()));
    if (domain.empty()) continue;
    const auto suffix = '.' + std::string(domain);
    if (host.ends_with(suffix) || (host + ':' + server.port).ends_with(suffix)) return std::nullopt;
  }
  return settings.proxy;
}

bool is_valid_region(std::string_view region) { return region.size() < 64 && is_made_of(region, "-_"); }

}  // namespace jackdaw::store
