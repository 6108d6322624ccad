// Describes the metadata quorum and changes its voters.
#pragma once

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/disk_problem.hpp"
#include "jackdaw/protocol/messages/describe_quorum.hpp"

namespace jackdaw::admin {

struct quorum_member {
  broker_id id;
  std::string role;  // "leader", "voter" or "observer"
  offset log_end;    // -1: unknown
  std::int64_t lag = 0;
  std::optional<std::int64_t> caught_up_ms_ago = {};
  std::optional<uuid> directory = {};
  std::vector<std::string> endpoints = {};
  bool has_stale_metadata = false;  // a broker that responds, but does not apply the metadata log
};

struct quorum_status {
  broker_id leader;
  leader_epoch epoch;
  offset high_watermark;
  std::vector<quorum_member> members;  // voters first
  std::vector<disk_problem> leader_disks = {};
};
quorum_status read_quorum(net::client& client);

using quorum_answer = net::answer<protocol::describe_quorum_response>;

// An answer that describes one partition.
quorum_answer ask_for_quorum(net::client& client);
// Where a voter listens for the others: "CONTROLLER://one:9093". None: the cluster doesn't say.
std::vector<std::string> endpoints_of_voter(const quorum_answer& quorum, broker_id id);

uuid parse_directory_id(const std::string& text);
void add_to_voters(net::client& client, broker_id id, const uuid& directory,
                   const std::vector<listener_config>& listeners);
void remove_from_voters(net::client& client, broker_id id, const uuid& directory);

}  // namespace jackdaw::admin
