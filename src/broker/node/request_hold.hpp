// Which requests a shard holds or rejects at startup, after a pause, and in import mode.
#pragma once

#include <algorithm>
#include <string>

#include "entry/admission.hpp"
#include "entry/api_entry.hpp"
#include "entry/shard_state.hpp"
#include "entry/unreplicated_writes.hpp"
#include "handlers/security/sasl.hpp"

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
  // Unless the process was paused, its credentials are only seconds old. librdkafka reports a timeout during SASL as an
  // authentication failure, which can be fatal for a transactional producer.
  const bool may_bypass = (is_login && !s.held.follows_pause()) || is_group_liveness_request(api) ||
                          (s.unreplicated->bypasses_hold() && is_unreplicated_write(api, header, body));
  if (may_bypass && !s.held.is_first() && !s.held.contains(c.info.id)) return false;
  return waits_for_readiness(api, header, body) || needs_stored_password(c, header, body);
}

// A controller listener may trust a removed CA until the node has caught up. Meanwhile it serves only the requests that
// the quorum needs to form or to recover, and those that diagnose a quorum loss.
inline bool needs_current_tls_configs(const shard_state& s, const connection& c, const api_entry& api) {
  if (!c.is_for_controller || s.are_tls_configs_current || s.dynamic.tls.empty()) return false;
  if (api.callers == audience::nodes || api.callers == audience::recovery ||
      api.key == protocol::api_key::api_versions || client_login::is_part_of(api.key))
    return false;
  // Admin clients send DescribeCluster before DescribeQuorum.
  if (api.key == protocol::api_key::describe_cluster || api.key == protocol::api_key::describe_quorum) return false;
  return std::ranges::any_of(s.config().controller_listeners,
                             [&c](const auto& l) { return l.name == c.info.listener && has_tls(l.security); });
}

// Empty if the request may be served.
inline std::string rejection_reason(const shard_state& s, const connection& c, const api_entry& entry,
                                    const protocol::api_description& api, time_point now) {
  auto why = why_not_asked(s, c, entry, api, now);
  if (why.empty() && needs_current_tls_configs(s, c, entry))
    why = std::string(api.name) + " request rejected: this node's dynamic TLS configs may be stale until it catches up";
  return why;
}

}  // namespace jackdaw::broker
