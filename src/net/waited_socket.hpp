// A connected socket and the waits for it, which every kind of stream has.
#pragma once

#include <utility>

#include "byte_stream.hpp"

namespace jackdaw::net {

class waited_socket {
 public:
  explicit waited_socket(asio_context& context) : socket_(context) {}

  // `fd` is the caller's until there is no error.
  void adopt_socket(unique_fd& fd, boost::system::error_code& error) {
    // Asio asks only for the family, when it makes or binds a socket; this one is made and bound.
    socket_.assign(boost::asio::ip::tcp::v6(), fd.get(), error);
    if (!error) static_cast<void>(fd.release());
  }
  int fd() noexcept { return socket_.native_handle(); }
  void wait(readiness what, stream_watcher& watcher) {
    const auto kind = what == readiness::readable   ? asio_socket::wait_read
                      : what == readiness::writable ? asio_socket::wait_write
                                                    : asio_socket::wait_error;
    socket_.async_wait(kind, stream_wait(watcher, what));
  }
  // Waits until the socket is writable, and tells the watcher `what`: a TLS stream may have to write before it can
  // read.
  void wait_until_writable(readiness what, stream_watcher& watcher) {
    socket_.async_wait(asio_socket::wait_write, stream_wait(watcher, what));
  }

 private:
  asio_socket socket_;
};

}  // namespace jackdaw::net
