// SaslHandshake and SaslAuthenticate (KIP-43, KIP-152, KIP-368).
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "clients/client_login.hpp"
#include "clients/revoked_access.hpp"
#include "context/waits.hpp"
#include "entry/logged_lines.hpp"
#include "entry/request_observer.hpp"
#include "handlers/handlers.hpp"
#include "jackdaw/protocol/messages/sasl_authenticate.hpp"
#include "jackdaw/protocol/messages/sasl_handshake.hpp"
#include "jackdaw/security/node_login.hpp"
#include "sasl.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using security::sasl_outcome;

constexpr std::int16_t handshake_version_requests = 1;  // before: bare tokens follow

// The cluster's state says what is known of a user. Before there is an active controller it may be old, or not there at
// all, and controllers have to log in to each other all the same.
std::optional<metadata::scram_credential> credential_of_user(const shard_state& shard,
                                                             const security::login_policy& policy,
                                                             const metadata::scram_user& identity) {
  const auto* known = shard.image->find_credential(identity);
  const auto own = policy.controllers.find(identity);
  const bool is_state_known = shard.controller.id != broker_id{};
  if (own != policy.controllers.end() && (known == nullptr || !is_state_known)) return own->second;
  return known == nullptr ? std::optional<metadata::scram_credential>() : *known;
}

std::unique_ptr<security::sasl_exchange> exchange_of(shard_state& shard, const security::login_policy& policy,
                                                     std::string_view mechanism) {
  if (mechanism == security::node_mechanism)
    return security::make_node_exchange(security::password_for_nodes(shard.server().login_secret));
  if (mechanism == security::oauth_mechanism) return security::make_oauth_exchange(policy.tokens, shard.now.wall);
  if (mechanism == security::gssapi_mechanism) return security::make_gssapi_exchange(policy.gssapi.value());
  const auto scram = security::scram_mechanism_named(mechanism);
  if (!scram && policy.stored_for_plain.empty()) return security::make_plain_exchange(policy.users);
  if (!scram) {
    return security::make_plain_exchange(policy.users,
                                         [&shard, &policy](const std::string& user, std::string_view password) {
                                           return shard.secrets.is_password_of(policy, user, password);
                                         });
  }
  const auto& secret = shard.server().login_secret;
  return security::make_scram_exchange(
      *scram,
      [&shard, &policy, scram](const std::string& user) {
        return credential_of_user(shard, policy, {user, *scram});
      },
      security::nonce_of(secret, to_string(random_uuid(shard.random))), secret,
      [&shard, scram](const std::string& id) {
        return shard.secrets.credential_of_token({id, *scram});
      });
}

// Kafka's words: the same for a wrong password and for an unknown user.
std::string login_refusal_text(std::string_view mechanism) {
  if (mechanism == security::plain_mechanism) return "Authentication failed: Invalid username or password";
  return "Authentication failed during authentication due to invalid credentials with SASL mechanism " +
         std::string(mechanism);
}

duration delay_of_refusal(const shard_state& shard) {
  return duration_of_ms(shard.config().failed_authentication_delay_ms);
}

void log_refusal(shard_state& shard, const connection& c, const sasl_outcome& login) {
  ++shard.activity.connections[c.info.listener].refused_logins;
  // That password is generated at each start, so there is no user for an operator to correct.
  const std::string reason = c.login->mechanism() == security::node_mechanism
                                 ? "not the password that this node generated at startup; other nodes briefly use the "
                                   "previous one after a restart"
                                 : std::string(login.reason);
  const refused_login failure{c.info.listener, c.login->mechanism(), c.info.peer_address, login.user, reason};
  if (shard.observer) shard.observer->authentication_failed(failure);
  shard.refused_logins.tell(failure);
}

// The user that a client logged in as, and what ends the login.
struct proven_login {
  principal identity;
  std::string proof;
  std::optional<std::int64_t> lasts_ms;  // nothing: only the listener's settings end the login
  std::vector<std::string> groups{};
  std::string token_id{};
};

