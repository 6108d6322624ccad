// A connection on its way from the listener that accepted it to its shard.
#pragma once

#include <string>

#include "jackdaw/base/listener_use.hpp"
#include "jackdaw/net/ip_address.hpp"
#include "jackdaw/net/unique_fd.hpp"

namespace jackdaw::net {

// A connection's state with respect to the connection limits. A node is admitted as soon as it is identified.
enum class slot_state : std::uint8_t {
  admitted,
  provisional,  // a client waits
  rejected,     // a client is closed
  evicted,      // closed without waiting for its identification
};

struct accepted_socket {
  unique_fd fd;                              // doesn't block
  ip_address ip;                             // for counting
  std::string peer;                          // "127.0.0.1:4711"
  std::uint16_t listener = 0;                // index in server_options::listeners
  listener_use use = listener_use::clients;  // as the listener
  slot_state slot = slot_state::admitted;
  std::uint64_t serial = 0;  // in the order of acceptance
};

}  // namespace jackdaw::net
