// The API version of each request that a node creates. Raise one only if the previous release supports the new version.
#pragma once

#include <cstdint>

#include "jackdaw/protocol/apis.hpp"

namespace jackdaw::broker {

// -1: nodes do not send that API.
constexpr std::int16_t inter_node_version(protocol::api_key key) noexcept {
  using protocol::api_key;
  switch (key) {
    case api_key::add_partitions_to_txn: return 5;
    case api_key::alter_partition: return 3;
    case api_key::alter_replica_log_dirs: return 2;
    case api_key::broker_heartbeat: return 1;
    case api_key::broker_registration: return 4;
    case api_key::create_topics: return 7;
    case api_key::describe_log_dirs: return 4;
    case api_key::describe_quorum: return 1;
    case api_key::fetch: return 18;
    case api_key::leave_group: return 5;
    case api_key::list_offsets: return 7;
    case api_key::offset_for_leader_epoch: return 4;
    case api_key::produce: return 12;  // the last with topic names
    case api_key::write_share_group_state: return 1;
    case api_key::write_txn_markers: return 2;
    case api_key::add_raft_voter:
    case api_key::allocate_producer_ids:
    case api_key::alter_remote_logs:
    case api_key::api_versions:
    case api_key::assign_replicas_to_dirs:
    case api_key::create_restored_topic:
    case api_key::describe_cluster_links:
    case api_key::describe_producers:
    case api_key::envelope:
    case api_key::fetch_group_state:
    case api_key::get_replica_log_info:
    case api_key::mirror_offsets:
    case api_key::prepare_handover:
    case api_key::read_share_group_state:
    case api_key::revoke_sessions:
    case api_key::sample_logs:
    case api_key::update_cluster_link:
    case api_key::update_raft_voter: return 0;
    default: return -1;
  }
}

// A request that outlives this object, and the version in which to send it.
template <class Request>
struct versioned_request {
  using response = typename Request::response;
  const Request* message = nullptr;
  std::int16_t version = 0;
};

// Overrides the table, for example with the version of a client whose request is relayed.
template <class Request>
versioned_request<Request> with_version(std::int16_t version, const Request& request) {
  return {&request, version};
}

template <class Request>
versioned_request<Request> versioned(const Request& request) {
  constexpr auto version = inter_node_version(static_cast<protocol::api_key>(Request::api_key));
  static_assert(version >= Request::version_min && version <= Request::version_max, "see inter_node_version()");
  return {&request, version};
}
template <class Request>
versioned_request<Request> versioned(const versioned_request<Request>& request) {
  return request;
}

}  // namespace jackdaw::broker
