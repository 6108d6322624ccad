#include "web_stream.hpp"

#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <cerrno>
#include <cstring>

#include "plain_io.hpp"

namespace jackdaw::net {
namespace {

// connect() obeys what is set for sending.
void limit_connecting(int fd, duration patience) {
  const auto us = std::chrono::duration_cast<std::chrono::microseconds>(patience).count();
  const timeval limit{us / 1'000'000, us % 1'000'000};
  ::setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
}

result<unique_fd> socket_to(const std::string& host, const std::string& port, duration patience) {
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int problem = ::getaddrinfo(host.c_str(), port.c_str(), &wanted, &found); problem != 0)
    return fail(errc::unreachable, host + ": " + ::gai_strerror(problem));
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> all(found, ::freeaddrinfo);
  std::string why = "no address";
  for (const auto* at = found; at != nullptr; at = at->ai_next) {
    unique_fd fd(::socket(at->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
    if (!fd) continue;
    limit_connecting(fd.get(), patience);
    if (::connect(fd.get(), at->ai_addr, at->ai_addrlen) == 0) {
      ::fcntl(fd.get(), F_SETFL, ::fcntl(fd.get(), F_GETFL) | O_NONBLOCK);
      return fd;
    }
    why = errno == EINPROGRESS ? "connection timed out" : std::strerror(errno);
  }
  return fail(errc::unreachable, host + ':' + port + ": " + why);
}

}  // namespace

template <class Call>
std::size_t web_stream::repeat_until_progress(const Call& call, short readiness, boost::system::error_code& wrong) {
  wrong = {};
  while (true) {
    const io_result outcome = call();
    switch (outcome.what) {
      case io_result::state::some: return outcome.bytes;
      case io_result::state::full: break;
      case io_result::state::end: wrong = boost::asio::error::eof; return 0;
      default:
        if (tls_) reason_ = tls_->reason();
        wrong.assign(outcome.error, boost::system::system_category());
        return 0;
    }
    pollfd waiting{fd_.get(), tls_ && tls_->has_to_write() ? static_cast<short>(POLLOUT) : readiness, 0};
    const auto ms = std::chrono::ceil<std::chrono::milliseconds>(patience_).count();
    if (::poll(&waiting, 1, static_cast<int>(ms)) != 0) continue;
    reason_ = "timed out waiting for a response";
    wrong = boost::asio::error::timed_out;
    return 0;
  }
}

result<std::unique_ptr<web_stream>> web_stream::connect(const std::string& host, const std::string& port,
                                                        std::shared_ptr<const tls_context> tls, duration patience) {
  auto fd = socket_to(host, port, patience);
  if (!fd) return fd.error();
  std::unique_ptr<web_stream> made(new web_stream(std::move(*fd), patience));
  if (!tls) return made;
  made->tls_ = tls_session::connect(std::move(tls), made->fd_.get(), host);
  if (!made->tls_) return fail(errc::unreachable, host + ": out of memory for the TLS session");
  boost::system::error_code wrong;
  made->repeat_until_progress([&] { return made->tls_->greet(); }, POLLIN, wrong);
  if (!wrong) return made;
  return fail(errc::unreachable, host + ':' + port + ": " + (made->reason_.empty() ? wrong.message() : made->reason_));
}

std::size_t web_stream::read(mutable_bytes into, boost::system::error_code& wrong) {
  return repeat_until_progress([&] { return tls_ ? tls_->read(into) : read_plain(fd_.get(), into); }, POLLIN, wrong);
}

std::size_t web_stream::write(std::span<iovec> parts, boost::system::error_code& wrong) {
  return repeat_until_progress([&] { return tls_ ? tls_->write(parts, false) : write_plain(fd_.get(), parts, false); },
                               POLLOUT, wrong);
}

bool web_stream::is_over() const noexcept {
  pollfd now{fd_.get(), POLLIN, 0};
  return ::poll(&now, 1, 0) != 0;
}

}  // namespace jackdaw::net
