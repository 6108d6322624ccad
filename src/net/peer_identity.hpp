// The ApiVersions exchange of a new connection. It also verifies that the connection leads to the intended node
// (KIP-1242): addresses are reused, even by other clusters.
#pragma once

#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/protocol/error_codes.hpp"

namespace jackdaw::net {

struct peer_identity {
  std::string_view cluster_id;  // empty: nothing to verify
  broker_id node;
};

struct versions_request {
  std::int16_t version = 0;
  std::string_view software_version;
  peer_identity expected{};

  // The frame, with its size and the correlation ID 0.
  result<std::vector<std::byte>> encode(std::string_view client_id) const;
};

// The API versions that a peer advertised.
struct peer_versions {
  std::map<std::int16_t, std::pair<std::int16_t, std::int16_t>> ranges;  // by API key, inclusive

  // `response` is without its size. Returns its error code, or nothing if it cannot be decoded.
  std::optional<protocol::error_code> read(bytes_view response, std::int16_t version);
  // `request` starts with its size. An unlisted API passes, because broker listeners omit inter-node APIs.
  bool supports(bytes_view request) const;
};

inline versions_request identity_request(const peer_identity& expected) { return {5, "node", expected}; }
// `response` is without its size.
result<void> verify_identity(const peer_identity& expected, bytes_view response);

}  // namespace jackdaw::net
