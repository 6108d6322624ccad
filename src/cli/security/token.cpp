// jackdaw token create|list|renew|remove: delegation tokens (KIP-48), with which workers log in as who made them.
#include <algorithm>

#include "jackdaw/cli/arguments.hpp"
#include "jackdaw/protocol/messages/create_delegation_token.hpp"
#include "jackdaw/protocol/messages/describe_delegation_token.hpp"
#include "jackdaw/protocol/messages/expire_delegation_token.hpp"
#include "jackdaw/protocol/messages/renew_delegation_token.hpp"
#include "jackdaw/security/sasl.hpp"
#include "jackdaw/security/token.hpp"
#include "kit/verbs.hpp"
#include "login_place.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

constexpr std::int64_t by_the_servers_settings = -1;

failure refused_token(error_code code) {
  if (code == error_code::delegation_token_request_not_allowed)
    return {exit_status::failed, "only who has logged in gets tokens, and not by a token: see --config"};
  if (code == error_code::delegation_token_auth_disabled)
    return {exit_status::failed, "there are no tokens until delegation.token.secret.key is set on all nodes"};
  return refused("the token", code);
}

// As options have it; nothing given: `otherwise`.
std::int64_t period_of(const std::string& text, std::int64_t otherwise) {
  if (text.empty()) return otherwise;
  return need(parse_duration_ms(text));
}

// ---- create

struct new_token_options {
  std::string owner;
  std::vector<std::string> renewers;
  std::string lifetime;
  std::string client;
  std::string authority;
};

void create_token(context& ctx, const new_token_options& o) {
  client_login login;
  login.has_token = true;
  if (!o.client.empty() && !snippet_for(o.client, login))
    throw usage("'" + o.client + "' can't log in by a token: java and go can");
  const auto lifetime = period_of(o.lifetime, by_the_servers_settings);
  auto& client = ctx.client();
  protocol::create_delegation_token_request request;
  request.max_lifetime_ms = lifetime;
  request.owner_principal_name.reset();
  request.owner_principal_type.reset();
  if (!o.owner.empty()) {
    request.owner_principal_type = "User";
    request.owner_principal_name = o.owner;
  }
  for (const auto& name : o.renewers) request.renewers.push_back({"User", name, {}});
  auto answered = need(client.call<protocol::create_delegation_token_response>(request));
  const auto& made = answered.body;
  if (made.error_code != error_code::none) throw refused_token(made.error_code);
  const auto secret = security::password_of_token(as_text(made.hmac));
  if (o.client.empty()) {
    table rows({{"id"}, {"secret"}, {"owner"}, {"expires"}, {"ends"}});
    rows.add({std::string(made.token_id), secret, std::string(made.principal_name),
              format_time(made.expiry_timestamp_ms), format_time(made.max_timestamp_ms)});
    ctx.print(rows);
    return;
  }
  // Where its owner is let in, the token is, too.
  const auto& own = client.options().security;
  login.bootstrap = servers_for_clients(ctx, client);
  login.has_tls = own.tls != nullptr;
  login.authority = authority_for_clients(ctx, o.authority);
  login.mechanism = security::scram_mechanism_named(own.mechanism) ? own.mechanism : "SCRAM-SHA-512";
  login.user = made.token_id;
  login.password = secret;
  ctx.print(*snippet_for(o.client, login));
}

// ---- list

net::answer<protocol::describe_delegation_token_response> fetch_tokens(context& ctx) {
  auto& client = ctx.client();
  protocol::describe_delegation_token_request all;
  all.owners.reset();
  auto answered = need(client.call<protocol::describe_delegation_token_response>(all));
  if (answered.body.error_code != error_code::none) throw refused_token(answered.body.error_code);
  return answered;
}

struct list_tokens_options {};

void list_tokens(context& ctx, const list_tokens_options&) {
  const auto all = fetch_tokens(ctx);
  table rows({{"id"}, {"owner"}, {"renewers"}, {"expires"}, {"ends"}});
  for (const auto& t : all.body.tokens) {
    std::string renewers;
    for (const auto& r : t.renewers) renewers += (renewers.empty() ? "" : ", ") + std::string(r.principal_name);
    rows.add({std::string(t.token_id), std::string(t.principal_name), renewers, format_time(t.expiry_timestamp),
              format_time(t.max_timestamp)});
  }
  if (rows.empty()) ctx.note("there are no tokens that you may see; see: jackdaw token create --help");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

// ---- renew, remove

struct token_options {
  std::string id;
  std::string period;
};

// Servers know a token by its secret, people by its id.
template <class Response, class Request>
std::int64_t change_token(context& ctx, const std::string& id, Request request) {
  const auto all = fetch_tokens(ctx);
  const auto& tokens = all.body.tokens;
  const auto found = std::find_if(tokens.begin(), tokens.end(), [&id](const auto& t) { return t.token_id == id; });
  if (found == tokens.end())
    throw failure(exit_status::not_found, "there is no token " + id + "; see: jackdaw token list");
  request.hmac = found->hmac;
  const auto answered = need(ctx.client().call<Response>(request));
  if (answered.body.error_code != error_code::none) throw refused_token(answered.body.error_code);
  return answered.body.expiry_timestamp_ms;
}

void renew_token(context& ctx, const token_options& o) {
  const auto period = period_of(o.period, by_the_servers_settings);
  protocol::renew_delegation_token_request request;
  request.renew_period_ms = period;
  const auto expires = change_token<protocol::renew_delegation_token_response>(ctx, o.id, request);
  ctx.note("token " + o.id + " is good until " + format_time(expires));
}

void remove_token(context& ctx, const token_options& o) {
  constexpr std::int64_t at_once = -1;
  protocol::expire_delegation_token_request request;
  request.expiry_time_period_ms = at_once;
  change_token<protocol::expire_delegation_token_response>(ctx, o.id, request);
  ctx.note("token " + o.id + " no longer logs in");
}

}  // namespace

void add_token(command app, context& ctx) {
  const command noun = add_noun(app, "token", "Tokens with which others log in as you, for a while");
  add_verb<new_token_options>(
      noun, ctx, "create", "Makes a token, and tells its secret",
      [](command verb, new_token_options& o) {
        verb.add_option("--owner", o.owner, "Whom it stands for; else you");
        verb.add_option("--renewer", o.renewers, "Who may renew it, too").repeatable();
        verb.add_option("--lifetime", o.lifetime,
                        "Until when it can be renewed at most: 7d; else as the cluster has it");
        verb.add_option("--print-client", o.client, "How a client logs in with it: java, go");
        verb.add_option("--ca", o.authority,
                        "The file of certificates that this client is to trust; else that of --config");
      },
      create_token);
  add_verb<list_tokens_options>(
      noun, ctx, "list", "Shows the tokens that you may see", [](command, list_tokens_options&) {}, list_tokens);
  add_verb<token_options>(
      noun, ctx, "renew", "Lets a token last longer",
      [](command verb, token_options& o) {
        verb.add_option("id", o.id, "Which").required();
        verb.add_option("--for", o.period, "From now on: 1d; else as the cluster has it");
      },
      renew_token);
  add_verb<token_options>(
      noun, ctx, "remove", "Ends a token at once",
      [](command verb, token_options& o) { verb.add_option("id", o.id, "Which").required(); }, remove_token);
}

}  // namespace jackdaw::cli
