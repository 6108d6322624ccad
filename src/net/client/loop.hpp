// What a client waits with: the io_context of its connections, run only inside client::poll.
#pragma once

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include "jackdaw/net/client.hpp"
#include "socket_set.hpp"

namespace jackdaw::net {

class client_loop {
 public:
  client_loop() { sockets_.use(context_); }

  boost::asio::io_context& context() noexcept { return context_; }
  socket_set& sockets() noexcept { return sockets_; }
  mutable_bytes scratch() noexcept { return scratch_.span(); }
  // Runs all that is ready; if nothing is, waits for it until then.
  void run_until(client::clock::time_point until);
  // The same, and input at `fd`, of any kind, ends the wait. True when it has input in the end.
  bool run_until(client::clock::time_point until, int fd);

 private:
  // Returns whether anything was ready.
  bool run_ready();

  boost::asio::io_context context_{BOOST_ASIO_CONCURRENCY_HINT_1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> stays_{context_.get_executor()};
  socket_set sockets_{[] {}};  // run_ready() notifies the watchers
  buffer scratch_{128 * 1024};
};

}  // namespace jackdaw::net
