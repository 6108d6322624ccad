// Changing the SCRAM credentials of users (KIP-554).
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/protocol/messages/alter_user_scram_credentials.hpp"

namespace jackdaw::controller {

struct altered_user {
  std::string user;
  verdict outcome;
};

// Makes the credential that is stored for a salted password.
using derive_credential = std::function<metadata::scram_credential(
    metadata::scram_mechanism, const protocol::alter_user_scram_credentials_request::scram_credential_upsertion&)>;

// A node adds these keys to its settings at startup, because a JAAS file is not part of them. A broker registers them,
// so that the controller knows the users of every broker's configuration.
std::string plain_user_key(std::string_view user);            // a listener accepts the user with PLAIN
std::string node_user_key(const metadata::scram_user& user);  // the node authenticates to other nodes as the user
// The entries of `settings` with those keys.
config_map configured_users_in(const config_map& settings);

// One row for each user, in the order of names; one credential of a user changes at a time, as in Kafka. Deleting a
// user's last credential also removes the delegation tokens that the user owns or requested. `own_settings` are those
// of the active controller.
decision<std::vector<altered_user>> alter_scram_credentials(
    const metadata::image& image, const config_map& own_settings,
    const protocol::alter_user_scram_credentials_request& request, const derive_credential& derive);

}  // namespace jackdaw::controller
