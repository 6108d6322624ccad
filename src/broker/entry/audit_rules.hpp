// How the audit log classifies and names requests (docs/security/audit-records.md).
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "jackdaw/audit/record.hpp"
#include "jackdaw/metadata/acl_records.hpp"
#include "jackdaw/protocol/apis.hpp"
#include "jackdaw/protocol/error_codes.hpp"

namespace jackdaw::broker {

struct audit_class {
  audit::activity action = audit::activity::other;
  bool is_change = false;  // an admin change: each request gets its own record
  // Not recorded if a node sends it. Such an API must not read records or change state, because a client with
  // CLUSTER_ACTION can claim to be a node.
  bool is_routine = false;
};
audit_class audit_class_of(protocol::api_key key) noexcept;

audit::outcome audit_outcome_of(protocol::error_code error) noexcept;
std::string_view audit_type_of(metadata::resource_type type) noexcept;
std::string_view audit_type_of_config(std::int8_t config_resource_type) noexcept;

struct registry_route {
  std::string operation;  // "GET /subjects/*/versions/*": names are replaced, so that there are few operations
  std::string_view resource_type = {};
  std::string_view resource_name = {};  // a view of a segment
};
registry_route registry_route_of(std::string_view method, std::span<const std::string> segments);

}  // namespace jackdaw::broker
