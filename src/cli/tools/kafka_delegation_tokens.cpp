// kafka-delegation-tokens. A token's HMAC is printed in the table that is asked for, and never echoed.
#include <fmt/format.h>

#include <boost/algorithm/string/trim.hpp>
#include <ctime>

#include "given_flags.hpp"
#include "jackdaw/admin/token_requests.hpp"
#include "jackdaw/base/base64.hpp"
#include "jackdaw/security/token.hpp"

namespace jackdaw::cli::kafka_delegation_tokens {
namespace {

// The reverse of security::password_of_token, with any amount of padding. Nothing if the text is empty or invalid.
std::optional<std::string> hmac_of_password(std::string_view password) {
  password = password.substr(0, password.find_last_not_of('=') + 1);
  if (password.empty() || password.find_first_of("-_") != std::string_view::npos) return std::nullopt;
  return from_base64url(password);
}

std::vector<token_principal> principals_of(const given_flags& given, std::string_view name) {
  std::vector<token_principal> all;
  for (auto text : given.values(name)) {
    boost::trim(text);
    const auto colon = text.find(':');
    if (colon == std::string::npos)
      throw misuse(fmt::format("{} requires a principal type and name, such as User:{}", name, text));
    all.push_back({text.substr(0, colon), text.substr(colon + 1)});
  }
  return all;
}

template <class Principals>
std::string list_of(const Principals& all) {
  std::vector<std::string> texts;
  for (const auto& p : all) texts.push_back(fmt::format("{}:{}", p.principal_type, p.principal_name));
  return fmt::format("[{}]", fmt::join(texts, ", "));
}

std::string local_minute(std::int64_t ms) {
  const std::time_t seconds = ms / 1000;
  std::tm local{};
  ::localtime_r(&seconds, &local);
  char text[32];
  return {text, std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M", &local)};
}

template <class... Cells>
void print_row(const Cells&... cells) {
  context::print(fmt::format("\n{:<15} {:<30} {:<15} {:<15} {:<25} {:<15} {:<15} {:<15}\n", cells...));
}

void print_titles() {
  print_row("TOKENID", "HMAC", "OWNER", "REQUESTER", "RENEWERS", "ISSUEDATE", "EXPIRYDATE", "MAXDATE");
}

// The answers to creating and to describing name a token's times differently.
template <class Token>
void print_token(const Token& t, const std::string& renewers, std::int64_t issued, std::int64_t expires,
                 std::int64_t ends) {
  print_row(t.token_id, security::password_of_token(as_text(t.hmac)),
            fmt::format("{}:{}", t.principal_type, t.principal_name),
            fmt::format("{}:{}", t.token_requester_principal_type, t.token_requester_principal_name), renewers,
            local_minute(issued), local_minute(expires), local_minute(ends));
}

void create(context& ctx, const given_flags& given) {
  const auto renewers = principals_of(given, "--renewer-principal");
  const auto owners = principals_of(given, "--owner-principal");
  if (owners.size() > 1) throw misuse("--owner-principal can be specified only once");
  const auto lifetime = *given.number("--max-life-time-period");
  context::print(fmt::format("Calling create token operation with renewers :{} , max-life-time-period :{}\n",
                             list_of(renewers), lifetime));
  const auto answered =
      issue_token(ctx.client(), owners.empty() ? std::nullopt : std::optional(owners.front()), renewers, lifetime);
  const auto& t = answered.body;
  context::print(fmt::format("Created delegation token with tokenId : {}\n", t.token_id));
  print_titles();
  print_token(t, list_of(renewers), t.issue_timestamp_ms, t.expiry_timestamp_ms, t.max_timestamp_ms);
}

void describe(context& ctx, const given_flags& given) {
  const auto owners = principals_of(given, "--owner-principal");
  context::print(owners.empty() ? "Calling describe token operation for current user.\n"
                                : fmt::format("Calling describe token operation for owners: {}\n", list_of(owners)));
  const auto answered = fetch_tokens(ctx.client(), owners);
  context::print(fmt::format("Total number of tokens : {}", answered.body.tokens.size()));
  print_titles();
  for (const auto& t : answered.body.tokens)
    print_token(t, list_of(t.renewers), t.issue_timestamp, t.expiry_timestamp, t.max_timestamp);
}

void change(context& ctx, const given_flags& given) {
  const bool renews = given.has("--renew");
  const auto period = *given.number(renews ? "--renew-time-period" : "--expiry-time-period");
  const auto hmac = hmac_of_password(given.value("--hmac"));
  if (!hmac) throw misuse("--hmac must be the base64 value printed by --create");
  context::print(fmt::format("Calling {0} token operation with hmac :[hidden] , {0}-time-period :{1}\n",
                             renews ? "renew" : "expire", period));
  const auto expires = renews ? extend_token(ctx.client(), *hmac, period) : expire_token(ctx.client(), *hmac, period);
  context::print(fmt::format("Completed {} operation. New expiry date : {}\n", renews ? "renew" : "expire",
                             local_minute(expires)));
}

}  // namespace

tool declare() {
  return {.summary = "Manage delegation tokens",
          .flags = {bootstrap_server,
                    command_config,
                    {"--owner-principal", "[User:NAME]", "Token owner (default: the authenticated user)"},
                    {"--renewer-principal", "[User:NAME]", "Additional user who can renew the token (repeatable)"},
                    {"--max-life-time-period", "MS", "Maximum lifetime (-1: the cluster's setting)"},
                    {"--renew-time-period", "MS", "Renewal period from now (-1: the cluster's setting)"},
                    {"--expiry-time-period", "MS", "Time until expiry (-1: immediately)"},
                    {"--hmac", "BASE64", "The token's secret"}},
          .actions = {
              {"--create", "Create a delegation token and print its secret", "token create", create,
               "--bootstrap-server --command-config --max-life-time-period",
               "--hmac --renew-time-period --expiry-time-period"},
              {"--renew", "Renew a delegation token", "token renew", change,
               "--bootstrap-server --command-config --hmac --renew-time-period",
               "--owner-principal --renewer-principal --max-life-time-period --expiry-time-period"},
              {"--expire", "Expire a delegation token", "token remove", change,
               "--bootstrap-server --command-config --hmac --expiry-time-period",
               "--owner-principal --renewer-principal --max-life-time-period --renew-time-period"},
              {"--describe", "List delegation tokens", "token list", describe, "--bootstrap-server --command-config",
               "--renewer-principal --max-life-time-period --hmac --renew-time-period --expiry-time-period"}}};
}

}  // namespace jackdaw::cli::kafka_delegation_tokens
