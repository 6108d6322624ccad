// The client's end of a connection to a web server, as Beast reads and writes one: each call waits, but not for ever.
#pragma once

#include <sys/uio.h>

#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/system/system_error.hpp>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include <optional>
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/net/unique_fd.hpp"
#include "tls/tls_session.hpp"
#include "wait_budget.hpp"

namespace jackdaw::net {

class web_stream {
 public:
  web_stream(unique_fd fd, const wait_budget& budget) noexcept : fd_(std::move(fd)), budget_(budget) {}

  // Verifies that the server is `host`.
  void start_tls(std::shared_ptr<const tls_context> tls, const std::string& host, boost::system::error_code& wrong);
  void set_budget(const wait_budget& budget) noexcept { budget_ = budget; }

  template <class Buffers>
  std::size_t read_some(const Buffers& into, boost::system::error_code& wrong) {
    const boost::asio::mutable_buffer first = *boost::asio::buffer_sequence_begin(into);
    return read({static_cast<std::byte*>(first.data()), first.size()}, wrong);
  }
  // All parts at once: the second would wait until the server has acknowledged the first.
  template <class Buffers>
  std::size_t write_some(const Buffers& from, boost::system::error_code& wrong) {
    std::vector<iovec> parts;
    for (auto at = boost::asio::buffer_sequence_begin(from); at != boost::asio::buffer_sequence_end(from); ++at) {
      const boost::asio::const_buffer part = *at;
      if (part.size() != 0) parts.push_back({const_cast<void*>(part.data()), part.size()});
    }
    return write(parts, wrong);
  }
  // Beast's concept of a stream has these two; nobody calls them.
  template <class Buffers>
  std::size_t read_some(const Buffers& into) {
    return or_throw([&](auto& wrong) { return read_some(into, wrong); });
  }
  template <class Buffers>
  std::size_t write_some(const Buffers& from) {
    return or_throw([&](auto& wrong) { return write_some(from, wrong); });
  }

  // The server has closed it, or says what nobody asked. Writes then fail, and reads return what it sent.
  bool is_over();
  // Of the last call that failed, for people; empty: its error code says it.
  const std::string& reason() const noexcept { return reason_; }

 private:
  template <class Call>
  std::size_t or_throw(const Call& call) {
    boost::system::error_code wrong;
    const std::size_t bytes = call(wrong);
    if (wrong) throw boost::system::system_error(wrong);
    return bytes;
  }

  io_result try_read(mutable_bytes into);
  std::size_t read(mutable_bytes into, boost::system::error_code& wrong);
  std::size_t write(std::span<iovec> parts, boost::system::error_code& wrong);
  // Repeats `call` until something moves.
  template <class Call>
  std::size_t repeat_until_progress(const Call& call, short readiness, boost::system::error_code& wrong);

  unique_fd fd_;
  wait_budget budget_;
  std::unique_ptr<tls_session> tls_;
  std::optional<std::byte> peeked_;
  std::string reason_;
};

}  // namespace jackdaw::net