// Nothing if the client's delegation token has ended during the login.
std::optional<proven_login> proven_by(const shard_state& shard, const connection& c, const sasl_outcome& login) {
  if (c.login->mechanism() == security::node_mechanism)
    return proven_login{{std::string(node_principal_type), login.user}, c.login->mechanism(), std::nullopt};
  if (!login.has_token) {
    const auto lasts_ms = login.lasts_ms != 0 ? std::optional(login.lasts_ms) : std::nullopt;
    return proven_login{{"User", login.user}, c.login->mechanism(), lasts_ms, login.groups};
  }
  const auto* token = shard.image->tokens().find(login.user);
  if (token == nullptr) return std::nullopt;
  const std::string& owner = (*token)->owner;
  const auto colon = owner.find(':');
  return proven_login{{owner.substr(0, colon), owner.substr(colon + 1)},
                      std::string(token_proof),
                      (*token)->expires.value - shard.now.wall.value,
                      {},
                      login.user};
}

// Returns the reason if the user was removed during the exchange, which read the credential in its first step.
std::string_view let_in(const shard_state& shard, connection& c, proven_login login) {
  auto from = shard.caller_on(c.info, {std::move(login.identity), std::move(login.groups), std::move(login.token_id)},
                              std::move(login.proof));
  if (const auto reason = revocation_reason(*shard.image, *from); !reason.empty()) return reason;
  c.from = std::move(from);
  if (login.lasts_ms) c.login->end_within(*login.lasts_ms, shard.now.steady);
  c.quotas.reset();  // quotas belong to the user, and cached permissions to the user and its groups
  c.rights.reset();
  if (shard.observer) shard.observer->authenticated(c, c.login->mechanism());
  return {};
}

// With the outcome `done` the connection belongs to the user. A client that logs in again on its connection must stay
// the same user, by whichever mechanism (KIP-368).
sasl_outcome step(const shard_state& shard, connection& c, bytes_view token) {
  const bool was_in = c.login->is_in();
  auto outcome = c.login->step(as_text(token), shard.now.steady);
  if (outcome.what != sasl_outcome::state::done) return outcome;
  auto login = proven_by(shard, c, outcome);
  if (!login) {
    outcome.reason = "the delegation token has expired";
  } else if (was_in && login->identity != c.from->identity) {
    outcome.reason = "re-authentication cannot change the principal from " + c.from->name;
  } else {
    outcome.reason = let_in(shard, c, *std::move(login));
    if (outcome.reason.empty()) return outcome;
  }
  c.login->refuse();
  outcome.what = sasl_outcome::state::failed;
  return outcome;
}

// Waits until step() can process the token without blocking. Returns the connection, or null if the connection or its
// authentication has ended in the meantime.
task<connection*> wait_for_sasl_work(shard_state& shard, connection* c, std::optional<security::sasl_question> question,
                                     std::function<void()> work) {
  if (c->login->is_waiting()) co_return nullptr;
  if (!question && !work) co_return c;
  const auto id = c->info.id;
  c->login->set_waiting(true);
  co_await wait_for([&](resumer<> done) {
    if (work) return shard.env.run_on_worker(work_class::logins, std::move(work), std::move(done));
    shard.secrets.derive(c->login->policy(), c->login->mechanism(), *question, std::move(done));
  });
  c = shard.find_connection(id);
  if (c == nullptr) co_return nullptr;
  c->login->set_waiting(false);
  co_return c->login->is_exchanging() ? c : nullptr;
}

task<connection*> prepare_sasl_step(shard_state& shard, connection* c, std::string_view token) {
  return wait_for_sasl_work(shard, c, c->login->question_in(token), c->login->blocking_work(token));
}

reply bare_token_reply(std::string_view mechanism, const sasl_outcome& outcome) {
  const bool is_done = outcome.what == sasl_outcome::state::done;
  reply r;
  if (is_done && mechanism == security::gssapi_mechanism) {
    r = reply::nothing();  // the client sends the last token, and then expects responses to requests
  } else {
    r.bytes = buffer(sizeof(std::int32_t) + outcome.answer.size());
    store_be<std::int32_t>(r.bytes.data(), static_cast<std::int32_t>(outcome.answer.size()));
    std::copy_n(as_bytes(outcome.answer).begin(), outcome.answer.size(), r.bytes.data() + sizeof(std::int32_t));
  }
  r.admits = is_done;
  r.expects_token = !is_done;
  return r;
}

