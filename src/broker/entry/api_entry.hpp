// What is known of an api before its requests are decoded: which callers send them, and which node answers them.
#pragma once

#include <cstdint>
#include <optional>

#include "access_list.hpp"
#include "jackdaw/protocol/apis.hpp"
#include "request.hpp"

namespace jackdaw::broker {

// The senders of an api's requests.
enum class audience : std::uint8_t {
  clients,
  nodes,     // other nodes of the cluster, which know its versions: ApiVersions doesn't tell clients of it
  recovery,  // `jackdaw quorum recover`; broker listeners advertise it to no other client
  tools,     // Jackdaw's CLI and cluster links; advertised only to them
  parts,     // other parts of this process, by shard::ask: a connection gets an answer to it only in an Envelope
};

// The node that answers an api's requests. A broker forwards those that another node answers, and holds them while that
// node isn't known (forwarding.hpp).
enum class answerer : std::uint8_t {
  this_broker,
  controller,   // the active controller: what changes the cluster's state, or tells the newest of it
  coordinator,  // the coordinator of groups, which is on the active controller's node
};

struct api_entry {
  protocol::api_key key;
  std::int16_t version_min;
  std::int16_t version_max;
  void (*handle)(request_ptr);
  // Advertised below version_min although requests of those versions close the connection: Produce only, because
  // librdkafka takes a broker without Produce 0 for one older than 0.10 (observed with Apache Kafka 4, KIP-896).
  std::int16_t advertised_min;
  access_list needs;
  audience callers = audience::clients;
  answerer by = answerer::this_broker;
  // A second execution does no harm: the request may be sent again when its answer was lost.
  bool is_repeatable = false;
  // A change with the same result when executed twice. It is retried if the controller is replaced before it responds.
  bool is_idempotent = false;
  // Also answered on the listeners of controllers (KIP-919), like all apis for nodes. No request is forwarded there.
  bool is_for_controllers = false;
  // Null, or: whether this broker answers the request itself, although the controller answers others of the same api.
  bool (*stays_here)(const request&) = nullptr;
  // Null, or: the coordinator's node answers for the whole cluster (`answer`, header included), and each broker gives
  // its clients its own part of that.
  void (*answer_own_part)(request&, bytes_view answer) = nullptr;
  // The right for what Jackdaw adds to the answer in `addition_tag`; nothing: it adds nothing.
  std::optional<access> addition = {};

  constexpr bool has_request_quota() const noexcept {
    return callers == audience::clients || callers == audience::tools;
  }
  // Whether a late request could undo a later one (controller/request_fence.hpp).
  constexpr bool is_fenced() const noexcept {
    return !is_repeatable || key == protocol::api_key::share_group_heartbeat;
  }
};

// Whether requests of this kind are answered on the connection's listener.
inline bool is_answered_on(const api_entry& entry, const connection& c) noexcept {
  if (entry.callers == audience::nodes) return c.is_for_nodes;
  if (entry.callers == audience::parts) return false;
  return !c.is_for_controller || entry.is_for_controllers;
}

}  // namespace jackdaw::broker
