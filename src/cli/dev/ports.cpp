// A reservation is a socket that is bound with SO_REUSEADDR and never listens. Linux lets a node listen on such a port,
// but does not assign it to a socket that requests any free port.
#include "ports.hpp"

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "kit/failure.hpp"

namespace jackdaw::cli::dev {
namespace {

constexpr std::pair<int node_ports::*, const char*> internal_ports[] = {{&node_ports::controller, "controller"},
                                                                        {&node_ports::registry, "schema registry"},
                                                                        {&node_ports::metrics, "metrics"},
                                                                        {&node_ports::console, "console"}};

struct port_request {
  int& port;
  int& preferred;
  std::vector<int> candidates;
  std::string purpose;
  bool is_reserved = false;
};

failure bind_failure(int port, const std::string& purpose) {
  const std::string cause = std::strerror(errno);
  return {exit_status::failed, "cannot bind port " + std::to_string(port) + " for " + purpose + ": " + cause,
          "stop the process or cluster that uses it, or specify another port; 0 picks a free one"};
}

// Binds the wildcard address, which covers every address of localhost.
net::unique_fd reserve_port(int& port, const std::string& purpose) {
  net::unique_fd fd(::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const bool has_ipv6 = static_cast<bool>(fd);
  if (!has_ipv6) fd.reset(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;
  const int off = 0;
  ::setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (has_ipv6) ::setsockopt(fd.get(), IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
  // This also serves as a sockaddr_in: the port has the same offset, and both wildcard addresses are all zeros.
  sockaddr_in6 address{};
  address.sin6_family = has_ipv6 ? AF_INET6 : AF_INET;
  address.sin6_port = htons(static_cast<std::uint16_t>(port));
  auto* const generic = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  if (::bind(fd.get(), generic, size) != 0 || ::getsockname(fd.get(), generic, &size) != 0)
    throw bind_failure(port, purpose);
  port = ntohs(address.sin6_port);
  return fd;
}

// Reservations do not conflict with each other, so a second cluster could take the port of a stopped node. A name in
// the abstract socket namespace is exclusive, and has the same scope and lifetime as the reservation.
net::unique_fd lock_port(int port, const std::string& purpose) {
  net::unique_fd fd(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::snprintf(address.sun_path + 1, sizeof address.sun_path - 1, "jackdaw-dev-port-%d", port);
  if (::bind(fd.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) throw bind_failure(port, purpose);
  return fd;
}

// In the order of precedence: a port for Kafka clients displaces another one's preference.
std::vector<port_request> port_requests(cluster& planned, std::vector<node>& preferred) {
  const auto purpose = [](const std::string& what, const node& n) {
    return "the " + what + " of node " + std::to_string(n.id);
  };
  std::vector<port_request> requests;
  for (listener& l : planned.listeners) {
    for (const node& n : planned.nodes) {
      int& port = l.ports[n.id - 1];
      requests.push_back({port, port, {port}, purpose("listener " + l.name, n)});
    }
  }
  for (node& n : planned.nodes) {
    int& first = preferred[n.id - 1].ports.broker;
    requests.push_back({n.ports.broker, first, {first}, purpose("broker", n)});
    if (first != n.ports.broker) requests.back().candidates.push_back(0);
  }
  for (node& n : planned.nodes) {
    for (const auto& [field, name] : internal_ports) {
      int& first = preferred[n.id - 1].ports.*field;
      requests.push_back({n.ports.*field, first, {first, n.ports.*field, 0}, purpose(name, n)});
    }
  }
  return requests;
}

void reserve_candidate(port_request& request, int port, port_reservation& reservation) {
  auto socket = reserve_port(port, request.purpose);
  reservation.sockets.push_back(lock_port(port, request.purpose));
  reservation.sockets.push_back(std::move(socket));
  if (request.preferred == 0) request.preferred = port;
  if (request.preferred != port) {
    reservation.notices.push_back("port " + std::to_string(request.preferred) + " is not available, so " +
                                  request.purpose + " uses port " + std::to_string(port));
  }
  request.port = port;
  request.is_reserved = true;
}

}  // namespace

port_reservation reserve_ports(cluster& planned, std::vector<node>& preferred) {
  port_reservation reservation;
  auto requests = port_requests(planned, preferred);
  // In rounds, so that no fallback takes the first choice of a later request.
  for (std::size_t round = 0; !std::ranges::all_of(requests, &port_request::is_reserved); ++round) {
    for (port_request& request : requests) {
      if (request.is_reserved) continue;
      const auto reserved = attempt([&] { reserve_candidate(request, request.candidates[round], reservation); });
      if (!reserved && round + 1 == request.candidates.size()) throw failure(reserved.error());
    }
  }
  return reservation;
}

}  // namespace jackdaw::cli::dev
