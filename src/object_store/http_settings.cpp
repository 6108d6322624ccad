#include "http_settings.hpp"

#include <fmt/format.h>

namespace jackdaw::store {
namespace {

bool has_valid_host_and_port(const net::web_address& address) {
  const auto port = parse_unsigned(address.port).value_or(0);
  return is_made_of(address.host, "-._:") && port != 0 && port <= UINT16_MAX;
}

}  // namespace

result<http_settings> resolve_http_settings(const remote_storage_config& config, const variables& environment,
                                            const net::web_address& server) {
  auto proxy = net::proxy_settings::of(environment);
  if (auto valid = proxy.check(server); !valid) return valid.error();
  return http_settings{config.ca_file, std::move(proxy), duration_of_ms(config.request_timeout_ms), environment};
}

result<bucket_location> parse_store_url(std::string_view url) {
  const auto scheme = url.substr(0, url.find("://") + 3);
  url.remove_prefix(scheme.size());
  while (url.ends_with('/')) url.remove_suffix(1);
  if (!check_key(url) || url.find('?') != std::string_view::npos)
    return invalid_setting("jackdaw.remote.storage.url",
                           fmt::format("{}BUCKET/PREFIX without a query or empty, '.' or '..' path segments", scheme));
  const auto bucket = url.substr(0, url.find('/'));
  return bucket_location{std::string(bucket), (std::string(url) + '/').substr(bucket.size() + 1)};
}

error invalid_setting(std::string_view name, std::string_view expected) {
  return fail(errc::invalid_argument, fmt::format("Invalid value for {}: expected {}", name, expected));
}

result<net::web_address> parse_endpoint(std::string_view name, const std::string& url) {
  auto address = net::parse_web_address(url);
  if (!address || !has_valid_host_and_port(*address) || !address->login.empty() || !is_made_of(address->path, "-._~/"))
    return invalid_setting(name, "https://HOST[:PORT] or http://HOST[:PORT]");
  address->host = to_lower(address->host);
  while (address->path.ends_with('/')) address->path.pop_back();
  return address;
}

std::string encode_query(const query_parameters& parameters) {
  std::string query;
  for (const auto& [name, value] : parameters) query += (query.empty() ? "" : "&") + name + '=' + uri_encode(value);
  return query;
}

}  // namespace jackdaw::store
