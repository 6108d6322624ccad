#include "jackdaw/admin/scram_requests.hpp"

#include <deque>

#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/protocol/messages/alter_user_scram_credentials.hpp"

namespace jackdaw::admin {

using protocol::error_code;

net::answer<protocol::describe_user_scram_credentials_response> describe_credentials(net::client& client) {
  protocol::describe_user_scram_credentials_request all;
  all.users.reset();
  auto answered = need(client.call<protocol::describe_user_scram_credentials_response>(all));
  if (answered.body.error_code != error_code::none)
    throw refused("cannot describe users", answered.body.error_code, answered.body.error_message);
  return answered;
}

void change_credentials(net::client& client, const std::string& user, const std::vector<credential_change>& changes) {
  std::deque<std::string> kept;  // the bytes that the request has views of
  protocol::alter_user_scram_credentials_request request;
  for (const auto& c : changes) {
    const auto mechanism = static_cast<std::int8_t>(c.mechanism);
    if (!c.password) {
      request.deletions.push_back({user, mechanism, {}});
      continue;
    }
    const auto& salt = kept.emplace_back(new_password());
    const auto& salted = kept.emplace_back(security::salted_password_of(c.mechanism, *c.password, salt, c.iterations));
    request.upsertions.push_back({user, mechanism, c.iterations, as_bytes(salt), as_bytes(salted), {}});
  }
  auto answered = need(client.call<protocol::alter_user_scram_credentials_response>(request));
  for (const auto& r : answered.body.results) {
    if (r.error_code != error_code::none)
      throw refused("user '" + std::string(r.user) + "'", r.error_code, r.error_message);
  }
}

}  // namespace jackdaw::admin
