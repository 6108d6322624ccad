// Requests of a broker to the active controller, here or on another node. Between nodes they travel as Kafka's own
// messages, BrokerRegistration and BrokerHeartbeat (KIP-631). Their effect shows in the image: a broker that doesn't
// see it there asks again, and the answer only says why a request was refused.
#pragma once

#include <string>
#include <variant>

#include "context/shard_context.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/controller/brokers.hpp"
#include "jackdaw/protocol/error_codes.hpp"
#include "jackdaw/protocol/messages/broker_heartbeat.hpp"
#include "jackdaw/protocol/messages/broker_registration.hpp"

namespace jackdaw::broker {

// "I am here, under this incarnation."
struct registration_request {
  controller::registration registration;
  std::string cluster_id;
  // It only completes what the cluster knows of this very process, and registers nobody anew.
  bool is_complement = false;
  uuid voter_directory{};  // by which the broker's process counts in the quorum
};

// "I have seen the cluster's state up to here, and serve clients", unless the broker wants to be fenced, or to end.
struct heartbeat_request {
  broker_id id;
  broker_epoch epoch;
  raft_index seen;
  bool wants_fence = false;
  bool wants_shutdown = false;
};

using broker_request = std::variant<registration_request, heartbeat_request>;

struct broker_answer {
  protocol::error_code error = protocol::error_code::none;
  std::string why{};     // of an error
  broker_epoch epoch{};  // of a registration; -1: none
  bool is_fenced = true;
  bool may_shut_down = false;
};

// The field of a registration's answer that says in words why it was refused. Kafka's has only the error's code.
inline constexpr std::uint32_t refusal_tag = 10000;

// Sends the request to the active controller on another node. Errors are those of call().
task<result<broker_answer>> send_broker_request(shard_context& shard, broker_request request);
registration_request from_message(const protocol::broker_registration_request& message);
heartbeat_request from_message(const protocol::broker_heartbeat_request& message);

}  // namespace jackdaw::broker
