#include "peer_identity.hpp"

#include <fmt/format.h>

#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/software_name.hpp"

namespace jackdaw::net {

namespace {

constexpr std::int16_t identity_version = 5;

peer_versions versions_in(bytes_view response) {
  peer_versions found;
  const auto decoded = protocol::decode_response<protocol::api_versions_response>(response, identity_version);
  if (!decoded) return found;
  for (const auto& api : decoded->body.api_keys) found.ranges[api.api_key] = {api.min_version, api.max_version};
  return found;
}

}  // namespace

bool peer_versions::supports(bytes_view request) const {
  protocol::reader in(request.subspan(sizeof(std::int32_t)));
  const auto range = ranges.find(in.fixed<std::int16_t>());
  const auto version = in.fixed<std::int16_t>();
  return range == ranges.end() || (version >= range->second.first && version <= range->second.second);
}

result<std::vector<std::byte>> identity_request(const peer_identity& expected) {
  protocol::api_versions_request request;
  request.client_software_name = protocol::own_software_name;
  request.client_software_version = "node";
  request.cluster_id = expected.cluster_id;
  request.node_id = expected.node;
  protocol::request_header header;
  header.api_version = identity_version;
  header.client_id = "node";
  return protocol::encode_request_frame(std::move(header), request);
}

result<peer_versions> verify_identity(const peer_identity& expected, bytes_view response) {
  using protocol::error_code;
  // Every version of the response starts with the correlation id and the error code.
  protocol::reader in(response);
  static_cast<void>(in.fixed<std::int32_t>());
  const auto code = static_cast<error_code>(in.fixed<std::int16_t>());
  if (in.ok() && code == error_code::none) return versions_in(response);
  // Early 0.1.0 builds can't verify their identity, and must stay reachable during a rolling upgrade.
  if (in.ok() && code == error_code::unsupported_version) return peer_versions{};
  return fail(errc::unreachable,
              fmt::format("the process at this address is not node {} of cluster {}. If this "
                          "persists, check DNS, advertised.listeners, controller.quorum.voters and CLUSTER_ID",
                          expected.node.value(), expected.cluster_id));
}

}  // namespace jackdaw::net
