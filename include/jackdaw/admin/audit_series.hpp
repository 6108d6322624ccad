// How far back the audit files of each node reach. Only a transport inside a node can send the request.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

struct audit_series {
  broker_id node;
  std::optional<std::string> name = {};  // nothing: the node's audit log is disabled
  std::optional<std::int64_t> oldest_ms = {};
  bool has_deleted = false;
  std::int64_t size_bytes = 0;
};

// Of the brokers and the active controller. Requires DESCRIBE on the cluster.
std::vector<audit_series> read_audit_series(net::client& client, omissions& omitted);

}  // namespace jackdaw::admin
