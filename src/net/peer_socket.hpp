// The system calls that open a connection to another node. The simulator replaces these, and runs the other peer_*
// files unchanged.
#pragma once

#include <memory>

#include "byte_stream.hpp"

namespace jackdaw::net {

struct peer_place;

// Starts to connect. Sets `socket` to the stream's descriptor, and `error` to 0 or the errno of an immediate failure.
std::unique_ptr<byte_stream> open_peer_socket(socket_set& sockets, const peer_place& place, int& socket, int& error);
// 0 once connected, EINPROGRESS until then, or the errno of the failure.
int connect_outcome(int fd);

}  // namespace jackdaw::net