task<> answer_bare_token(shard_state& shard, connection* from, std::shared_ptr<buffer> token, reply_sink sink) {
  const auto id = from->info.id;
  from = co_await prepare_sasl_step(shard, from, as_text(token->view()));
  if (from == nullptr) {
    if (shard.find_connection(id) != nullptr) sink(reply::close_connection(std::string(login_given_up)));
    co_return;
  }
  const auto outcome = step(shard, *from, token->view());
  if (outcome.what == sasl_outcome::state::failed) {
    log_refusal(shard, *from, outcome);
    co_await pause(shard, delay_of_refusal(shard));
    co_return sink(reply::close_connection("authentication failed"));
  }
  sink(bare_token_reply(from->login->mechanism(), outcome));
}

}  // namespace

bool needs_stored_password(const connection& from, const protocol::request_header& header, bytes_view body) {
  if (!from.login || from.login->policy().stored_for_plain.empty()) return false;
  const auto key = static_cast<protocol::api_key>(header.api_key);
  // Bare tokens follow this version, and can't be held.
  if (key == protocol::api_key::sasl_handshake) return header.api_version < handshake_version_requests;
  if (key != protocol::api_key::sasl_authenticate || !from.login->is_exchanging()) return false;
  protocol::reader in(body);
  protocol::sasl_authenticate_request asked;
  asked.decode(in, header.api_version);
  return in.ok() && from.login->question_in(as_text(asked.auth_bytes)).has_value();
}

void handle_sasl_handshake(request_ptr r) {
  protocol::sasl_handshake_request asked;
  if (!r->decode(asked)) return;
  auto* c = r->client();
  if (c == nullptr) return;
  protocol::sasl_handshake_response message;
  if (!c->login) {
    message.error_code = error_code::illegal_sasl_state;
    return r->respond(message);
  }
  const auto& policy = c->login->policy();
  message.mechanisms.assign(policy.mechanisms.begin(), policy.mechanisms.end());
  const bool is_node = c->is_for_nodes && asked.mechanism == security::node_mechanism;
  if (!is_node && !policy.serves(asked.mechanism)) {
    c->login->refuse();
    message.error_code = error_code::unsupported_sasl_mechanism;
    r->close_after_answer(
        fmt::format("authentication failed: unsupported SASL mechanism {}; sasl.enabled.mechanisms is {}",
                    shown_name(asked.mechanism), fmt::join(policy.mechanisms, ", ")));
    return r->respond(message);
  }
  c->login->begin(std::string(asked.mechanism), r->version() < handshake_version_requests,
                  exchange_of(r->home(), policy, asked.mechanism));
  r->respond(message);
}

task<> handle_sasl_authenticate(request_ptr r) {
  protocol::sasl_authenticate_request asked;
  if (!r->decode(asked)) co_return;
  auto* c = r->client();
  if (c == nullptr) co_return;
  protocol::sasl_authenticate_response message;
  if (!c->login || !c->login->is_exchanging()) {
    message.error_code = error_code::illegal_sasl_state;
    message.error_message = "SaslAuthenticate request received without a preceding SaslHandshake";
    co_return r->respond(message);
  }
  auto& shard = r->home();
  c = co_await prepare_sasl_step(shard, c, as_text(asked.auth_bytes));
  if (c == nullptr) co_return r->close_connection(std::string(login_given_up));
  const auto outcome = step(shard, *c, asked.auth_bytes);
  if (outcome.what == sasl_outcome::state::failed) {
    log_refusal(shard, *c, outcome);
    if (outcome.is_retriable) co_return r->close_connection("authentication failed with a retriable error");
    message.error_code = error_code::sasl_authentication_failed;
    message.error_message = r->keep(login_refusal_text(c->login->mechanism()));
    co_await pause(shard, delay_of_refusal(shard));
    co_return r->respond(message);
  }
  if (outcome.what == sasl_outcome::state::done) {
    r->admit_client();
    message.session_lifetime_ms = c->login->lasts_ms();
  }
  message.error_message.reset();
  message.auth_bytes = as_bytes(outcome.answer);
  r->respond(message);
}

void take_sasl_token(shard_state& shard, connection& from, std::shared_ptr<buffer> token, reply_sink sink) {
  if (from.login->is_waiting()) return sink(reply::close_connection(std::string(login_given_up)));
  shard.tasks.spawn(answer_bare_token(shard, &from, std::move(token), std::move(sink)));
}

}  // namespace jackdaw::broker
