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

// Stricter than is_from_browser: PowerShell's user agent starts with Mozilla, and Node.js sends "Accept-Language: *".
// Browsers send Origin with every request that can change something.
bool is_certainly_from_browser(const request& asked) {
  const auto* agent = asked.header("user-agent");
  return asked.header("origin") != nullptr ||
         (agent != nullptr && agent->starts_with("Mozilla/") && asked.header("accept-language") != nullptr);
}

bool is_listed(const std::vector<std::string>& names, std::string_view host) {
  return std::ranges::any_of(
      names, [host](const auto& name) { return equal_ignoring_case(without_port(name), without_port(host)); });
}

// DNS rebinding needs a name, so every IP address is safe.
bool is_known_host(const browser_rules& rules, std::string_view host) {
  boost::system::error_code invalid;
  boost::asio::ip::make_address(std::string(without_port(host)), invalid);
  return !invalid || is_listed(rules.node_names, host) || is_listed(rules.own_hosts, host);
}

// Names of containers and Kubernetes services, which cannot be registered on the internet.
bool is_private_name(std::string_view name) noexcept {
  return name.find('.') == std::string_view::npos || ends_ignoring_case(name, ".local") ||
         ends_ignoring_case(name, ".internal") || ends_ignoring_case(name, ".svc");
}

bool is_own_host(const browser_rules& rules, const std::string& host, const request& asked) {
  if (is_loopback_host(host)) return true;
  if (!rules.is_loopback && !rules.requires_known_host) {
    // With TLS, the browser has checked the name against the certificate.
    return rules.node_names.empty() || rules.has_tls || !is_certainly_from_browser(asked) ||
           is_private_name(without_port(host)) || is_known_host(rules, host);
  }
  // HTTP/1.0 may leave the host out, as HAProxy's health checks do. No browser does.
  if (host.empty()) return asked.header("host") == nullptr;
  if (rules.requires_known_host) return is_known_host(rules, host);
  // Until the operator lists names, any may be a proxy's. Only a browser can be led here by a name that isn't.
  if (rules.own_hosts.empty()) return !is_from_browser(asked);
  return is_listed(rules.own_hosts, host);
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
    return error_response(421, "Host not allowed: '" + host +
                                   "' is not a known name of this listener. Use the listener's IP address, or add the "
                                   "name to jackdaw.http.host.names");
  const auto* origin = asked.header("origin");
  if (origin == nullptr || is_own_origin(rules, host, *origin)) return std::nullopt;
  return error_response(403, "Cross-origin request denied: " + *origin +
                                 " is neither this server's origin nor listed in jackdaw.http.host.names");
}

}  // namespace jackdaw::http
