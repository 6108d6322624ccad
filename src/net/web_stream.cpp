#include "web_stream.hpp"

#include <poll.h>

#include "plain_io.hpp"

namespace jackdaw::net {

template <class Call>
std::size_t web_stream::repeat_until_progress(const Call& call, short readiness, boost::system::error_code& wrong) {
  wrong = {};
  while (!budget_.is_cancelled()) {
    const io_result outcome = call();
    switch (outcome.what) {
      case io_result::state::some: budget_.add_progress(outcome.bytes); return outcome.bytes;
      case io_result::state::full: break;
      case io_result::state::end: wrong = boost::asio::error::eof; return 0;
      default:
        if (tls_) reason_ = tls_->reason();
        wrong.assign(outcome.error, boost::system::system_category());
        return 0;
    }
    if (budget_.wait(fd_.get(), tls_ && tls_->has_to_write() ? POLLOUT : readiness) == 0) break;
  }
  reason_ = "timed out waiting for a response";
  wrong = boost::asio::error::timed_out;
  return 0;
}

void web_stream::start_tls(std::shared_ptr<const tls_context> tls, const std::string& host,
                           boost::system::error_code& wrong) {
  tls_ = tls_session::connect(std::move(tls), fd_.get(), host);
  wrong = boost::asio::error::no_memory;
  if (tls_) repeat_until_progress([&] { return tls_->greet(); }, POLLIN, wrong);
}

io_result web_stream::try_read(mutable_bytes into) {
  if (!peeked_) return tls_ ? tls_->read(into) : read_plain(fd_.get(), into);
  into.front() = *std::exchange(peeked_, std::nullopt);
  return {io_result::state::some, 0, 1};
}

std::size_t web_stream::read(mutable_bytes into, boost::system::error_code& wrong) {
  return repeat_until_progress([&] { return try_read(into); }, POLLIN, wrong);
}

std::size_t web_stream::write(std::span<iovec> parts, boost::system::error_code& wrong) {
  const auto try_write = [&]() -> io_result {
    if (is_over()) return {io_result::state::end};
    return tls_ ? tls_->write(parts, false) : write_plain(fd_.get(), parts, false);
  };
  return repeat_until_progress(try_write, POLLOUT | POLLIN, wrong);
}

// Reads instead of polling, because TLS session tickets also make the socket readable.
bool web_stream::is_over() {
  std::byte first{};
  const auto state = try_read({&first, 1}).what;
  if (state == io_result::state::some) peeked_ = first;
  return state != io_result::state::full;
}

}  // namespace jackdaw::net
