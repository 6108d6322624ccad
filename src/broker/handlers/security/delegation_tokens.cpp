// CreateDelegationToken, RenewDelegationToken, ExpireDelegationToken, DescribeDelegationToken.
#include "delegation_tokens.hpp"

#include <algorithm>
#include <set>

#include "clients/revoked_access.hpp"
#include "context/waits.hpp"
#include "entry/rights.hpp"
#include "handlers/decisions.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/controller/tokens.hpp"
#include "jackdaw/protocol/messages/create_delegation_token.hpp"
#include "jackdaw/protocol/messages/describe_delegation_token.hpp"
#include "jackdaw/protocol/messages/expire_delegation_token.hpp"
#include "jackdaw/protocol/messages/renew_delegation_token.hpp"
#include "jackdaw/security/token.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {
namespace {

using controller::token_times;
using metadata::delegation_token;
using protocol::error_code;
using token_creation = change<protocol::create_delegation_token_request, controller::made_token>;
using token_renewal = change<protocol::renew_delegation_token_request, controller::changed_token>;
using token_expiry = change<protocol::expire_delegation_token_request, controller::changed_token>;

token_times times_of(const broker_config& config) {
  return {setting<std::int64_t>(config, "delegation.token.max.lifetime.ms"),
          setting<std::int64_t>(config, "delegation.token.expiry.time.ms")};
}

std::string hmac_of_token(const shard_state& shard, std::string_view id) {
  return security::token_hmac(*shard.image, token_secret_of(shard), id);
}

// Clients name a token by its secret. Empty: no token of this cluster has such a secret.
task<std::string> id_of_token(shard_state& shard, std::string hmac) {
  const auto image = shard.image;
  const std::string secret(token_secret_of(shard));
  const auto find = [&] { return security::token_of_hmac(*image, secret, hmac).value_or(std::string()); };
  if (!image->is_imported()) co_return find();
  co_return co_await on_worker(shard, work_class::logins, find);
}

// Why this client can't use tokens; `none` if it can.
error_code why_no_tokens(const request& r) {
  if (may_not_use_tokens(r)) return error_code::delegation_token_request_not_allowed;
  return token_secret_of(r.home()).empty() ? error_code::delegation_token_auth_disabled : error_code::none;
}

std::pair<std::string_view, std::string_view> parts_of_principal(std::string_view principal) {
  const auto colon = principal.find(':');
  return {principal.substr(0, colon), principal.substr(colon + 1)};
}

void answer_new_token(token_creation& c) {
  protocol::create_delegation_token_response message;
  const auto& made = c.reply;
  message.error_code = made.outcome.code;
  if (made.outcome.ok()) {
    std::tie(message.principal_type, message.principal_name) = parts_of_principal(made.token.owner);
    std::tie(message.token_requester_principal_type, message.token_requester_principal_name) =
        parts_of_principal(made.token.requester);
    message.issue_timestamp_ms = made.token.issued.value;
    message.expiry_timestamp_ms = made.token.expires.value;
    message.max_timestamp_ms = made.token.ends.value;
    message.token_id = made.id;
    message.hmac = as_bytes(c.r->keep(hmac_of_token(c.r->home(), made.id)));
  }
  c.r->respond(message);
}

template <class Response, class Change>
void answer_changed_token(Change& c) {
  Response message;
  message.error_code = c.reply.outcome.code;
  message.expiry_timestamp_ms = c.reply.expires.value;
  c.r->respond(message);
}

template <class Response>
void refuse_token(request& r, error_code why) {
  Response message;
  message.error_code = why;
  r.respond(message);
}

}  // namespace

bool may_not_use_tokens(const request& r) {
  // A forwarded request was checked by the broker that its client is connected to.
  if (!r.came_directly()) return false;
  const auto& from = r.from();
  // A token that a group's ACL gave access to would outlive the membership.
  const bool has_groups = !from.groups.empty() && !asker_of(from).has_unknown_groups();
  return from.proof.empty() || from.proof == token_proof || (has_groups && !from.may_do_everything);
}

void handle_create_delegation_token(request_ptr r) {
  auto c = decode_change<token_creation>(std::move(r));
  if (!c) return;
  using response = protocol::create_delegation_token_response;
  if (const auto why = why_no_tokens(*c->r); why != error_code::none) return refuse_token<response>(*c->r, why);
  const auto& requester = c->r->from().name;
  delegation_token wish{requester, requester, {}, {}, {}, {}};
  const auto& asked = c->asked;
  if (!asked.owner_principal_name.value_or("").empty()) {
    // A token logs in as a user, never as a node of the cluster.
    if (asked.owner_principal_type.value_or("User") != "User")
      return refuse_token<response>(*c->r, error_code::invalid_principal_type);
    wish.owner = "User:" + std::string(*asked.owner_principal_name);
    if (wish.owner != requester && !authorize(*c->r, acl_operation::create_tokens, resource_type::user, wish.owner))
      return refuse_token<response>(*c->r, error_code::delegation_token_authorization_failed);
  }
  for (const auto& renewer : asked.renewers) {
    if (renewer.principal_type != "User") return refuse_token<response>(*c->r, error_code::invalid_principal_type);
    wish.renewers.push_back("User:" + std::string(renewer.principal_name));
  }
  run_change(
      std::move(c),
      [wish](token_creation& it, const metadata::image& image, random_source& random) {
        // The user's broker may not have seen the removal yet.
        if (!revocation_reason(image, it.r->from()).empty()) {
          controller::decision<controller::made_token> rejected;
          rejected.reply.outcome.code = error_code::delegation_token_request_not_allowed;
          return rejected;
        }
        return controller::create_token(image, wish, it.asked.max_lifetime_ms, times_of(it.config()),
                                        it.r->home().now.wall, random);
      },
      answer_new_token);
}

