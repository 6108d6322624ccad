// Asio's types as a client uses them: bound to the io_context, so that no call goes through a type-erased executor.
#pragma once

#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

namespace jackdaw::net {

using asio_context = boost::asio::io_context;
using asio_socket = boost::asio::basic_stream_socket<boost::asio::ip::tcp, asio_context::executor_type>;

inline constexpr int one_thread_runs_it = BOOST_ASIO_CONCURRENCY_HINT_1;

}  // namespace jackdaw::net
