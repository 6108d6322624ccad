// How the audit log classifies and names requests (docs/security/audit-records.md).
#pragma once

#include <string_view>

#include "jackdaw/audit/record.hpp"
#include "jackdaw/metadata/acl_records.hpp"
#include "jackdaw/protocol/apis.hpp"

namespace jackdaw::broker {

struct audit_class {
  audit::activity action = audit::activity::other;
  bool is_change = false;  // an admin change: each request gets its own record
  // Not recorded if a node sends it. Such an API must not read records or change state, because a client with
  // CLUSTER_ACTION can claim to be a node.
  bool is_routine = false;
};
audit_class audit_class_of(protocol::api_key key) noexcept;

std::string_view audit_type_of(metadata::resource_type type) noexcept;

}  // namespace jackdaw::broker
