// jackdaw token create|list|renew|remove|revoke: delegation tokens (KIP-48).
#include <algorithm>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/token_requests.hpp"
#include "jackdaw/security/sasl.hpp"
#include "jackdaw/security/token.hpp"
#include "kit/verbs.hpp"
#include "login_place.hpp"

namespace jackdaw::cli {

namespace {

constexpr std::int64_t by_the_servers_settings = -1;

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
    throw usage("'" + o.client + "' does not support delegation tokens; use java or go");
  const auto lifetime = period_of(o.lifetime, by_the_servers_settings);
  auto& client = ctx.client();
  std::optional<token_principal> owner;
  if (!o.owner.empty()) owner = {"User", o.owner};
  std::vector<token_principal> renewers;
  for (const auto& name : o.renewers) renewers.push_back({"User", name});
  const auto answered = issue_token(client, owner, renewers, lifetime);
  const auto& made = answered.body;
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

struct list_tokens_options {};

void list_tokens(context& ctx, const list_tokens_options&) {
  const auto all = fetch_tokens(ctx.client(), {});
  table rows({{"id"}, {"owner"}, {"renewers"}, {"expires"}, {"ends"}});
  for (const auto& t : all.body.tokens) {
    std::string renewers;
    for (const auto& r : t.renewers) renewers += (renewers.empty() ? "" : ", ") + std::string(r.principal_name);
    rows.add({std::string(t.token_id), std::string(t.principal_name), renewers, format_time(t.expiry_timestamp),
              format_time(t.max_timestamp)});
  }
  if (rows.empty()) ctx.note("no tokens that you are authorized to see; see: jackdaw token create --help");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

// ---- renew, remove

struct token_options {
  std::string id;
  std::string period;
};

// Servers know a token by its secret, people by its id.
std::string hmac_of_token(context& ctx, const std::string& id) {
  const auto all = fetch_tokens(ctx.client(), {});
  const auto& tokens = all.body.tokens;
  const auto found = std::find_if(tokens.begin(), tokens.end(), [&id](const auto& t) { return t.token_id == id; });
  if (found == tokens.end()) throw failure(exit_status::not_found, "unknown token " + id + "; see: jackdaw token list");
  return std::string(as_text(found->hmac));
}

void renew_token(context& ctx, const token_options& o) {
  const auto period = period_of(o.period, by_the_servers_settings);
  const auto expires = extend_token(ctx.client(), hmac_of_token(ctx, o.id), period);
  ctx.note("token " + o.id + " is valid until " + format_time(expires));
}

void remove_token(context& ctx, const token_options& o) {
  constexpr std::int64_t at_once = -1;
  expire_token(ctx.client(), hmac_of_token(ctx, o.id), at_once);
  ctx.note("token " + o.id + " expired");
}

// ---- revoke

struct revoke_tokens_options {
  std::string owner;
};

void revoke_owner_tokens(context& ctx, const revoke_tokens_options& o) {
  const auto count = revoke_tokens(ctx.client(), o.owner);
  ctx.note("delegation tokens of user '" + o.owner + "' revoked: " + std::to_string(count));
}

}  // namespace

void add_token(command app, context& ctx) {
  const command noun = add_noun(app, "token", "Manage delegation tokens");
  add_verb<new_token_options>(
      noun, ctx, "create", "Create a delegation token and print its secret",
      [](command verb, new_token_options& o) {
        verb.add_option("--owner", o.owner, "Token owner (default: the authenticated user)");
        verb.add_option("--renewer", o.renewers, "Additional user who can renew the token (repeatable)").repeatable();
        verb.add_option("--lifetime", o.lifetime,
                        "Maximum lifetime, including renewals: 7d (default: the cluster's setting)");
        verb.add_option("--print-client", o.client, "Print client configuration: java, go");
        verb.add_option("--ca", o.authority, "CA certificate file for --print-client (default: from --config)");
      },
      create_token);
  add_verb<list_tokens_options>(
      noun, ctx, "list", "List delegation tokens", [](command, list_tokens_options&) {}, list_tokens);
  add_verb<token_options>(
      noun, ctx, "renew", "Renew a delegation token",
      [](command verb, token_options& o) {
        verb.add_option("id", o.id, "Token ID").required();
        verb.add_option("--for", o.period, "Renewal period from now: 1d (default: the cluster's setting)");
      },
      renew_token);
  add_verb<token_options>(
      noun, ctx, "remove", "Expire a delegation token immediately",
      [](command verb, token_options& o) { verb.add_option("id", o.id, "Token ID").required(); }, remove_token);
  add_verb<revoke_tokens_options>(
      noun, ctx, "revoke", "Expire all delegation tokens that a user owns or requested",
      [](command verb, revoke_tokens_options& o) { verb.add_option("--owner", o.owner, "User name").required(); },
      revoke_owner_tokens);
}

}  // namespace jackdaw::cli
