// jackdaw user list|add|remove: who logs in by SCRAM.
#include "jackdaw/admin/scram_requests.hpp"
#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/admin/token_requests.hpp"
#include "jackdaw/admin/user_rotation.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/security/sasl.hpp"
#include "kit/terminal.hpp"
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

// ---- add

struct user_options {
  std::string name;
  std::string password;
  std::string password_file;
  std::string mechanism = "SCRAM-SHA-512";
  bool is_mechanism_given = false;
  std::optional<std::string> copy_from;
  std::string client;
  std::string authority;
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

metadata::scram_mechanism parse_scram_mechanism(const std::string& name) {
  const auto mechanism = security::scram_mechanism_named(name);
  if (!mechanism) throw usage("'" + name + "' is not a supported mechanism: " + mechanisms_known);
  return *mechanism;
}

std::string acls_and_quotas_text(const user_profile& user) {
  return counted(user.acls.size(), "ACL") + " and " + counted(user.quotas.size(), "quota") + " of user '" + user.name +
         "'";
}

void add_user(context& ctx, const user_options& o) {
  auto mechanism = parse_scram_mechanism(o.mechanism);
  if (!o.client.empty() && !snippet_for(o.client, {}))
    throw usage("unknown client '" + o.client + "': expected java, librdkafka, python, kafkajs or go");
  const auto specified = specified_password(o);
  const auto password = specified.empty() ? new_password() : specified;
  // The credential is last, so that the user can never authenticate without its DENY ACLs and quotas.
  if (o.copy_from) {
    const auto source = read_user_profile(ctx.client(), *o.copy_from);
    copy_acls_and_quotas(ctx.client(), source, o.name);
    ctx.note("copied " + acls_and_quotas_text(source));
    if (!o.is_mechanism_given && source.credentials.size() == 1) mechanism = source.credentials.front().mechanism;
  }
  set_scram_password(ctx.client(), o.name, {mechanism, password});
  const std::string mechanism_name(security::name_of(mechanism));
  ctx.note(mechanism_name + " password of user '" + o.name + "' set");
  if (specified.empty() && o.client.empty()) ctx.print("password: " + password + '\n');
  if (o.client.empty()) return;
  auto login = find_login(ctx, o.authority);
  login.mechanism = mechanism_name;
  login.user = o.name;
  login.password = password;
  ctx.print(*snippet_for(o.client, login));
}

// ---- remove

struct remove_user_options {
  std::string name;
  std::string mechanism;
  bool revokes_tokens = false;
  bool purges = false;
  bool yes = false;
};

// The only administrator would lock everyone out.
void reject_own_removal(const net::client_security& own, const remove_user_options& o) {
  if (own.identity.user != o.name || (!o.mechanism.empty() && o.mechanism != own.mechanism)) return;
  throw usage("user '" + o.name + "' cannot remove itself; run the command as another administrator");
}

void remove_credentials(context& ctx, const remove_user_options& o) {
  if (!o.mechanism.empty()) {
    delete_scram_credential(ctx.client(), o.name, parse_scram_mechanism(o.mechanism));
    ctx.note("user '" + o.name + "' can no longer authenticate with " + o.mechanism);
    if (!o.revokes_tokens) return;
  } else {
    remove_scram_user(ctx.client(), o.name);
    ctx.note("user '" + o.name + "' removed");
  }
  // Kafka and release 0.5.0 keep the tokens of a removed user.
  const auto revoked = attempt([&] { return revoke_tokens(ctx.client(), o.name); });
  if (!revoked && o.revokes_tokens) throw revoked.error();
  revoked ? ctx.note("delegation tokens of user '" + o.name + "' revoked")
          : ctx.warn("cannot confirm that the user's delegation tokens are revoked; see: jackdaw token list");
}

// Certificates, Kerberos, OAuth and delegation tokens map to a principal that only the broker knows.
bool is_principal_known(const net::client_security& own) {
  return !own.identity.is_delegated && (own.mechanism == "PLAIN" || own.mechanism.starts_with("SCRAM-"));
}

void confirm_purge(net::client& client, const user_profile& user) {
  if (user.acls.empty()) return;
  const bool may_be_caller = !is_principal_known(client.options().security);
  std::string warnings;
  for (const auto& warning : purge_warnings(user, fetch_access_rules(client), may_be_caller))
    warnings += warning + '\n';
  if (warnings.empty()) return;
  const auto answer = confirm(warnings + "Delete " + acls_and_quotas_text(user) + "?");
  if (!answer) throw usage(warnings + "Nothing was deleted. Add --yes to confirm.");
  if (!*answer) throw failure(exit_status::failed, "cancelled; nothing was deleted");
}

void remove_user(context& ctx, const remove_user_options& o) {
  if (o.purges && !o.mechanism.empty()) throw usage("--purge and --mechanism cannot be combined");
  reject_own_removal(ctx.client().options().security, o);
  if (!o.purges) return remove_credentials(ctx, o);
  const auto user = read_user_profile(ctx.client(), o.name);
  if (!o.yes) confirm_purge(ctx.client(), user);
  // An earlier run may have removed the credentials and left the rest.
  const auto removed = attempt([&] { remove_credentials(ctx, o); });
  if (!removed && (removed.error().status != exit_status::not_found || user.is_empty())) throw failure(removed.error());
  delete_acls_and_quotas(ctx.client(), user);
  ctx.note("deleted " + acls_and_quotas_text(user));
}

}  // namespace

void add_user_noun(command app, context& ctx) {
  const command noun = add_noun(app, "user", "Manage SCRAM users");
  add_verb<list_users_options>(
      noun, ctx, "list", "List SCRAM users", [](command, list_users_options&) {}, list_users);
  add_verb<user_options>(
      noun, ctx, "add", "Create a user or change a user's password",
      [](command verb, user_options& o) {
        verb.add_option("name", o.name, "User name").required();
        verb.add_option("-m,--mechanism", o.mechanism, "SCRAM-SHA-256 or SCRAM-SHA-512")
            .show_default()
            .notes_given(o.is_mechanism_given);
        verb.add_option("--copy-from", o.copy_from, "Create the user with the ACLs, quotas and mechanism of this user");
        verb.add_option("-p,--password", o.password, "Password (default: generate and print one)");
        verb.add_option("--password-file", o.password_file, "File that contains the password, or - for standard input");
        verb.add_option("--print-client", o.client,
                        "Print client configuration: java, librdkafka, python (confluent-kafka), kafkajs, go");
        verb.add_option("--ca", o.authority, "CA certificate file for --print-client (default: from --config)");
      },
      add_user);
  add_verb<remove_user_options>(
      noun, ctx, "remove", "Remove a SCRAM user, and revoke its delegation tokens and connections",
      [](command verb, remove_user_options& o) {
        verb.add_option("name", o.name, "User name").required();
        verb.add_option("-m,--mechanism", o.mechanism, "Delete only this credential: SCRAM-SHA-256 or SCRAM-SHA-512");
        verb.add_flag("--revoke-tokens", o.revokes_tokens,
                      "Revoke the delegation tokens even if --mechanism leaves the user a credential");
        verb.add_flag("--purge", o.purges, "Also delete the user's ACLs and quotas");
        verb.add_flag("-y,--yes", o.yes, "Purge without confirmation, even if other clients can be affected");
      },
      remove_user);
}

}  // namespace jackdaw::cli
