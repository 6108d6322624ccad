#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/utsname.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "plain_io.hpp"
#include "socket_set.hpp"

namespace jackdaw::net {

namespace {

io_result outcome_of(ssize_t n) noexcept {
  if (n >= 0) return {io_result::state::some, 0, static_cast<std::size_t>(n)};
  if (errno == EAGAIN || errno == EWOULDBLOCK) return {io_result::state::full};
  return {io_result::state::failed, errno};
}

io_result write_one(int fd, const iovec& part, int flags) {
  for (;;) {
    const auto n = ::send(fd, part.iov_base, part.iov_len, flags);
    if (n >= 0 || errno != EINTR) return outcome_of(n);
  }
}

// sendfile isn't there, is refused to this process, or can't read from this kind of file system. What is wrong with the
// socket or the disk has other numbers.
bool is_unsupported(int error) noexcept {
  return error == EINVAL || error == ENOSYS || error == EOPNOTSUPP || error == EPERM;
}

// With TCP_INQ, each read also returns the number of unread bytes. Since Linux 5.1, an unread FIN counts as one byte.
bool tcp_inq_counts_fin() noexcept {
  utsname system{};
  if (::uname(&system) != 0) return false;
  char* rest = nullptr;
  const long first = std::strtol(system.release, &rest, 10);
  return first > 5 || (first == 5 && *rest == '.' && std::strtol(rest + 1, nullptr, 10) >= 1);
}

// False also if the kernel did not report the number.
bool has_empty_receive_queue(const msghdr& message) noexcept {
  const cmsghdr* header = CMSG_FIRSTHDR(&message);
  if (header == nullptr || header->cmsg_level != IPPROTO_TCP || header->cmsg_type != TCP_CM_INQ) return false;
  int unread = 0;
  std::memcpy(&unread, CMSG_DATA(header), sizeof unread);
  return unread == 0;
}

}  // namespace

void enable_drain_reports(int fd) noexcept {
  static const bool is_reliable = tcp_inq_counts_fin();
  const int on = 1;
  // Without the option, each wait polls the socket.
  if (is_reliable) ::setsockopt(fd, IPPROTO_TCP, TCP_INQ, &on, sizeof on);
}

io_result read_plain(int fd, mutable_bytes into) {
  iovec part{into.data(), into.size()};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))]{};
  msghdr message{};
  message.msg_iov = &part;
  message.msg_iovlen = 1;
  message.msg_control = control;
  message.msg_controllen = sizeof control;
  auto n = ::recvmsg(fd, &message, 0);
  while (n < 0 && errno == EINTR) n = ::recvmsg(fd, &message, 0);
  auto outcome = n == 0 ? io_result{io_result::state::end} : outcome_of(n);
  outcome.is_drained = n > 0 ? has_empty_receive_queue(message) : outcome.what == io_result::state::full;
  return outcome;
}

io_result write_plain(int fd, std::span<const iovec> parts, bool more_follows) {
  // The most frequent case, and cheaper: the kernel has less to look at.
  const int flags = MSG_NOSIGNAL | (more_follows ? MSG_MORE : 0);
  if (parts.size() == 1) return write_one(fd, parts.front(), flags);
  msghdr message{};
  message.msg_iov = const_cast<iovec*>(parts.data());
  message.msg_iovlen = parts.size();
  for (;;) {
    const auto n = ::sendmsg(fd, &message, flags);
    if (n >= 0 || errno != EINTR) return outcome_of(n);
  }
}

io_result write_file_plain(int fd, int file, std::uint64_t position, std::size_t bytes) {
  for (;;) {
    auto at = static_cast<off_t>(position);
    const auto n = ::sendfile(fd, file, &at, bytes);
    if (n < 0 && errno == EINTR) continue;
    if (n >= 0 || !is_unsupported(errno)) return outcome_of(n);
    return {io_result::state::unsupported};
  }
}

namespace {

class plain_stream final : public byte_stream {
 public:
  explicit plain_stream(socket_set& sockets) : socket_(sockets) {}

  int adopt(unique_fd socket) {
    enable_drain_reports(socket.get());
    return socket_.adopt(std::move(socket));
  }

  io_result read(mutable_bytes into) override {
    const auto outcome = read_plain(socket_.fd(), into);
    socket_.set_drained(outcome.is_drained);
    return outcome;
  }
  io_result write(std::span<const iovec> parts, bool more_follows) override {
    return write_plain(socket_.fd(), parts, more_follows);
  }

  bool sends_files() const noexcept override { return sends_files_; }

  io_result write_file(int file, std::uint64_t position, std::size_t bytes) override {
    const auto sent = write_file_plain(socket_.fd(), file, position, bytes);
    sends_files_ = sent.what != io_result::state::unsupported;
    return sent;
  }

  void wait(readiness what, stream_watcher& watcher) override { socket_.wait(what, watcher); }

 private:
  waited_socket socket_;
  bool sends_files_ = true;
};

}  // namespace

std::string byte_stream::trouble(const io_result& outcome) const { return std::strerror(outcome.error); }

std::unique_ptr<byte_stream> make_plain_stream(socket_set& sockets, unique_fd socket, int& error) {
  auto stream = std::make_unique<plain_stream>(sockets);
  error = stream->adopt(std::move(socket));
  return stream;
}

}  // namespace jackdaw::net
