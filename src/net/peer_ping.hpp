// A ping asks whether a connection between nodes still works, and a pong is its response. On the wire they are
// ApiVersions v0 with a reserved correlation ID, so a node of any release responds, at the latest in request order.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/bytes.hpp"

namespace jackdaw::net {

inline constexpr std::int32_t ping_correlation_id = -20001;

// The size, the API key, the version, the correlation ID and the client ID.
inline constexpr std::string_view ping_frame{"\0\0\0\x0e\0\x12\0\0\xff\xff\xb1\xdf\0\x04node", 18};
// The size, the correlation ID, no error and no APIs.
inline constexpr std::string_view pong_frame{"\0\0\0\x0a\xff\xff\xb1\xdf\0\0\0\0\0\0", 14};

// `request` is without its size.
inline bool is_ping(bytes_view request) noexcept { return as_text(request) == ping_frame.substr(sizeof(std::int32_t)); }

inline std::vector<std::byte> make_ping() {
  const auto bytes = as_bytes(ping_frame);
  return {bytes.begin(), bytes.end()};
}

inline buffer make_pong() {
  buffer pong(pong_frame.size());
  std::ranges::copy(as_bytes(pong_frame), pong.data());
  return pong;
}

}  // namespace jackdaw::net