task<> handle_renew_delegation_token(request_ptr r) {
  auto c = decode_change<token_renewal>(std::move(r));
  if (!c) co_return;
  using response = protocol::renew_delegation_token_response;
  if (const auto why = why_no_tokens(*c->r); why != error_code::none) co_return refuse_token<response>(*c->r, why);
  const std::string hmac(as_text(c->asked.hmac));
  auto id = co_await id_of_token(c->r->home(), hmac);
  run_change(
      std::move(c),
      [id = std::move(id)](token_renewal& it, const metadata::image& image, random_source&) {
        return controller::renew_token(image, id, it.r->from().name, it.asked.renew_period_ms, times_of(it.config()),
                                       it.r->home().now.wall);
      },
      answer_changed_token<response, token_renewal>);
}

task<> handle_expire_delegation_token(request_ptr r) {
  auto c = decode_change<token_expiry>(std::move(r));
  if (!c) co_return;
  using response = protocol::expire_delegation_token_response;
  if (const auto why = why_no_tokens(*c->r); why != error_code::none) co_return refuse_token<response>(*c->r, why);
  const std::string hmac(as_text(c->asked.hmac));
  auto id = co_await id_of_token(c->r->home(), hmac);
  run_change(
      std::move(c),
      [id = std::move(id)](token_expiry& it, const metadata::image& image, random_source&) {
        return controller::expire_token(image, id, it.r->from().name, it.asked.expiry_time_period_ms,
                                        it.r->home().now.wall);
      },
      answer_changed_token<response, token_expiry>);
}

void handle_describe_delegation_token(request_ptr r) {
  protocol::describe_delegation_token_request asked;
  if (!r->decode(asked)) return;
  protocol::describe_delegation_token_response message;
  message.error_code = why_no_tokens(*r);
  if (message.error_code != error_code::none) return r->respond(message);
  const auto& shard = r->home();
  const auto image = shard.image;
  const auto& requester = r->from().name;
  // Kafka's tool names its own user as owner, and is told the tokens that this user may renew, too.
  std::set<std::string> named;
  if (asked.owners) {
    for (const auto& o : *asked.owners)
      named.insert(std::string(o.principal_type) + ':' + std::string(o.principal_name));
  }
  const auto is_asked_for = [&](const delegation_token& t) {
    return !asked.owners || named.contains(t.owner) || named.contains(t.requester) ||
           std::any_of(t.renewers.begin(), t.renewers.end(), [&named](const auto& one) { return named.contains(one); });
  };
  for (const auto& [id, token] : image->tokens()) {
    const bool may_see = controller::is_renewer(*token, requester) ||
                         is_allowed(*r, acl_operation::describe, resource_type::delegation_token, id) ||
                         is_allowed(*r, acl_operation::describe_tokens, resource_type::user, token->owner);
    if (!is_asked_for(*token) || !may_see) continue;
    auto& row = message.tokens.emplace_back();
    std::tie(row.principal_type, row.principal_name) = parts_of_principal(token->owner);
    std::tie(row.token_requester_principal_type, row.token_requester_principal_name) =
        parts_of_principal(token->requester);
    row.issue_timestamp = token->issued.value;
    row.expiry_timestamp = token->expires.value;
    row.max_timestamp = token->ends.value;
    row.token_id = id;
    row.hmac = as_bytes(r->keep(hmac_of_token(shard, id)));
    for (const auto& renewer : token->renewers) {
      const auto [type, name] = parts_of_principal(renewer);
      row.renewers.push_back({type, name, {}});
    }
  }
  r->respond(message);
}

void remove_expired_tokens(shard_state& control_shard) {
  if (!control_shard.controller.is_here || control_shard.image->tokens().empty() ||
      !control_shard.metadata->clock().may_expire(control_shard.now))
    return;
  submit_metadata(
      control_shard,
      [now = control_shard.metadata->clock().read(control_shard.now).wall](
          const metadata::image& image, random_source&) { return controller::records_of_expired_tokens(image, now); },
      [](const result<void>&) {});  // the next round removes the tokens that this one couldn't
}

}  // namespace jackdaw::broker
