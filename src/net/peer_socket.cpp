#include "peer_socket.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "peer_names.hpp"

namespace jackdaw::net {
namespace {

// A connection that was cut without a word ends after so long: unacknowledged bytes, or none to send.
constexpr int silent_cut_ms = 10'000;
constexpr int keepalive_idle_s = 5;
constexpr int keepalive_probes = 5;  // one each second

void set_peer_option(int fd, int level, int name, int value) { ::setsockopt(fd, level, name, &value, sizeof value); }

unique_fd peer_socket(int family, bool has_timeouts) {
  unique_fd fd(::socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!fd) return fd;
  set_peer_option(fd.get(), IPPROTO_TCP, TCP_NODELAY, 1);
  if (!has_timeouts) return fd;
  set_peer_option(fd.get(), IPPROTO_TCP, TCP_USER_TIMEOUT, silent_cut_ms);
  set_peer_option(fd.get(), SOL_SOCKET, SO_KEEPALIVE, 1);
  set_peer_option(fd.get(), IPPROTO_TCP, TCP_KEEPIDLE, keepalive_idle_s);
  set_peer_option(fd.get(), IPPROTO_TCP, TCP_KEEPINTVL, 1);
  set_peer_option(fd.get(), IPPROTO_TCP, TCP_KEEPCNT, keepalive_probes);
  return fd;
}

}  // namespace

std::unique_ptr<byte_stream> open_peer_socket(socket_set& sockets, const peer_place& place, int& socket, int& error) {
  sockaddr_storage to{};
  const socklen_t size = socket_address_of(place.ip, place.port, to);
  if (to.ss_family == AF_INET6) reinterpret_cast<sockaddr_in6&>(to).sin6_scope_id = place.scope_id;
  unique_fd fd = peer_socket(to.ss_family, place.has_tcp_timeouts);
  if (!fd || (::connect(fd.get(), reinterpret_cast<const sockaddr*>(&to), size) != 0 && errno != EINPROGRESS)) {
    error = errno;
    return nullptr;
  }
  socket = fd.get();
  return place.tls ? make_tls_stream_to(sockets, std::move(fd), place.tls, *place.host, error)
                   : make_plain_stream(sockets, std::move(fd), error);
}

int connect_outcome(int fd) {
  int error = 0;
  socklen_t size = sizeof error;
  if (::getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) != 0) return errno;
  if (error != 0) return error;
  sockaddr_storage there{};
  sockaddr_storage here{};
  socklen_t there_size = sizeof there;
  socklen_t here_size = sizeof here;
  if (::getpeername(fd, reinterpret_cast<sockaddr*>(&there), &there_size) != 0) {
    return errno == ENOTCONN ? EINPROGRESS : errno;
  }
  ::getsockname(fd, reinterpret_cast<sockaddr*>(&here), &here_size);
  // On one machine a socket may get the very port that it connects to, and then talks to itself: no node listens there.
  const bool is_itself = here_size == there_size && std::memcmp(&here, &there, here_size) == 0;
  return is_itself ? ECONNREFUSED : 0;
}

}  // namespace jackdaw::net
