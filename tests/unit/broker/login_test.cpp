// Who has to log in: what is answered before, how users come and go, how long a login lasts.
#include "broker_fixture.hpp"
#include "entry/held_requests.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/alter_user_scram_credentials.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/messages/create_delegation_token.hpp"
#include "jackdaw/protocol/messages/describe_delegation_token.hpp"
#include "jackdaw/protocol/messages/describe_user_scram_credentials.hpp"
#include "jackdaw/protocol/messages/envelope.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "jackdaw/protocol/messages/sasl_authenticate.hpp"
#include "jackdaw/protocol/messages/sasl_handshake.hpp"
#include "jackdaw/security/node_login.hpp"
#include "jackdaw/security/sasl_client.hpp"
#include "jackdaw/security/scram.hpp"
#include "jackdaw/security/token.hpp"
#include "node/supported_apis.hpp"

namespace jackdaw::testing {
namespace {

using metadata::scram_mechanism;
using protocol::error_code;

class login : public ::testing::Test {
 protected:
  login()
      : b(2, {"listeners=PLAINTEXT://:9092,INTERNAL://:9093",
              "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,INTERNAL:SASL_PLAINTEXT",
              "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256", "delegation.token.secret.key=secret",
              "connections.max.reauth.ms=5000",
              "listener.name.internal.plain.sasl.jaas.config=PlainLoginModule required user_alice=\"a\" "
              "user_bob=\"b\";"}) {}

  template <class Response, class Request>
  Response ask(broker::connection_id c, std::int16_t version, const Request& request) {
    return b.decode<Response>(b.send(c, version, request), version);
  }
  error_code shake_hands(broker::connection_id c, std::string_view mechanism) {
    protocol::sasl_handshake_request asked;
    asked.mechanism = mechanism;
    return ask<protocol::sasl_handshake_response>(c, 1, asked).error_code;
  }
  // What came of it, at last.
  protocol::sasl_authenticate_response log_in(broker::connection_id c, std::string_view mechanism, const char* user,
                                              const char* password) {
    return log_in(c, mechanism, {user, password});
  }
  protocol::sasl_authenticate_response log_in(broker::connection_id c, std::string_view mechanism,
                                              security::sasl_identity who) {
    EXPECT_EQ(shake_hands(c, mechanism), error_code::none);
    const auto client = *security::make_sasl_client(mechanism, std::move(who), "nonce");
    auto token = client->answer({});
    for (;;) {
      protocol::sasl_authenticate_request asked;
      asked.auth_bytes = as_bytes(*token);
      const auto sent = b.send(c, 2, asked);
      b.advance(100);  // who is refused waits
      const auto answer = b.decode<protocol::sasl_authenticate_response>(sent, 2);
      if (answer.error_code != error_code::none) return answer;
      token = client->answer(as_text(answer.auth_bytes));
      EXPECT_TRUE(token);
      if (!token || client->is_over()) return answer;
    }
  }
  error_code alter(const char* user, const char* password) {
    protocol::alter_user_scram_credentials_request asked;
    const auto salted = security::salted_password_of(scram_mechanism::sha_256, password ? password : "", "salt", 4096);
    if (password == nullptr) {
      auto& row = asked.deletions.emplace_back();
      row.name = user;
      row.mechanism = 1;
    } else {
      auto& row = asked.upsertions.emplace_back();
      row.name = user;
      row.mechanism = 1;
      row.iterations = 4096;
      row.salt = as_bytes("salt");
      row.salted_password = as_bytes(salted);
    }
    return b.call<protocol::alter_user_scram_credentials_response>(0, asked).results.at(0).error_code;
  }
  security::sasl_identity token_of(const char* user, const char* password, std::int64_t lasts_ms = -1) {
    const auto c = b.connect(0, "INTERNAL");
    EXPECT_EQ(log_in(c, "PLAIN", user, password).error_code, error_code::none);
    protocol::create_delegation_token_request asked;
    asked.owner_principal_type = asked.owner_principal_name = std::nullopt;
    asked.max_lifetime_ms = lasts_ms;
    const auto made = ask<protocol::create_delegation_token_response>(c, 3, asked);
    EXPECT_EQ(made.error_code, error_code::none);
    return {std::string(made.token_id), security::password_of_token(as_text(made.hmac)), true};
  }
  std::string why_closed(broker::connection_id c) { return b.send(c, 12, protocol::metadata_request())->closed; }

