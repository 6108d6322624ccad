// The requests about SCRAM credentials that `jackdaw user` and kafka-configs share. Refusals are thrown.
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

struct credential_change {
  metadata::scram_mechanism mechanism;
  std::optional<std::string> password = {};  // nothing: the credential is deleted
  std::int32_t iterations = metadata::scram_iterations_min;
};

void change_credentials(net::client& client, const std::string& user, const std::vector<credential_change>& changes);

}  // namespace jackdaw::admin
