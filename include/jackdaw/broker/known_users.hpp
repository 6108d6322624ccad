// What a shard knows of users, for parts of this process that let them in by another way than Kafka's protocol. All on
// that shard's thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/broker/shard.hpp"
#include "jackdaw/metadata/acl_records.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/security/scram.hpp"

namespace jackdaw::broker {

// The SCRAM credentials of a user: none, or one for each mechanism.
security::stored_passwords passwords_of(broker::shard& shard, const std::string& user);

// The user in whose name a delegation token speaks (KIP-48), by the id and the password that clients log in with.
// Nothing: there is no such token, or it has ended.
std::optional<outside_caller> holder_of_token(broker::shard& shard, const std::string& id, std::string_view password);
// The same for a token whose password was verified earlier.
std::optional<outside_caller> owner_of_token(broker::shard& shard, const std::string& id);

// The cluster's key for console sessions. Until a controller has written one, a key of this process.
std::string session_key_of(broker::shard& shard);

// The shard's current metadata.
metadata::image_ptr metadata_image_of(broker::shard& shard);

struct refused_login {
  std::string_view listener;
  std::string_view mechanism;
  std::string_view peer;    // "127.0.0.1:4711"
  std::string_view whom;    // "alice"; empty: the client didn't get so far
  std::string_view reason;  // without secrets
};
// Why all requests of this authenticated caller are rejected. Empty if they are not.
std::string rejection_of(broker::shard& shard, const outside_caller& requester);
// Logs a refused login once, then only how often it came again.
void tell_refused_login(broker::shard& shard, const refused_login& login);

// Whether the ACLs allow it; a refusal is told in the log.
bool may(broker::shard& shard, const outside_caller& requester, metadata::acl_operation what,
         metadata::resource_type type, std::string_view name);

}  // namespace jackdaw::broker
