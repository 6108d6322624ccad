// Cordoned brokers (KIP-1066) get no new replicas. Only a live broker can report or change its cordon.
#pragma once

#include <map>
#include <set>
#include <string>

#include "kit/context.hpp"

namespace jackdaw::cli {

using broker_settings = std::map<std::string, std::string>;

// The effective values of `keys` and of the settings that is_cordoned() reads. Unset values are empty.
broker_settings read_cordon_settings(net::client& client, broker_id id, std::vector<std::string_view> keys = {});
// True if cordoned.log.dirs covers every log directory.
bool is_cordoned(const broker_settings& settings);
// Omits brokers whose configuration the client cannot read.
std::set<broker_id> cordoned_brokers(net::client& client);
void set_cordon(context& ctx, broker_id id, bool cordoned);

}  // namespace jackdaw::cli
