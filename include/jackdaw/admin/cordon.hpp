// Cordoned brokers (KIP-1066) get no new replicas. Only a live broker can report its cordon.
#pragma once

#include <map>
#include <set>
#include <string>

#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

struct cordon_status {
  bool is_cordoned = false;
  std::map<std::string, std::string> settings;
};

// Also returns the effective values of `keys`, which saves the caller a request.
cordon_status read_cordon(net::client& client, broker_id id, std::vector<std::string_view> keys = {});
// Omits brokers whose configuration the client cannot read.
std::set<broker_id> cordoned_brokers(net::client& client, const std::set<broker_id>& brokers);
void set_cordon(net::client& client, broker_id id, bool cordoned);

}  // namespace jackdaw::admin
