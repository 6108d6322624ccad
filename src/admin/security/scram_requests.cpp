#include "jackdaw/admin/scram_requests.hpp"

#include <deque>

#include <algorithm>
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

std::vector<scram_user> list_scram_users(net::client& client) {
  const auto response = describe_credentials(client);
  std::vector<scram_user> users;
  for (const auto& entry : response.body.results) {
    users.push_back({std::string(entry.user)});
    for (const auto& c : entry.credential_infos)
      users.back().credentials.push_back({static_cast<metadata::scram_mechanism>(c.mechanism), c.iterations});
  }
  return users;
}

void create_scram_user(net::client& client, const std::string& user, const credential_change& credential) {
  if (std::ranges::count(list_scram_users(client), user, &scram_user::name) != 0)
    throw failure(failure_kind::already_exists, "user '" + user + "' already exists");
  change_credentials(client, user, {credential});
}

void replace_scram_password(net::client& client, const std::string& user, const std::optional<std::string>& password) {
  const auto users = list_scram_users(client);
  const auto found = std::ranges::find(users, user, &scram_user::name);
  if (found == users.end()) throw failure(failure_kind::not_found, "user '" + user + "' has no SCRAM credentials");
  // A request can change only one credential of a user.
  for (const auto& c : found->credentials) change_credentials(client, user, {{c.mechanism, password, c.iterations}});
}

}  // namespace jackdaw::admin
