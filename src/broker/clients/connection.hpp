// A client's connection, as the shard that serves it knows it.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "caller.hpp"
#include "client_login.hpp"
#include "client_quotas.hpp"
#include "context/request_stamp.hpp"
#include "jackdaw/broker/shard.hpp"
#include "known_rights.hpp"
#include "relay_order.hpp"
#include "usage_counts.hpp"

namespace jackdaw::broker {

class request;

struct connection {
  connection_info info;
  std::string software_name = "unknown";  // until ApiVersions says it (KIP-511)
  std::string software_version = "unknown";
  std::optional<std::int16_t> api_versions_version{};  // of the last successful ApiVersions request
  // Fetches that wait for data; they go when the connection goes.
  std::vector<std::uint64_t> parked_fetches{};
  std::vector<std::uint64_t> sessions{};  // fetch sessions that were begun on it and end with it, by number
  std::uint64_t unlisted_session = 0;     // the one for fetches without a session ID
  caller_ptr from = std::make_shared<const caller>();
  std::unique_ptr<known_rights> rights{};   // null until an ACL was asked
  std::unique_ptr<quota_binding> quotas{};  // null until a quota is asked for
  bool is_for_controller = false;           // accepted by one of controller.listener.names
  bool is_for_nodes = true;                 // other nodes may use it, too
  bool is_recovery_only = false;            // authenticated with metadata that may be stale
  bool is_delegated = false;                // stands for a console user, for one request
  bool is_audited_as_node = false;
  bool has_confirmed_listener = false;
  bool has_group_heartbeats = false;
  bool has_transactions = false;
  bool must_stay_open = false;            // closing it could lose acks=0 records or state (entry/client_release.hpp)
  std::unique_ptr<client_login> login{};  // null: its listener has no logins
  std::string refusal{};                  // why nothing is answered on it; empty: it is
  // Requests that wait for the active controller or are there, by forwarding's numbers; they go when the connection
  // goes. And the last one that was sent there.
  std::vector<std::uint64_t> forwarded{};
  std::uint64_t last_forwarded = 0;
  std::uint64_t last_sequence = 0;  // of request_stamp
  send_time_bound send_times{};
  // For the client of a forwarded request: the peak_latency that its broker reported.
  duration forwarding_latency{};
  std::string legacy_name{};                     // of its certificate (entry/legacy_denies.hpp)
  std::list<const request*> waiting_produces{};  // in arrival order; the first waits for a leader or for admission
  relay_order relays{};
  time_point disk_throttled_until{};  // the delays of pipelined Produce requests add up here
  time_point opened{};
  time_point metadata_requested{};
  usage_hints usage{};
};

}  // namespace jackdaw::broker
