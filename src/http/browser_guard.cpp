#include "browser_guard.hpp"

#include <algorithm>
#include <boost/asio/ip/address.hpp>

#include "text.hpp"

namespace jackdaw::http {
namespace {

// "localhost:8081" without the port, "[::1]:8081" without the brackets, too.
std::string_view without_port(std::string_view host) noexcept {
  if (!host.starts_with('[')) return host.substr(0, host.find(':'));
  const auto end = host.find(']');
  const bool ends_there = end != std::string_view::npos && (end + 1 == host.size() || host[end + 1] == ':');
  return ends_there ? host.substr(1, end - 1) : host;
}

bool is_own_origin(const browser_rules& rules, const std::string& host, std::string_view origin) {
  // A proxy may add TLS before a plain listener. Before one with TLS, a page without it is somebody else's.
  const auto is_at = [&](const std::string& own) {
    return equal_ignoring_case(origin, "https://" + own) ||
           (!rules.has_tls && equal_ignoring_case(origin, "http://" + own));
  };
  return is_at(host) || std::any_of(rules.own_hosts.begin(), rules.own_hosts.end(), is_at);
}

// A page's script can change some of these headers, but can't make its browser leave out all of them.
bool is_from_browser(const request& asked) {
  for (const char* name : {"origin", "referer", "accept-language", "sec-fetch-site"}) {
    if (asked.header(name) != nullptr) return true;
  }
  const auto* agent = asked.header("user-agent");
  return agent != nullptr && agent->starts_with("Mozilla/");
}

bool is_own_host(const browser_rules& rules, const std::string& host, const request& asked) {
  if (!rules.is_loopback || is_loopback_host(host)) return true;
  // HTTP/1.0 may leave the host out, as HAProxy's health checks do. No browser does.
  if (host.empty()) return asked.header("host") == nullptr;
  // Until the operator lists names, any may be a proxy's. Only a browser can be led here by a name that isn't.
  if (rules.own_hosts.empty()) return !is_from_browser(asked);
  return std::any_of(rules.own_hosts.begin(), rules.own_hosts.end(), [&](const std::string& own) {
    return equal_ignoring_case(without_port(own), without_port(host));
  });
}

}  // namespace

bool is_loopback_host(std::string_view host) {
  const auto name = without_port(host);
  // RFC 6761, 6.3: browsers never ask a name server for these.
  if (equal_ignoring_case(name, "localhost") || ends_ignoring_case(name, ".localhost")) return true;
  boost::system::error_code wrong;
  const auto address = boost::asio::ip::make_address(std::string(name), wrong);
  return !wrong && address.is_loopback();
}

std::optional<response> refuse_origin(const browser_rules& rules, const std::string& host, const request& asked) {
  if (!is_own_host(rules, host, asked))
    return error_response(421,
                          "Host not allowed: this listener accepts only local host names, not '" + host +
                              "'. Use localhost or 127.0.0.1, or add the proxy's host name to jackdaw.http.host.names");
  const auto* origin = asked.header("origin");
  if (origin == nullptr || is_own_origin(rules, host, *origin)) return std::nullopt;
  return error_response(403, "Cross-origin request denied: " + *origin +
                                 " is neither this server's origin nor listed in jackdaw.http.host.names");
}

}  // namespace jackdaw::http
