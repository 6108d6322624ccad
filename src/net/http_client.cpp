#include "jackdaw/net/http_client.hpp"

#include <boost/beast/core/string.hpp>

#include "http_connection.hpp"
#include "jackdaw/net/tls.hpp"
#include "jackdaw/net/url_text.hpp"
#include "tcp_connect.hpp"

namespace jackdaw::net {
namespace {

std::string bracketed_host(const web_address& server) {
  return server.host.find(':') == std::string::npos ? server.host : '[' + server.host + ']';
}

}  // namespace

// Boost.URL would reject addresses that work: a raw '@' or '#' in a password, an IPv6 zone and a service name as port.
// Boost 1.81 also rejects a host name that starts with an IPv4 address, such as 10.0.0.1.nip.io.
result<web_address> parse_web_address(std::string_view url) {
  web_address out;
  out.is_secure = url.starts_with("https://");
  if (!out.is_secure && !url.starts_with("http://"))
    return fail(errc::invalid_argument, "the URL must start with http:// or https://");
  url.remove_prefix(url.find("://") + 3);
  const auto path = std::min(url.find_first_of("/?"), url.size());
  if (path != url.size()) out.path = (url[path] == '?' ? "/" : "") + std::string(url.substr(path));
  std::string_view place = url.substr(0, path);
  if (const auto at = place.rfind('@'); at != std::string_view::npos) {
    auto login = percent_decode(place.substr(0, at));
    if (!login) return fail(errc::invalid_argument, "a % in the URL's user name or password must be encoded as %25");
    out.login = std::move(*login);
    place.remove_prefix(at + 1);
  }
  const auto colon = place.rfind(':');
  const bool has_port = colon != std::string_view::npos && place.find(']', colon) == std::string_view::npos;
  out.host = place.substr(0, has_port ? colon : place.size());
  out.port = has_port ? std::string(place.substr(colon + 1)) : out.is_secure ? "443" : "80";
  out.is_port_explicit = has_port;
  // Otherwise connection errors would log the start of the password as the port.
  const bool is_port_a_number = !out.port.empty() && out.port.find_first_not_of("0123456789") == std::string::npos;
  if (!is_port_a_number && url.find('@', path) != std::string_view::npos)
    return fail(errc::invalid_argument, "percent-encode a / or ? in the URL's password, as %2F or %3F");
  if (out.host.size() > 1 && out.host.front() == '[') out.host = out.host.substr(1, out.host.size() - 2);
  if (out.host.empty()) return fail(errc::invalid_argument, "the URL has no host");
  return out;
}

std::string host_and_port(const web_address& server) { return bracketed_host(server) + ':' + server.port; }

std::string authority_of(const web_address& server) {
  return server.port == (server.is_secure ? "443" : "80") ? bracketed_host(server) : host_and_port(server);
}

std::string http_answer::header(std::string_view name) const {
  for (const auto& [key, value] : headers) {
    if (boost::beast::iequals(key, name)) return value;
  }
  return {};
}

http_client::http_client(web_address server, http_client_options options)
    : server_(std::move(server)), options_(std::move(options)) {}
http_client::~http_client() = default;
http_client::http_client(http_client&&) noexcept = default;
http_client& http_client::operator=(http_client&&) noexcept = default;

result<http_answer> http_client::ask(const http_question& question) {
  if (server_.is_secure && !options_.tls) {
    auto trusting = tls_context::for_client({});
    if (!trusting) return trusting.error();
    options_.tls = std::move(*trusting);
  }
  const wait_budget budget(options_.patience, options_.bytes_per_second_min, options_.cancel.get());
  if (!connection_ || !connection_->try_reuse(budget)) {
    if (auto connected = connect(); !connected) return connected.error();
  }
  return connection_->exchange(question, options_.body_bytes_max);
}

result<void> http_client::connect() {
  if (auto valid = options_.proxy.check(server_); !valid) return valid;
  const auto proxy = options_.proxy.address_for(server_);
  wait_budget budget(options_.patience, options_.bytes_per_second_min, options_.cancel.get());
  const auto& next_hop = proxy ? *proxy : server_;
  auto socket = tcp_connect(next_hop.host, next_hop.port, budget);
  if (!socket) return fail(socket.error().code, (proxy ? "proxy " : "") + socket.error().detail);
  auto fresh = std::make_unique<http_connection>(std::move(*socket), server_, budget);
  if (auto established = fresh->establish(proxy, options_.tls); !established) return established;
  connection_ = std::move(fresh);
  return {};
}

}  // namespace jackdaw::net
