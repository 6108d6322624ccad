// The requests about SCRAM credentials that all front ends share. Refusals are thrown.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/messages/describe_user_scram_credentials.hpp"
#include "jackdaw/security/scram.hpp"

namespace jackdaw::admin {

// Of all users.
net::answer<protocol::describe_user_scram_credentials_response> describe_credentials(net::client& client);

struct scram_credential_info {
  metadata::scram_mechanism mechanism = metadata::scram_mechanism::sha_512;
  std::int32_t iterations = 0;
};
struct scram_user {
  std::string name;
  std::vector<scram_credential_info> credentials = {};
};
std::vector<scram_user> list_scram_users(net::client& client);

struct credential_change {
  metadata::scram_mechanism mechanism;
  std::optional<std::string> password = {};  // nothing: the credential is deleted
  std::int32_t iterations = metadata::scram_iterations_min;
};

// As Kafka's tools do, this changes only the specified credentials.
void change_credentials(net::client& client, const std::string& user, const std::vector<credential_change>& changes);

// The following operations fail for a user whose password is in a node's configuration, where it would remain valid.

struct user_credential_change {
  std::string user;
  credential_change change;
};
// In one request, in which each user can appear only once.
void change_sole_passwords(net::client& client, const std::vector<user_credential_change>& changes);
// Fails if the user exists, instead of replacing a password that is in use.
void create_scram_user(net::client& client, const std::string& user, const credential_change& credential);
// Applies to all mechanisms of an existing user, so that the old password stops working.
void replace_scram_password(net::client& client, const std::string& user, const std::string& password);
// Creates or replaces `credential`, and gives its password to the user's other mechanism too.
void set_scram_password(net::client& client, const std::string& user, const credential_change& credential);
void delete_scram_credential(net::client& client, const std::string& user, metadata::scram_mechanism mechanism);
// Deletes all credentials. With the last one, the cluster revokes the user's delegation tokens and connections.
void remove_scram_user(net::client& client, const std::string& user);

}  // namespace jackdaw::admin
