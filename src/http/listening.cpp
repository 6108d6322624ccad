#include "listening.hpp"

#include <algorithm>
#include <boost/asio/ip/v6_only.hpp>
#include <optional>

namespace jackdaw::http {
namespace {

namespace ip = boost::asio::ip;
using socket_error = boost::system::error_code;

const char* way_out(const socket_error& why) {
  if (why == boost::asio::error::address_in_use)
    return "; stop the process that is using this port, or choose another port";
  if (why == boost::asio::error::access_denied)
    return "; ports below 1024 require CAP_NET_BIND_SERVICE: choose a higher port";
  if (why == boost::system::errc::address_not_available) return "; no local network interface has this address";
  return "";
}

error about(const listener_options& options, const socket_error& why) {
  const auto code = why == boost::asio::error::address_in_use ? errc::busy : errc::io;
  return fail(code, "Failed to bind HTTP listener " + options.name + " to " +
                        (options.host.empty() ? "*" : options.host) + ":" + std::to_string(options.port) + ": " +
                        why.message() + way_out(why));
}

std::vector<ip::address> addresses_of(asio_context& context, std::string host, socket_error& why) {
  if (host.size() > 2 && host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  std::vector<ip::address> out;
  ip::tcp::resolver resolver(context);
  for (const auto& found : resolver.resolve(host, "", ip::tcp::resolver::passive, why)) {
    const auto one = found.endpoint().address();
    if (std::find(out.begin(), out.end(), one) == out.end()) out.push_back(one);
  }
  return out;
}

// `port` 0 becomes the one that the system picks.
std::optional<asio_acceptor> listen_at(asio_context& context, const ip::address& at, std::uint16_t& port,
                                       bool all_families, socket_error& why) {
  asio_acceptor socket(context);
  const ip::tcp::endpoint place(at, port);
  socket.open(place.protocol(), why);
  if (why) return std::nullopt;
  socket.set_option(asio_acceptor::reuse_address(true), why);
  if (at.is_v6()) socket.set_option(ip::v6_only(!all_families), why);
  socket.bind(place, why);
  if (!why) socket.listen(asio_acceptor::max_listen_connections, why);
  if (why) return std::nullopt;
  port = socket.local_endpoint(why).port();
  return socket;
}

result<open_listener> listen_everywhere(asio_context& context, const listener_options& options) {
  open_listener out{.port = options.port};
  socket_error why;
  auto socket = listen_at(context, ip::address_v6::any(), out.port, true, why);
  // A machine without IPv6 says so, not that the port is taken.
  if (!socket && why != boost::asio::error::address_in_use)
    socket = listen_at(context, ip::address_v4::any(), out.port, true, why);
  if (!socket) return about(options, why);
  out.sockets.push_back(std::move(*socket));
  return out;
}

}  // namespace

result<open_listener> listen(asio_context& context, const listener_options& options) {
  if (options.host.empty()) return listen_everywhere(context, options);
  socket_error why;
  const auto addresses = addresses_of(context, options.host, why);
  if (addresses.empty()) return about(options, why);
  open_listener out{.port = options.port, .is_loopback = true};
  for (const auto& at : addresses) {
    if (at.is_unspecified()) return listen_everywhere(context, options);
    auto socket = listen_at(context, at, out.port, false, why);
    // "localhost" may have an address of a family that is switched off; a taken port is an error all the same.
    if (!socket && (why == boost::asio::error::address_in_use || (&at == &addresses.back() && out.sockets.empty())))
      return about(options, why);
    if (!socket) continue;
    out.is_loopback = out.is_loopback && at.is_loopback();
    out.sockets.push_back(std::move(*socket));
  }
  return out;
}

}  // namespace jackdaw::http
