// The requests about quotas that all front ends share. Refusals are thrown.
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

// Each part has a name, is the default of its type, or is absent. Names are never empty.
struct quota_entity {
  std::string user;
  std::string client_id;
  std::string ip;
  bool user_default = false;
  bool client_id_default = false;
  bool ip_default = false;
};
// Rejects invalid combinations. The result has views of `entity`.
std::vector<quota_entity_part> quota_entity_parts(const quota_entity& entity);

struct client_quota : quota_entity {
  std::string key;
  double value = 0;
};
// The quotas of all entities that have these parts.
std::vector<client_quota> list_client_quotas(net::client& client, const std::vector<quota_entity_part>& parts);

struct quota_change {
  std::string key;
  std::optional<double> value;  // nothing: removed
};

void change_quotas(net::client& client, const std::vector<quota_entity_part>& parts,
                   const std::vector<quota_change>& changes, bool validate_only);

}  // namespace jackdaw::admin
