// Which requests a shard holds at startup, after a pause, and in import mode.
#pragma once

#include "entry/api_entry.hpp"
#include "entry/shard_state.hpp"
#include "entry/unreplicated_writes.hpp"
#include "handlers/sasl.hpp"

namespace jackdaw::broker {

// Whether a request waits until this node is ready. Controllers log in to become a quorum, without which no node gets
// ready; after a pause other nodes' requests to the controller don't wait for this node's own.
inline bool is_to_wait(const shard_state& s, const connection& c, const api_entry& api,
                       const protocol::request_header& header, bytes_view body) {
  const bool is_login = api.key == protocol::api_key::sasl_handshake || api.key == protocol::api_key::sasl_authenticate;
  const bool is_exempt = c.is_for_controller && (is_login || !s.held.is_first());
  if (!s.held.is_holding() || is_exempt) return false;
  if (s.server().kafka_import)
    return api.key != protocol::api_key::api_versions && api.key != protocol::api_key::import_metadata;
  if (c.is_recovery_only) return false;
  const bool may_bypass =
      is_group_liveness_request(api) || (s.unreplicated->bypasses_hold() && is_unreplicated_write(api, header, body));
  if (may_bypass && !s.held.is_first() && !s.held.contains(c.info.id)) return false;
  return waits_for_readiness(api, header, body) || needs_stored_password(c, header, body);
}

}  // namespace jackdaw::broker
