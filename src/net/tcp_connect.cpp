#include "tcp_connect.hpp"

#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <cerrno>
#include <memory>
#include <system_error>
#include <thread>

namespace jackdaw::net {
namespace {

using address_list = std::shared_ptr<const addrinfo>;

result<address_list> call_resolver(const std::string& host, const std::string& port, int flags) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags;
  addrinfo* found = nullptr;
  if (const int problem = ::getaddrinfo(host.c_str(), port.c_str(), &hints, &found); problem != 0)
    return fail(errc::unreachable, host + ": " + ::gai_strerror(problem));
  return address_list(found, ::freeaddrinfo);
}

// getaddrinfo() cannot be interrupted, so it runs on a thread that can be left behind.
result<address_list> resolve_within(const std::string& host, const std::string& port, wait_budget& budget) {
  if (auto numeric = call_resolver(host, port, AI_NUMERICHOST)) return numeric;
  struct pending_lookup {
    unique_fd done{::eventfd(0, EFD_CLOEXEC)};
    result<address_list> addresses;
  };
  const auto pending = std::make_shared<pending_lookup>();
  if (!pending->done) return fail(errc::unreachable, host + ": " + std::generic_category().message(errno));
  std::thread thread;
  try {
    thread = std::thread([pending, host, port] {
      pending->addresses = call_resolver(host, port, 0);
      ::eventfd_write(pending->done.get(), 1);
    });
  } catch (const std::system_error&) {
    return call_resolver(host, port, 0);
  }
  if (budget.wait(pending->done.get(), POLLIN) == 0) {
    thread.detach();
    return fail(errc::unreachable, host + ": DNS lookup timed out");
  }
  thread.join();
  return pending->addresses;
}

// Returns an errno value.
int connect_within(int fd, const addrinfo& address, wait_budget& budget) {
  if (::connect(fd, address.ai_addr, address.ai_addrlen) == 0) return 0;
  if (errno != EINPROGRESS) return errno;
  // An address that drops packets must leave time for the others.
  if (budget.wait(fd, POLLOUT, budget.remaining() / (address.ai_next != nullptr ? 4 : 1)) == 0) return ETIMEDOUT;
  int problem = 0;
  socklen_t size = sizeof problem;
  return ::getsockopt(fd, SOL_SOCKET, SO_ERROR, &problem, &size) == 0 ? problem : errno;
}

}  // namespace

result<unique_fd> tcp_connect(const std::string& host, const std::string& port, wait_budget& budget) {
  const auto addresses = resolve_within(host, port, budget);
  if (!addresses) return addresses.error();
  int problem = 0;
  for (const auto* address = addresses->get(); address != nullptr; address = address->ai_next) {
    unique_fd fd(::socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (!fd && problem != 0) continue;
    problem = fd ? connect_within(fd.get(), *address, budget) : errno;
    if (problem != 0) continue;
    const int on = 1;
    ::setsockopt(fd.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    return fd;
  }
  const auto cause = problem == ETIMEDOUT ? "connection timed out" : std::generic_category().message(problem);
  return fail(errc::unreachable, host + ':' + port + ": " + cause);
}

}  // namespace jackdaw::net
