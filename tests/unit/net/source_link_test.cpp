// Connections to the source of a cluster link, over real sockets. The test plays the source.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "jackdaw/broker/source_connection.hpp"
#include "peer_support.hpp"

namespace jackdaw::net {
namespace {

using namespace testing;

class source_link_test : public ::testing::Test {
 protected:
  ~source_link_test() override { shard.server().stop(); }

  // Connects and makes the calls in one batch.
  void connect(const std::vector<std::string>& bodies, const link::source_security& security = {}) {
    if (!settings || *settings != security) settings = std::make_shared<const link::source_security>(security);
    outcomes.change([](auto& all) { all.clear(); });
    shard.server().run(0, [&] {
      connection = shard.env().connect_source({{"localhost", source.port()}, settings, memory});
      for (const auto& body : bodies)
        connection->call(linked_shard::frame_of(body), [this](auto outcome) { record(std::move(outcome)); });
    });
  }
  void record(result<std::shared_ptr<buffer>> outcome) {
    if (destroys_in_callback) connection.reset();
    outcomes.change([&](auto& all) { all.push_back(std::move(outcome)); });
  }
  result<std::shared_ptr<buffer>> outcome(std::size_t index = 0) {
    EXPECT_TRUE(outcomes.wait([index](const auto& all) { return all.size() > index; }));
    return outcomes.get().at(index);
  }
  void expect_failure(errc code, std::string_view text) {
    const auto failed = outcome();
    ASSERT_FALSE(failed) << text;
    EXPECT_EQ(failed.error().code, code) << failed.error().detail;
    EXPECT_NE(failed.error().detail.find(text), std::string::npos) << failed.error().detail;
    EXPECT_NE(failed.error().detail.find("localhost:" + std::to_string(source.port())), std::string::npos);
    EXPECT_FALSE(is_usable());
  }
  bool is_usable() {
    bool usable = false;
    shard.server().run(0, [&] { usable = connection->is_usable(); });
    return usable;
  }
  // Accepts the mechanism, and returns the SaslAuthenticate request.
  static std::string exchange_sasl(client& peer, const std::string& response) {
    receive_request(peer);
    peer.send(answer_to(0, std::string(6, '\0')));
    auto request = receive_request(peer).value_or(peer_request{}).body;
    peer.send(answer_to(0, response));
    return request;
  }
  static std::string sasl_response(char error_code, const std::string& message, char lifetime_ms) {
    return std::string{0, error_code, 0, static_cast<char>(message.size())} + message + std::string(11, '\0') +
           lifetime_ms;
  }

