#include "jackdaw/admin/scram_requests.hpp"

#include <algorithm>
#include <array>
#include <deque>

#include "jackdaw/admin/name_checks.hpp"
#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/protocol/messages/alter_user_scram_credentials.hpp"
#include "jackdaw/protocol/sole_password_tag.hpp"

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

namespace {

void alter_credentials(net::client& client, const std::vector<user_credential_change>& changes,
                       protocol::alter_user_scram_credentials_request request) {
  std::deque<std::string> kept;  // the bytes that the request has views of
  for (const auto& [user, c] : changes) {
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

// A request can change only one credential of a user.
void change_sole_password(net::client& client, const std::string& user, const credential_change& change) {
  change_sole_passwords(client, {{user, change}});
}

std::vector<scram_credential_info> credentials_of_user(net::client& client, const std::string& user) {
  const auto users = list_scram_users(client);
  const auto found = std::ranges::find(users, user, &scram_user::name);
  return found == users.end() ? std::vector<scram_credential_info>() : found->credentials;
}

failure unknown_scram_user(const std::string& user) {
  return {failure_kind::not_found, "user '" + user + "' has no SCRAM credentials"};
}

}  // namespace

void change_credentials(net::client& client, const std::string& user, const std::vector<credential_change>& changes) {
  std::vector<user_credential_change> entries;
  for (const auto& change : changes) entries.push_back({user, change});
  alter_credentials(client, entries, {});
}

void change_sole_passwords(net::client& client, const std::vector<user_credential_change>& changes) {
  protocol::alter_user_scram_credentials_request request;
  request.unknown_tags.add({protocol::sole_password_tag, {}});
  alter_credentials(client, changes, std::move(request));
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
  check_user_name(user);
  if (!credentials_of_user(client, user).empty())
    throw failure(failure_kind::already_exists, "user '" + user + "' already exists");
  change_sole_password(client, user, credential);
}

void replace_scram_password(net::client& client, const std::string& user, const std::string& password) {
  const auto credentials = credentials_of_user(client, user);
  if (credentials.empty()) throw unknown_scram_user(user);
  for (const auto& c : credentials) change_sole_password(client, user, {c.mechanism, password, c.iterations});
}

void set_scram_password(net::client& client, const std::string& user, const credential_change& credential) {
  const auto existing = credentials_of_user(client, user);
  if (existing.empty()) check_user_name(user);
  for (const auto& c : existing) {
    if (c.mechanism != credential.mechanism)
      change_sole_password(client, user, {c.mechanism, credential.password, c.iterations});
  }
  change_sole_password(client, user, credential);
}

void delete_scram_credential(net::client& client, const std::string& user, metadata::scram_mechanism mechanism) {
  change_sole_password(client, user, {mechanism});
}

void remove_scram_user(net::client& client, const std::string& user) {
  // The listing broker may lag, so both mechanisms are tried. A listed one is last, because a user who removes itself
  // can send no further request.
  const auto listed = credentials_of_user(client, user);
  std::array mechanisms{metadata::scram_mechanism::sha_256, metadata::scram_mechanism::sha_512};
  if (!listed.empty() && listed.front().mechanism == mechanisms.front()) std::ranges::reverse(mechanisms);
  bool existed = false;
  for (const auto mechanism : mechanisms) {
    const auto deleted = attempt([&] { delete_scram_credential(client, user, mechanism); });
    if (!deleted && deleted.error().code != error_code::resource_not_found) throw deleted.error();
    existed = existed || deleted.has_value();
  }
  if (!existed) throw unknown_scram_user(user);
}

}  // namespace jackdaw::admin