  test_broker b;
};

TEST_F(login, nothing_but_versions_and_the_login_is_answered_before_it) {
  const auto c = b.connect(0, "INTERNAL");
  EXPECT_FALSE(ask<protocol::api_versions_response>(c, 0, protocol::api_versions_request()).api_keys.empty());
  EXPECT_NE(why_closed(c).find("has not authenticated"), std::string::npos);
  EXPECT_EQ(log_in(c, "PLAIN", "alice", "a").error_code, error_code::none);
  EXPECT_EQ(why_closed(c), "");
  EXPECT_EQ(b.state(0).find_connection(c)->from->name, "User:alice");
}

TEST_F(login, a_wrong_password_is_refused_after_a_moment_and_nothing_follows_it) {
  const auto c = b.connect(1, "INTERNAL");
  ASSERT_EQ(shake_hands(c, "PLAIN"), error_code::none);
  protocol::sasl_authenticate_request asked;
  asked.auth_bytes = as_bytes(std::string_view("\0alice\0wrong", 12));
  const auto sent = b.send(c, 2, asked);
  b.advance(99);
  EXPECT_FALSE(sent->arrived) << "guessing costs time";
  b.advance(1);
  const auto answer = b.decode<protocol::sasl_authenticate_response>(sent, 2);
  EXPECT_EQ(answer.error_code, error_code::sasl_authentication_failed);
  EXPECT_EQ(answer.error_message, "Authentication failed: Invalid username or password");
  EXPECT_NE(b.send(c, 1, protocol::sasl_handshake_request())->closed, "") << "the next try needs a new connection";
}

TEST_F(login, users_of_scram_come_change_and_go) {
  const auto comes_in = [this](const char* password) {
    return log_in(b.connect(1, "INTERNAL"), "SCRAM-SHA-256", "new", password).error_code == error_code::none;
  };
  EXPECT_FALSE(comes_in("one"));
  EXPECT_EQ(alter("new", "one"), error_code::none);
  EXPECT_TRUE(comes_in("one"));
  EXPECT_EQ(alter("new", "two"), error_code::none);
  EXPECT_FALSE(comes_in("one"));
  b.stop();
  b.start();
  EXPECT_TRUE(comes_in("two")) << "they are part of the cluster's state";
  protocol::describe_user_scram_credentials_request asked;
  const auto told = b.call<protocol::describe_user_scram_credentials_response>(0, asked);
  ASSERT_EQ(told.results.size(), 1U);
  EXPECT_EQ(told.results[0].user, "new");
  EXPECT_EQ(told.results[0].credential_infos.at(0).iterations, 4096);
  EXPECT_EQ(alter("new", nullptr), error_code::none);
  EXPECT_EQ(alter("new", nullptr), error_code::resource_not_found);
  EXPECT_FALSE(comes_in("two"));
}

TEST_F(login, it_lasts_as_long_as_it_may_and_goes_on_as_the_same_user) {
  const auto c = b.connect(0, "INTERNAL");
  EXPECT_EQ(log_in(c, "PLAIN", "alice", "a").session_lifetime_ms, 5000);
  b.advance(4000);
  EXPECT_EQ(log_in(c, "PLAIN", "alice", "a").error_code, error_code::none);
  b.advance(4000);
  EXPECT_EQ(why_closed(c), "");
  b.advance(1000);
  EXPECT_NE(why_closed(c).find("the session expired"), std::string::npos);
  const auto other = b.connect(0, "INTERNAL");
  EXPECT_EQ(log_in(other, "PLAIN", "alice", "a").error_code, error_code::none);
  EXPECT_EQ(log_in(other, "PLAIN", "bob", "b").error_code, error_code::sasl_authentication_failed);
}

TEST_F(login, a_newer_token_of_the_same_user_goes_on) {
  const auto c = b.connect(0, "INTERNAL");
  EXPECT_EQ(log_in(c, "SCRAM-SHA-256", token_of("alice", "a")).error_code, error_code::none);
  EXPECT_EQ(log_in(c, "SCRAM-SHA-256", token_of("alice", "a")).error_code, error_code::none);
  EXPECT_EQ(log_in(c, "SCRAM-SHA-256", token_of("bob", "b")).error_code, error_code::sasl_authentication_failed);
}

TEST_F(login, a_renewer_is_told_of_a_token_when_it_asks_for_its_own) {
  const auto alice = b.connect(0, "INTERNAL");
  const auto bob = b.connect(0, "INTERNAL");
  log_in(alice, "PLAIN", "alice", "a");
  log_in(bob, "PLAIN", "bob", "b");
  protocol::create_delegation_token_request make;
  make.owner_principal_type = make.owner_principal_name = std::nullopt;
  make.renewers.push_back({"User", "bob", {}});
  ask<protocol::create_delegation_token_response>(alice, 3, make);
  protocol::describe_delegation_token_request asked;
  asked.owners.emplace().push_back({"User", "bob", {}});
  EXPECT_EQ(ask<protocol::describe_delegation_token_response>(bob, 3, asked).tokens.size(), 1U);
}

TEST_F(login, a_tokens_credential_is_derived_once_and_by_a_worker) {
  const std::string first = "n,,n=" + token_of("alice", "a").user + ",r=x,tokenauth=true";
  const std::string of_bob = "n,,n=" + token_of("bob", "b").user + ",r=x,tokenauth=true";
  protocol::sasl_authenticate_request asked;
  asked.auth_bytes = as_bytes(first);
  const auto begin = [&](broker::connection_id c) {
    shake_hands(c, "SCRAM-SHA-256");
    return b.send(c, 2, asked);
  };
  b.hold_workers(1);
  const auto hasty = b.connect(1, "INTERNAL");
  const auto leaving = b.connect(1, "INTERNAL");
  const auto waiting = begin(b.connect(1, "INTERNAL"));
  begin(hasty);
  begin(leaving);
  EXPECT_NE(b.send(hasty, 2, asked)->closed, "");
  b.disconnect(leaving);
  EXPECT_FALSE(waiting->arrived);
  EXPECT_EQ(b.waiting_jobs(1), 1U);
  asked.auth_bytes = as_bytes(of_bob);
  begin(b.connect(1, "INTERNAL"));
  EXPECT_EQ(b.waiting_jobs(1), 2U) << "another token has another credential";
  b.release_workers();
  EXPECT_EQ(b.decode<protocol::sasl_authenticate_response>(waiting, 2).error_code, error_code::none);
  b.hold_workers(1);
  EXPECT_TRUE(begin(b.connect(1, "INTERNAL"))->arrived);
  b.release_workers();
}

TEST_F(login, a_token_that_has_ended_is_refused_though_its_credential_was_derived) {
  const auto token = token_of("alice", "a", 1000);
  EXPECT_EQ(log_in(b.connect(0, "INTERNAL"), "SCRAM-SHA-256", token).error_code, error_code::none);
  b.advance(1000);
  EXPECT_NE(log_in(b.connect(0, "INTERNAL"), "SCRAM-SHA-256", token).error_code, error_code::none);
}

TEST_F(login, plain_takes_users_of_scram_only_behind_tls_and_where_scram_is_served) {
  ASSERT_EQ(alter("new", "one"), error_code::none);
  const auto comes_in = [this](const char* password) {
    return log_in(b.connect(1, "INTERNAL"), "PLAIN", "new", password).error_code == error_code::none;
  };
  const auto restart_with = [this](const char* setting) {
    b.stop();
    b.set(setting);
    b.start();
  };
  EXPECT_FALSE(comes_in("one"));
  restart_with("listener.security.protocol.map=PLAINTEXT:PLAINTEXT,INTERNAL:SASL_SSL");
  EXPECT_TRUE(comes_in("one"));
  EXPECT_FALSE(comes_in("two"));
  ASSERT_EQ(alter("new", "two"), error_code::none);
  EXPECT_FALSE(comes_in("one"));
  EXPECT_TRUE(comes_in("two"));
  const auto early = b.connect(0, "INTERNAL");
  b.state(0).held.begin_again();
  EXPECT_EQ(log_in(b.connect(0, "INTERNAL"), "PLAIN", "new", "two").error_code, error_code::none) << "only partitioned";
  b.state(0).held.note_pause(b.state(0).now.steady);
  shake_hands(early, "PLAIN");
  protocol::sasl_authenticate_request asked;
  asked.auth_bytes = as_bytes(std::string_view("\0new\0two", 8));
  EXPECT_FALSE(b.send(early, 2, asked)->arrived) << "a node that isn't ready may not know the user";
  b.disconnect(early);
  restart_with("sasl.enabled.mechanisms=PLAIN");
  EXPECT_FALSE(comes_in("two"));
}

TEST_F(login, mechanisms_that_arent_served_are_refused_with_those_that_are) {
  protocol::sasl_handshake_request asked;
  asked.mechanism = "GSSAPI";
  const auto sent = b.send(b.connect(0, "INTERNAL"), 1, asked);
  EXPECT_NE(sent->closed.find("GSSAPI"), std::string::npos) << "the connection ends after the answer";
  const auto answer = b.decode<protocol::sasl_handshake_response>(sent, 1);
  EXPECT_EQ(answer.error_code, error_code::unsupported_sasl_mechanism);
  EXPECT_EQ(answer.mechanisms, (std::vector<std::string_view>{"PLAIN", "SCRAM-SHA-256"}));
  EXPECT_EQ(shake_hands(b.connect(0), "PLAIN"), error_code::illegal_sasl_state) << "nobody logs in there";
}

// Lines of the log that speak of logins.
std::vector<std::string> told_logins() {
  auto all = test_broker::take_log();
  std::erase_if(all, [](const std::string& line) { return line.find("Authentication failed") == std::string::npos; });
  return all;
}

TEST_F(login, who_tries_again_and_again_is_told_once_then_counted) {
  std::vector<std::string> failures;
  std::vector<std::string> counts;
  const auto look = [&] {
    for (auto& line : told_logins())
      (line.starts_with("Authentication failed: ") ? failures : counts).push_back(std::move(line));
  };
  auto refused = [this, shard = 0U](const std::string& mechanism, const std::string& user) mutable {
    EXPECT_NE(log_in(b.connect(shard++ % 2, "INTERNAL"), mechanism, user.c_str(), "wrong").error_code,
              error_code::none);
  };
  told_logins();
  for (int i = 0; i < 30; ++i) refused("PLAIN", "alice");
  look();
  ASSERT_EQ(failures.size(), 1U);
  EXPECT_NE(failures[0].find("client=127.0.0.1:1 listener=INTERNAL mechanism=PLAIN)"), std::string::npos)
      << failures[0];
  EXPECT_NE(failures[0].find("(user=alice "), std::string::npos) << failures[0];
  refused("SCRAM-SHA-256", "alice");
  look();
  EXPECT_EQ(failures.size(), 2U) << "another mechanism is another trouble";
  for (int i = 0; i < 200; ++i) refused("PLAIN", std::to_string(i));
  b.advance(10'000);
  look();
  EXPECT_EQ(failures.size(), 100U) << "invented names fill no log";
  ASSERT_FALSE(counts.empty());
  int left_out = 0;
  for (const auto& line : counts) left_out += std::stoi(line.substr(line.find_first_of("0123456789")));
  EXPECT_EQ(left_out, 131);
  EXPECT_NE(counts.back().find(" more times from 127.0.0.1 within 10 s; last failure: "), std::string::npos)
      << counts.back();
  EXPECT_NE(counts.back().find("(user=199 client=127.0.0.1 listener=INTERNAL mechanism=PLAIN)"), std::string::npos)
      << counts.back();
  for (int i = 0; i < 60; ++i) b.advance(10'000);
  refused("PLAIN", "alice");
  look();
  EXPECT_EQ(failures.size(), 101U) << "after ten minutes it is news again";
}

TEST_F(login, what_nodes_ask_is_answered_to_nobody_who_logged_in) {
  const auto c = b.connect(0, "INTERNAL");
  EXPECT_EQ(log_in(c, "PLAIN", "alice", "a").error_code, error_code::none);
  EXPECT_NE(b.send(c, 0, protocol::envelope_request())->closed, "") << "he could speak for others";
}

// A leader of the quorum has to reach a broker that has no state of the cluster yet, and needs no user of its own
// there.
TEST(login_of_nodes, needs_the_password_that_this_node_sent_and_a_listener_for_nodes) {
  test_broker b(1, {"listeners=CLIENTS://:9092,NODES://:9093",
                    "listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT,NODES:SASL_PLAINTEXT",
                    "inter.broker.listener.name=NODES", "sasl.enabled.mechanisms=SCRAM-SHA-256"});
  const auto comes_in = [&b](const char* listener, const std::string& password) {
    const auto c = b.connect(0, listener);
    protocol::sasl_handshake_request begin;
    begin.mechanism = security::node_mechanism;
    const auto agreed = b.decode<protocol::sasl_handshake_response>(b.send(c, 1, begin), 1);
    if (agreed.error_code != error_code::none) return false;
    const std::string token = std::string(1, '\0') + std::string(security::node_user) + std::string(1, '\0') + password;
    protocol::sasl_authenticate_request proof;
    proof.auth_bytes = as_bytes(token);
    const auto sent = b.send(c, 2, proof);
    b.advance(100);
    if (b.decode<protocol::sasl_authenticate_response>(sent, 2).error_code != error_code::none) return false;
    EXPECT_TRUE(b.state(0).find_connection(c)->from->may_do_everything);
    return true;
  };
  const auto right = security::password_for_nodes(b.state(0).server().login_secret);
  EXPECT_TRUE(comes_in("NODES", right));
  EXPECT_FALSE(comes_in("NODES", right + "x"));
  EXPECT_FALSE(comes_in("CLIENTS", right));
}

TEST(login_of_nodes, waits_for_the_clusters_state_only_where_users_are_part_of_it) {
  const auto waits = [](std::string_view mechanism) {
    protocol::sasl_handshake_request asked;
    asked.mechanism = mechanism;
    const auto body = protocol::encode_message(asked, 1);
    protocol::request_header header;
    header.api_version = 1;
    return broker::waits_for_readiness(*broker::find_answered_api(17), header, body);
  };
  EXPECT_FALSE(waits("PLAIN"));
  EXPECT_FALSE(waits("JACKDAW-NODE"));
  EXPECT_TRUE(waits("SCRAM-SHA-512"));
}

TEST_F(login, messages_of_nodes_are_refused_at_an_open_listener_for_clients) {
  b.stop();
  b.set("inter.broker.listener.name=INTERNAL");
  b.start();
  protocol::peer_message m;
  m.cluster_id = b.server().cluster_id;
  const auto frame = protocol::encode_sized(m, 0);
  auto bytes = std::make_shared<buffer>(frame.size() - sizeof(std::int32_t));
  std::copy(frame.begin() + sizeof(std::int32_t), frame.end(), bytes->data());
  EXPECT_NE(b.send_bytes(b.connect(0), bytes)->closed.find("PLAINTEXT is for clients"), std::string::npos);
}

}  // namespace
}  // namespace jackdaw::testing