  other_node source;
  linked_shard shard;
  std::shared_ptr<shared_budget> memory = std::make_shared<shared_budget>(4 << 20);
  std::shared_ptr<const link::source_security> settings;
  std::shared_ptr<broker::source_connection> connection;
  watched<std::vector<result<std::shared_ptr<buffer>>>> outcomes;
  bool destroys_in_callback = false;
};

TEST_F(source_link_test, response_holds_memory_from_its_first_bytes_until_it_is_destroyed) {
  connect({"one", "two"});
  auto peer = source.accept();
  const auto first = receive_request(peer).value();
  const auto second = receive_request(peer).value();
  EXPECT_EQ(first.body + second.body, "onetwo");
  const std::string body(3 << 20, 'x');
  const auto response = answer_to(first.correlation_id, body);
  peer.send(response.substr(0, 10));
  for (int i = 0; i < 10'000 && memory->used() == 0; ++i) shard.settle();
  EXPECT_EQ(memory->used(), body.size() + 4);
  peer.send(response.substr(10) + answer_to(second.correlation_id, "small"));
  EXPECT_TRUE(as_text(outcome(0).value()->view().subspan(4)) == body);
  EXPECT_EQ(as_text(outcome(1).value()->view().subspan(4)), "small");
  shard.settle();
  shard.server().run(0, [&] { EXPECT_EQ(connection->received_bytes(), response.size() + 13); });
  EXPECT_EQ(memory->used(), body.size() + 4 + 9);
  outcomes.change([](auto& all) { all.clear(); });
  EXPECT_EQ(memory->used(), 0U);
}

TEST_F(source_link_test, invalid_or_oversized_response_closes_the_connection) {
  const auto in_use = memory->force_lease(3 << 20);
  const std::tuple<std::string, errc, std::string> cases[] = {
      {std::string("\0\x50\0\0", 4), errc::too_large, "increase memory.bytes"},
      {std::string("\0\x20\0\0", 4), errc::busy, "not enough free link memory"},
      {"\xff\xff\xff\xff", errc::closed, "invalid response size"},
      {framed("x"), errc::corrupt, "invalid response size"},
      {answer_to(7, "x"), errc::corrupt, "unexpected correlation ID 7"},
      {std::string("\x15\x03\x03\0\x02", 5), errc::invalid_argument, "set security.protocol to SSL"}};
  for (const auto& [response, code, text] : cases) {
    connect({"request"});
    auto peer = source.accept();
    receive_request(peer);
    peer.send(response);
    expect_failure(code, text);
    EXPECT_TRUE(peer.at_end());
    EXPECT_EQ(memory->used(), in_use.amount());
  }
}

TEST_F(source_link_test, unsolicited_response_closes_the_connection) {
  connect({});
  auto peer = source.accept();
  peer.send(answer_to(1, "x"));
  EXPECT_TRUE(peer.at_end());
  EXPECT_FALSE(is_usable());
}

TEST_F(source_link_test, destroying_it_in_a_callback_drops_the_other_callbacks) {
  destroys_in_callback = true;
  for (const bool responds : {true, false}) {
    connect({"one", "two"});
    auto peer = source.accept();
    receive_request(peer);
    receive_request(peer);
    if (responds) peer.send(answer_to(1, "a") + answer_to(2, "b"));
    peer.half_close();
    EXPECT_EQ(outcome().has_value(), responds);
    shard.settle();
    EXPECT_EQ(outcomes.get().size(), 1U);
  }
}

TEST_F(source_link_test, reports_a_refused_connection_and_an_invalid_truststore) {
  source.stop_listening();
  connect({"request"});
  expect_failure(errc::unreachable, "failed: ");
  link::source_security security;
  security.uses_tls = true;
  security.truststore = "not a store";
  connect({"request"}, security);
  expect_failure(errc::invalid_argument, "cannot load the truststore");
}

TEST_F(source_link_test, shutdown_fails_pending_calls) {
  connect({"request"});
  auto peer = source.accept();
  shard.server().stop();
  EXPECT_EQ(outcome().error().code, errc::closed);
  EXPECT_FALSE(connection->is_usable());
}

TEST_F(source_link_test, sasl_failure_names_the_setting_and_sanitizes_the_message) {
  link::source_security security;
  security.mechanism = "PLAIN";
  security.user = "alice";
  security.password = "secret";
  connect({"request"}, security);
  auto peer = source.accept();
  EXPECT_TRUE(exchange_sasl(peer, sasl_response(58, "no\nway", 0)).ends_with(std::string("\0alice\0secret", 13)));
  expect_failure(errc::invalid_argument, "no\\u000away; check the credentials in sasl.jaas.config");
  EXPECT_TRUE(peer.at_end());

  connect({"request"}, security);
  auto echoing = source.accept();
  exchange_sasl(echoing, sasl_response(58, "wrong password: secret", 0));
  expect_failure(errc::invalid_argument, "the source rejected the credentials");
  EXPECT_EQ(outcome().error().detail.find("secret"), std::string::npos);
}

TEST_F(source_link_test, caches_the_oauth_token_and_expires_with_the_sasl_session) {
  other_node issuer;
  link::source_security security;
  security.mechanism = "OAUTHBEARER";
  security.oauth_endpoint = "http://127.0.0.1:" + std::to_string(issuer.port()) + "/token";
  security.oauth_scope = "a b";
  connect({"request"}, security);
  auto http = issuer.accept();
  std::string request;
  for (int i = 0; i < 1000 && !request.ends_with("%20b"); ++i) request += http.receive(1);
  EXPECT_TRUE(request.ends_with("\r\ngrant_type=client_credentials&scope=a%20b")) << request;
  http.send("HTTP/1.0 200 OK\r\n\r\n{\"access_token\":\"abc\",\"expires_in\":600}");
  http.close();
  issuer.stop_listening();
  auto first = source.accept();
  EXPECT_NE(exchange_sasl(first, sasl_response(0, "", 0)).find("auth=Bearer abc"), std::string::npos);
  EXPECT_EQ(receive_request(first).value().body, "request");
  EXPECT_TRUE(is_usable());

  connect({"again"}, security);
  auto second = source.accept();
  EXPECT_NE(exchange_sasl(second, sasl_response(0, "", 1)).find("auth=Bearer abc"), std::string::npos);
  const auto in_flight = receive_request(second).value();
  for (int i = 0; i < 10'000 && is_usable(); ++i) shard.settle();
  EXPECT_FALSE(is_usable());
  second.send(answer_to(in_flight.correlation_id, "done"));
  EXPECT_TRUE(outcome());
}

TEST_F(source_link_test, hanging_token_endpoints_leave_a_dns_worker_for_the_cluster) {
  other_node issuer;
  link::source_security security;
  security.mechanism = "OAUTHBEARER";
  security.oauth_endpoint = "http://127.0.0.1:" + std::to_string(issuer.port()) + "/token";
  std::vector<std::shared_ptr<broker::source_connection>> links;
  for (const char* scope : {"a", "b", "c"}) {  // more than the two workers
    security.oauth_scope = scope;
    connect({"request"}, security);
    shard.server().run(0, [&] { links.push_back(std::move(connection)); });
  }
  const auto unanswered = issuer.accept();
  watched<bool> has_run;
  shard.server().run(0, [&] {
    shard.env().run_on_worker(
        broker::work_class::dns, [] {}, [&] { has_run.change([](bool& value) { value = true; }); });
  });
  EXPECT_TRUE(has_run.wait([](bool value) { return value; }));
  EXPECT_TRUE(outcomes.get().empty()) << "the lookup waited for a token request to time out";
  shard.server().stop();
}

}  // namespace
}  // namespace jackdaw::net
