// The requests about quotas that `jackdaw quota` and kafka-configs share. Refusals are thrown.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/messages/describe_client_quotas.hpp"

namespace jackdaw::admin {

inline constexpr std::string_view default_entity_name = "(default)";

struct quota_entity_part {
  std::string_view type;                 // "user", "client-id" or "ip"
  std::optional<std::string_view> name;  // nothing: the default of that type
  bool is_any = false;                   // only to describe: every name, and the default
};

// "user 'alice', client-id (default)"
std::string quota_entity_named(const std::vector<quota_entity_part>& parts);

// `is_strict`: without the entities that have further parts.
net::answer<protocol::describe_client_quotas_response> describe_quotas(net::client& client,
                                                                       const std::vector<quota_entity_part>& parts,
                                                                       bool is_strict);

struct quota_change {
  std::string key;
  std::optional<double> value;  // nothing: removed
};

void change_quotas(net::client& client, const std::vector<quota_entity_part>& parts,
                   const std::vector<quota_change>& changes, bool validate_only);

}  // namespace jackdaw::admin
