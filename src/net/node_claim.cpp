#include "node_claim.hpp"

#include "jackdaw/protocol/apis.hpp"
#include "jackdaw/protocol/headers.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "jackdaw/protocol/software_name.hpp"

namespace jackdaw::net {
namespace {

// A node starts with identity_request. If it can't verify its peer, it starts with SASL or a quorum message.
bool is_node_handshake(bytes_view frame) {
  protocol::reader in(frame);
  const auto header = protocol::decode_request_header(in);
  if (!header || header->client_id != "node") return false;
  const auto key = static_cast<protocol::api_key>(header->api_key);
  if (key == protocol::api_key::sasl_handshake) return header->correlation_id == correlation_id{0};
  if (key != protocol::api_key::api_versions) return false;
  protocol::api_versions_request request;
  request.decode(in, header->api_version);
  return in.ok() && protocol::is_node_software(request.client_software_name, request.client_software_version);
}

}  // namespace

connection_origin origin_of_first_bytes(bytes_view received) {
  static const auto quorum_key = protocol::peer_message{}.api_key;
  protocol::reader in(received);
  const auto size = in.fixed<std::int32_t>();
  if (in.ok() && size < 2) return connection_origin::client;
  const auto key = in.fixed<std::int16_t>();
  if (!in.ok()) return connection_origin::unknown;
  if (key == quorum_key) return connection_origin::claims_node;
  const auto end = sizeof size + static_cast<std::size_t>(size);
  if (end > node_claim_bytes) return connection_origin::client;
  if (end > received.size()) return connection_origin::unknown;
  return is_node_handshake(received.first(end).subspan(sizeof size)) ? connection_origin::claims_node
                                                                     : connection_origin::client;
}

}  // namespace jackdaw::net
