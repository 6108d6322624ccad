// How OpenSSL reads and writes a socket here. Its own way would end the process by a signal when the peer is gone,
// unless that is ignored, and a command line wants it where its output is a pipe.
#pragma once

#include <openssl/bio.h>

#include <cstddef>
#include <memory>
#include <span>

#include "byte_stream.hpp"
#include "jackdaw/base/buffer.hpp"

namespace jackdaw::net {

struct socket_end {
  int fd = -1;
  bool is_over = false;  // the peer sends no more
  // The last read emptied the socket, so OpenSSL is told to retry without a system call. The owner must clear this
  // before it calls OpenSSL after a wait.
  bool is_drained = false;
  // Received, and not asked for yet: OpenSSL asks for the head of a record, then for the rest, and some clients send
  // records of a kilobyte. There is a buffer only until the socket has nothing more.
  std::unique_ptr<std::byte[]> ahead = {};
  std::size_t ahead_at = 0;
  std::size_t ahead_end = 0;
  // Where records wait for others, so that one call sends them. Empty: each is sent at once.
  std::span<char> send_buffer = {};
  std::size_t gathered = 0;
  // Records, or parts of them, that the socket had no room for: they go before all others.
  buffer rest = {};
  std::size_t rest_at = 0;
};

// Null: there is no memory. `end` outlives it.
BIO* make_socket_bio(socket_end& end);

// `some`: nothing is left of `rest`.
io_result send_rest(socket_end& end);
// What was gathered; what the socket doesn't take is in `rest` then, and the answer `full`. Nothing may be there
// before.
io_result send_gathered(socket_end& end);

}  // namespace jackdaw::net
