// Rejects names that brokers accept but that match nothing, such as "User:alice" for a quota, or "orders " in an ACL.
// Call these only to create or set something, so that an existing entry with such a name can still be removed.
// They are pure, and throw a usage failure that has the corrected name.
#pragma once

#include <string_view>

namespace jackdaw::admin {

// Rejects leading and trailing whitespace. `kind` appears in the message, for example "subject".
void check_name_whitespace(std::string_view kind, std::string_view name);
// The name of a SCRAM user or in a quota, which has no principal type.
void check_user_name(std::string_view name);
// An empty name is absent.
void check_quota_names(std::string_view user, std::string_view client_id);
// `principal` has the form TYPE:NAME.
void check_acl_names(std::string_view principal, std::string_view resource_name);

}  // namespace jackdaw::admin
