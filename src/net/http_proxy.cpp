#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdint>

#include "jackdaw/base/environment_variables.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/net/http_client.hpp"

namespace jackdaw::net {
namespace {

bool proxy_applies(const proxy_settings& proxy, const web_address& server) {
  if (proxy.url.empty() || !server.is_secure) return false;
  const auto host = '.' + to_lower(server.host);
  return std::ranges::none_of(list_items(to_lower(proxy.no_proxy)), [&](const std::string& entry) {
    const auto start = entry.find_first_not_of("*.");
    if (start == std::string::npos) return entry == "*";
    const auto suffix = '.' + entry.substr(start);
    return host.ends_with(suffix) || (host + ':' + server.port).ends_with(suffix);
  });
}

std::optional<web_address> parse_proxy_url(const std::string& url) {
  auto address = parse_web_address(url.find("://") == std::string::npos ? "http://" + url : url);
  if (!address || address->is_secure) return std::nullopt;
  std::uint16_t port = 0;
  const char* const end = address->port.data() + address->port.size();
  if (std::from_chars(address->port.data(), end, port).ptr != end || port == 0) return std::nullopt;
  if (to_lower(address->host).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-._:") != std::string::npos)
    return std::nullopt;
  return std::move(*address);
}

}  // namespace

proxy_settings proxy_settings::of(const std::vector<std::pair<std::string, std::string>>& environment) {
  const auto first_of = [&environment](std::initializer_list<std::string_view> names) {
    for (const auto name : names) {
      for (const auto& [key, value] : environment) {
        if (key == name && !trim(value).empty()) return std::string(trim(value));
      }
    }
    return std::string();
  };
  return {first_of({"https_proxy", "HTTPS_PROXY"}), first_of({"no_proxy", "NO_PROXY"})};
}

const proxy_settings& proxy_settings::of_process() {
  // Never destroyed, because a request's thread can outlive main().
  static const auto* const settings = new proxy_settings(of(environment_variables(environ)));
  return *settings;
}

std::optional<web_address> proxy_settings::address_for(const web_address& server) const {
  return proxy_applies(*this, server) ? parse_proxy_url(url) : std::nullopt;
}

result<void> proxy_settings::check(const web_address& server) const {
  if (!proxy_applies(*this, server) || parse_proxy_url(url)) return {};
  // Omits the value, which can contain a password.
  return fail(errc::invalid_argument, "Invalid value for HTTPS_PROXY: expected http://[USER:PASSWORD@]HOST:PORT");
}

}  // namespace jackdaw::net
