// Verifies that a new connection leads to the intended node (KIP-1242). Addresses are reused, even by other clusters.
#pragma once

#include <string_view>
#include <vector>

#include <map>
#include <utility>
#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw::net {

struct peer_identity {
  std::string_view cluster_id;  // empty: nothing to verify
  broker_id node;
};

// The API versions that a peer advertised.
struct peer_versions {
  std::map<std::int16_t, std::pair<std::int16_t, std::int16_t>> ranges;  // by API key, inclusive

  // `request` starts with its size. An unlisted API passes, because broker listeners omit inter-node APIs.
  bool supports(bytes_view request) const;
};

// An ApiVersions request, with its size.
result<std::vector<std::byte>> identity_request(const peer_identity& expected);
// `response` is without its size.
result<peer_versions> verify_identity(const peer_identity& expected, bytes_view response);

}  // namespace jackdaw::net
