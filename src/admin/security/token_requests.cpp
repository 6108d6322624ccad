#include "jackdaw/admin/token_requests.hpp"

#include "common/jackdaw_only.hpp"
#include "jackdaw/protocol/messages/expire_delegation_token.hpp"
#include "jackdaw/protocol/messages/renew_delegation_token.hpp"
#include "jackdaw/protocol/messages/revoke_delegation_tokens.hpp"

namespace jackdaw::admin {

using protocol::error_code;

namespace {

failure refused_token(error_code code) {
  if (code == error_code::delegation_token_request_not_allowed)
    return {failure_kind::failed,
            "token requests require authentication with credentials other than a token; see --config"};
  if (code == error_code::delegation_token_auth_disabled)
    return {failure_kind::failed, "delegation tokens are disabled; set delegation.token.secret.key on all nodes"};
  return refused("token request failed", code);
}

template <class Request>
net::answer<typename Request::response> call_about_tokens(net::client& client, const Request& request) {
  auto answered = need(client.call<typename Request::response>(request));
  if (answered.body.error_code != error_code::none) throw refused_token(answered.body.error_code);
  return answered;
}

}  // namespace

net::answer<protocol::create_delegation_token_response> issue_token(net::client& client,
                                                                    const std::optional<token_principal>& owner,
                                                                    const std::vector<token_principal>& renewers,
                                                                    std::int64_t lifetime_ms) {
  protocol::create_delegation_token_request request;
  request.max_lifetime_ms = lifetime_ms;
  request.owner_principal_name.reset();
  request.owner_principal_type.reset();
  if (owner) {
    request.owner_principal_type = owner->principal_type;
    request.owner_principal_name = owner->principal_name;
  }
  for (const auto& p : renewers) request.renewers.push_back({p.principal_type, p.principal_name, {}});
  return call_about_tokens(client, request);
}

net::answer<protocol::describe_delegation_token_response> fetch_tokens(net::client& client,
                                                                       const std::vector<token_principal>& owners) {
  protocol::describe_delegation_token_request request;
  for (const auto& p : owners) request.owners->push_back({p.principal_type, p.principal_name, {}});
  if (owners.empty()) request.owners.reset();
  return call_about_tokens(client, request);
}

std::int64_t extend_token(net::client& client, std::string_view hmac, std::int64_t period_ms) {
  protocol::renew_delegation_token_request request;
  request.hmac = as_bytes(hmac);
  request.renew_period_ms = period_ms;
  return call_about_tokens(client, request).body.expiry_timestamp_ms;
}

std::int64_t expire_token(net::client& client, std::string_view hmac, std::int64_t period_ms) {
  protocol::expire_delegation_token_request request;
  request.hmac = as_bytes(hmac);
  request.expiry_time_period_ms = period_ms;
  return call_about_tokens(client, request).body.expiry_timestamp_ms;
}

std::int32_t revoke_tokens(net::client& client, const std::string& user, bool validate_only) {
  const auto principal = "User:" + user;
  protocol::revoke_delegation_tokens_request request;
  request.principal = principal;
  request.validate_only = validate_only;
  const auto answered = need_jackdaw("revoking a user's delegation tokens",
                                     client.call<protocol::revoke_delegation_tokens_response>(request));
  if (answered.body.error_code != error_code::none)
    throw refused("failed to revoke delegation tokens", answered.body.error_code, answered.body.error_message);
  return answered.body.token_count;
}

}  // namespace jackdaw::admin
