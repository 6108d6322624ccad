#include "peer_identity.hpp"

#include <fmt/format.h>

#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"

namespace jackdaw::net {

result<std::vector<std::byte>> identity_request(const peer_identity& expected) {
  protocol::api_versions_request request;
  request.client_software_name = "jackdaw";
  request.client_software_version = "node";
  request.cluster_id = expected.cluster_id;
  request.node_id = expected.node;
  protocol::request_header header;
  header.api_version = 5;
  header.client_id = "node";
  return protocol::encode_request_frame(std::move(header), request);
}

result<void> verify_identity(const peer_identity& expected, bytes_view response) {
  using protocol::error_code;
  // Every version of the response starts with the correlation id and the error code.
  protocol::reader in(response);
  static_cast<void>(in.fixed<std::int32_t>());
  const auto code = static_cast<error_code>(in.fixed<std::int16_t>());
  // Early 0.1.0 builds can't verify their identity, and must stay reachable during a rolling upgrade.
  if (in.ok() && (code == error_code::none || code == error_code::unsupported_version)) return {};
  return fail(errc::unreachable, fmt::format("the process at this address is not node {} of cluster {}. If this "
                                             "persists, check DNS and advertised.listeners",
                                             expected.node.value(), expected.cluster_id));
}

}  // namespace jackdaw::net
