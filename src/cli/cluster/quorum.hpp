// What the metadata quorum is asked.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/protocol/messages/describe_quorum.hpp"
#include "kit/command_line.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

using quorum_answer = net::answer<protocol::describe_quorum_response>;

// An answer that describes one partition.
quorum_answer ask_for_quorum(net::client& client);
// Where a voter listens for the others: "CONTROLLER://one:9093". None: the cluster doesn't say.
std::vector<std::string> endpoints_of_voter(const quorum_answer& quorum, broker_id id);

uuid parse_directory_id(const std::string& text);
void add_to_voters(net::client& client, broker_id id, const uuid& directory,
                   const std::vector<listener_config>& listeners);
void remove_from_voters(net::client& client, broker_id id, const uuid& directory);

void add_quorum_recover(command noun, context& ctx);

}  // namespace jackdaw::cli
