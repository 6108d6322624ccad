// What the tools share that ask brokers or controllers about themselves.
#pragma once

#include <string>

#include "cluster/nodes.hpp"
#include "given_flags.hpp"

namespace jackdaw::cli {

// For an action's `needs`.
inline constexpr std::string_view servers_or_controllers = "--bootstrap-server|--bootstrap-controller";

node_kind kind_asked(const given_flags& given);
// For what only the active controller answers; called in place of the first ctx.client().
net::client& client_of_quorum(context& ctx, const given_flags& given);
broker_id node_id_of(const given_flags& given, std::string_view flag_name);
// "1,2,3"
std::vector<std::int32_t> broker_list_of(const given_flags& given);
// The broker's own words for a refusal, else ours.
std::string reason_of(const failure& why);

// The actions that two tools have.
void print_api_versions(context& ctx, const given_flags& given);
action version_mapping_action();
action feature_dependencies_action();

}  // namespace jackdaw::cli
