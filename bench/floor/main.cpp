// The floor: what taking records costs when nothing but the work itself is done. One thread, one epoll: receive,
// decode, check the CRC, patch the offsets, write to a file, answer. No index, no retention, no topics.
// With followers, it also replicates and serves consumers: see node.hpp.
#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <deque>

#include "node.hpp"

namespace jackdaw::bench {
namespace {

sockaddr_in loopback(int port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return address;
}

// The nodes start in any order.
int connect_to(int port) {
  const sockaddr_in address = loopback(port);
  for (int attempt = 0; attempt < 3000; ++attempt) {
    const int descriptor = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (::connect(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return descriptor;
    ::close(descriptor);
    ::usleep(10'000);
  }
  fmt::print(stderr, "bench_floor: cannot connect to the follower on port {}\n", port);
  std::exit(1);
}

int listen_on(int port) {
  const int descriptor = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const int on = 1;
  ::setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  const sockaddr_in address = loopback(port);
  if (::bind(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      ::listen(descriptor, 64) != 0) {
    fmt::print(stderr, "bench_floor: can't listen on port {}\n", port);
    std::exit(1);
  }
  return descriptor;
}

class server {
 public:
  server(const floor_options& options, std::span<const int> follower_ports)
      : node_(options), listener_(listen_on(options.port)), epoll_(::epoll_create1(EPOLL_CLOEXEC)) {
    watch(EPOLL_CTL_ADD, listener_, nullptr, EPOLLIN);
    for (const int port : follower_ports) node_.add_follower(adopt(connect_to(port)));
  }

  [[noreturn]] void run() {
    for (std::vector<connection*> to_flush;;) {
      epoll_event events[64];
      const int count = ::epoll_wait(epoll_, events, 64, -1);
      for (int i = 0; i < count; ++i) {
        if (auto* c = static_cast<connection*>(events[i].data.ptr)) {
          if (!serve(*c, events[i].events)) disconnect(*c);
        } else if (const int descriptor = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC); descriptor >= 0) {
          adopt(descriptor);
        }
      }
      node_.finish_pass(to_flush);
      for (connection* c : to_flush) {
        if (!flush(*c)) disconnect(*c);
      }
    }
  }

 private:
  void watch(int operation, int descriptor, connection* c, std::uint32_t what) {
    epoll_event event{};
    event.events = what;
    event.data.ptr = c;
    ::epoll_ctl(epoll_, operation, descriptor, &event);
  }

  connection& adopt(int descriptor) {
    const int on = 1;
    ::setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    connection& added = connections_.emplace_back();
    added.descriptor = descriptor;
    added.in.resize(256 * 1024);
    watch(EPOLL_CTL_ADD, descriptor, &added, EPOLLIN);
    return added;
  }

  // Frees the buffers but keeps the object, because the node may still point to it.
  static void disconnect(connection& c) {
    ::close(c.descriptor);
    c = {};
  }

  // False when the connection is over.
  bool serve(connection& c, std::uint32_t events) {
    if ((events & EPOLLOUT) != 0 && !flush(c)) return false;
    if ((events & (EPOLLIN | EPOLLHUP | EPOLLERR)) == 0) return true;
    const ssize_t got = ::recv(c.descriptor, c.in.data() + c.used, c.in.size() - c.used, MSG_DONTWAIT);
    if (got <= 0) return got < 0 && errno == EAGAIN;
    c.used += static_cast<std::size_t>(got);
    return take_frames(c) && flush(c);
  }

  bool take_frames(connection& c) {
    std::size_t at = 0;
    while (c.used - at >= 4) {
      const auto size = static_cast<std::size_t>(load_be<std::uint32_t>(c.in.data() + at));
      if (size > std::size_t{100} * 1024 * 1024) return false;
      if (c.used - at - 4 < size) {
        if (c.in.size() < size + 4) c.in.resize(size + 4);
        break;
      }
      if (auto handled = node_.handle(c, {c.in.data() + at + 4, size}); !handled) {
        fmt::print(stderr, "bench_floor: {}\n", handled.error().detail);
        return false;
      }
      at += 4 + size;
    }
    std::memmove(c.in.data(), c.in.data() + at, c.used - at);
    c.used -= at;
    return true;
  }

  bool flush(connection& c) {
    while (c.sent < c.out.size()) {
      const ssize_t sent =
          ::send(c.descriptor, c.out.data() + c.sent, c.out.size() - c.sent, MSG_NOSIGNAL | MSG_DONTWAIT);
      if (sent < 0 && errno != EAGAIN) return false;
      if (sent < 0) break;
      c.sent += static_cast<std::size_t>(sent);
    }
    const bool is_blocked = c.sent < c.out.size();
    if (std::exchange(c.is_blocked, is_blocked) != is_blocked) {
      watch(EPOLL_CTL_MOD, c.descriptor, &c, EPOLLIN | (is_blocked ? std::uint32_t{EPOLLOUT} : 0));
    }
    if (is_blocked) return true;
    c.out.clear();
    c.sent = 0;
    return true;
  }

  node node_;
  int listener_;
  int epoll_;
  std::deque<connection> connections_;
};

}  // namespace
}  // namespace jackdaw::bench

int main(int argc, char** argv) {
  std::vector<int> ports;  // its own, then the followers'
  bool is_valid = argc >= 3;
  for (int i = 1; i < argc && is_valid; ++i) {
    if (i == 2) continue;  // FOLDER
    const std::string_view port = argv[i];
    is_valid = std::from_chars(port.data(), port.data() + port.size(), ports.emplace_back()).ec == std::errc{};
  }
  if (!is_valid) {
    fmt::print(stderr, "usage: bench_floor PORT FOLDER [FOLLOWER_PORT...]\n");
    return 2;
  }
  jackdaw::bench::server({.port = ports.front(), .folder = argv[2]}, std::span(ports).subspan(1)).run();
}
