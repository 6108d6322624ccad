#include "peer_identity.hpp"

#include <gtest/gtest.h>

#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"

namespace jackdaw::net {
namespace {

const peer_identity expected_peer{"cluster", broker_id{2}};

// The peer supports ApiVersions itself up to this version.
result<peer_versions> verify_response(protocol::error_code code, std::int16_t version_max) {
  protocol::api_versions_response response;
  response.error_code = code;
  auto& api = response.api_keys.emplace_back();
  api.api_key = static_cast<std::int16_t>(protocol::api_key::api_versions);
  api.max_version = version_max;
  // The size takes the place of the correlation ID.
  const auto frame = protocol::encode_sized(response, 5);
  if (const auto verified = verify_identity(expected_peer, frame); !verified) return verified.error();
  peer_versions versions;
  EXPECT_EQ(versions.read(frame, 5), code);
  return versions;
}

TEST(peer_verification, rejects_another_node) {
  EXPECT_FALSE(verify_response(protocol::error_code::rebootstrap_required, 5));
  EXPECT_FALSE(verify_identity(expected_peer, {}));
}

TEST(peer_verification, checks_requests_against_the_advertised_versions) {
  const auto version_5 = *identity_request(expected_peer).encode("node");
  EXPECT_TRUE(verify_response(protocol::error_code::none, 5)->supports(version_5));
  EXPECT_FALSE(verify_response(protocol::error_code::none, 4)->supports(version_5));
}

}  // namespace
}  // namespace jackdaw::net
