// jackdaw user list|add|remove: who logs in by SCRAM.
#include "jackdaw/admin/scram_requests.hpp"
#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/admin/token_requests.hpp"
#include "jackdaw/security/sasl.hpp"
#include "kit/text_input.hpp"
#include "kit/verbs.hpp"
#include "login_place.hpp"

namespace jackdaw::cli {

namespace {

constexpr const char* mechanisms_known = "expected SCRAM-SHA-256 or SCRAM-SHA-512";

// ---- list

struct list_users_options {};

void list_users(context& ctx, const list_users_options&) {
  table rows({{"user"}, {"mechanism"}, {"iterations"}});
  for (const auto& user : list_scram_users(ctx.client())) {
    for (const auto& c : user.credentials) {
      rows.add({user.name, std::string(security::name_of(c.mechanism)), std::int64_t{c.iterations}});
    }
  }
  if (rows.empty()) ctx.note("no SCRAM users found; see: jackdaw user add --help");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

// ---- add, remove

struct user_options {
  std::string name;
  std::string password;
  std::string password_file;
  std::string mechanism = "SCRAM-SHA-512";
  std::string client;
  std::string authority;
  bool revokes_tokens = false;
};

// Empty if neither option is set.
std::string specified_password(const user_options& o) {
  if (o.password_file.empty()) return o.password;
  if (!o.password.empty()) throw usage("--password and --password-file cannot be combined");
  auto password = read_text(o.password_file);
  password.erase(password.find_last_not_of("\r\n") + 1);
  if (password.empty() || password.find_first_of("\r\n") != std::string::npos)
    throw usage("invalid password file " + o.password_file + ": expected the password on a single line");
  return password;
}

void add_user(context& ctx, const user_options& o) {
  const auto mechanism = security::scram_mechanism_named(o.mechanism);
  if (!mechanism) throw usage("'" + o.mechanism + "' is not a supported mechanism: " + mechanisms_known);
  if (!o.client.empty() && !snippet_for(o.client, {}))
    throw usage("unknown client '" + o.client + "': expected java, librdkafka, python, kafkajs or go");
  const auto specified = specified_password(o);
  const auto password = specified.empty() ? new_password() : specified;
  change_credentials(ctx.client(), o.name, {{*mechanism, password}});
  ctx.note("user '" + o.name + "' can authenticate with " + o.mechanism);
  if (specified.empty() && o.client.empty()) ctx.print("password: " + password + '\n');
  if (o.client.empty()) return;
  auto login = find_login(ctx, o.authority);
  login.mechanism = o.mechanism;
  login.user = o.name;
  login.password = password;
  ctx.print(*snippet_for(o.client, login));
}

void remove_user(context& ctx, const user_options& o) {
  const auto mechanism = security::scram_mechanism_named(o.mechanism);
  if (!mechanism) throw usage("'" + o.mechanism + "' is not a supported mechanism: " + mechanisms_known);
  change_credentials(ctx.client(), o.name, {{*mechanism}});
  ctx.note("user '" + o.name + "' can no longer authenticate with " + o.mechanism);
  if (o.revokes_tokens) {
    const auto count = revoke_tokens(ctx.client(), o.name);
    ctx.note("delegation tokens of user '" + o.name + "' revoked: " + std::to_string(count));
    return;
  }
  // The credential is deleted even if the cluster cannot count the tokens, as Kafka and release 0.2.0 cannot.
  const auto remaining = attempt([&] { return revoke_tokens(ctx.client(), o.name, true); });
  if (!remaining) {
    ctx.note("any delegation tokens of this user remain valid; see: jackdaw token list");
  } else if (*remaining != 0) {
    ctx.note("delegation tokens of this user that remain valid: " + std::to_string(*remaining) +
             "; to revoke them, run: jackdaw token revoke --owner '" + o.name + "'");
  }
}

void add_name(command verb, user_options& o) {
  verb.add_option("name", o.name, "User name").required();
  verb.add_option("-m,--mechanism", o.mechanism, "SCRAM-SHA-256 or SCRAM-SHA-512").show_default();
}

}  // namespace

void add_user_noun(command app, context& ctx) {
  const command noun = add_noun(app, "user", "Manage SCRAM users");
  add_verb<list_users_options>(
      noun, ctx, "list", "List SCRAM users", [](command, list_users_options&) {}, list_users);
  add_verb<user_options>(
      noun, ctx, "add", "Create a user or change a user's password",
      [](command verb, user_options& o) {
        add_name(verb, o);
        verb.add_option("-p,--password", o.password, "Password (default: generate and print one)");
        verb.add_option("--password-file", o.password_file, "File that contains the password, or - for standard input");
        verb.add_option("--print-client", o.client,
                        "Print client configuration: java, librdkafka, python (confluent-kafka), kafkajs, go");
        verb.add_option("--ca", o.authority, "CA certificate file for --print-client (default: from --config)");
      },
      add_user);
  add_verb<user_options>(
      noun, ctx, "remove", "Delete a user's SCRAM credential",
      [](command verb, user_options& o) {
        add_name(verb, o);
        verb.add_flag("--revoke-tokens", o.revokes_tokens,
                      "Also expire the delegation tokens that the user owns or requested");
      },
      remove_user);
}

}  // namespace jackdaw::cli
