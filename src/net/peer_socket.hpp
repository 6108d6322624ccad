// The system calls that open an outbound connection. The simulator replaces these, and runs their callers unchanged.
#pragma once

#include <memory>

#include "byte_stream.hpp"
#include "jackdaw/net/ip_address.hpp"

namespace jackdaw::net {

struct peer_place {
  ip_address ip;
  std::uint16_t port = 0;
  const std::string* host = nullptr;            // what its certificate has to name
  std::shared_ptr<const tls_context> tls = {};  // null: plaintext
  std::uint32_t scope_id = 0;                   // of a link-local IPv6 address
  bool has_tcp_timeouts = true;                 // the kernel closes the connection if the host stops responding
};

// Starts to connect. Sets `socket` to the stream's descriptor, and `error` to 0 or the errno of an immediate failure.
std::unique_ptr<byte_stream> open_peer_socket(socket_set& sockets, const peer_place& place, int& socket, int& error);
// 0 once connected, EINPROGRESS until then, or the errno of the failure.
int connect_outcome(int fd);

}  // namespace jackdaw::net
