// Recognizes another node by the first request of its connection. A claim counts only after the connection's principal
// has been authorized.
#pragma once

#include <cstddef>
#include <cstdint>

#include "jackdaw/base/bytes.hpp"

namespace jackdaw::net {

enum class connection_origin : std::uint8_t { unknown, client, claims_node, node };

// origin_of_first_bytes needs no more than this.
inline constexpr std::size_t node_claim_bytes = 256;

// `received` starts with the size of the first request. Returns `unknown` if it is too short, and never `node`.
connection_origin origin_of_first_bytes(bytes_view received);

}  // namespace jackdaw::net
