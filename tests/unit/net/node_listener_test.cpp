// Listeners for other nodes: what the cluster needs waits behind nothing that clients can use up.
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "support.hpp"

namespace jackdaw::net {
namespace {

using testing::client;
using testing::fake_handler;
using testing::framed;
using testing::reply_of;
using testing::running_server;

TEST(node_listener, other_nodes_are_let_in_whatever_clients_have_used_up) {
  fake_handler handler(
      [](const std::string& body) { return body.starts_with("keep") ? std::nullopt : std::optional(reply_of(body)); });
  server_options options;
  options.listeners = {{"PLAINTEXT", "127.0.0.1", 0}, {"CONTROLLER", "127.0.0.1", 0, listener_use::controllers}};
  options.admission.max_connections = 1;
  options.admission.max_connections_per_ip = 1;
  options.admission.ip_new_per_second = 0.2;
  options.admission.ip_new_per_second_overrides = {{"127.0.0.1", 0.2}};
  options.connections.pool_bytes = 100'000;
  running_server server({&handler}, options);
  client greedy(server.port(0));
  ASSERT_TRUE(greedy.send(framed("keep" + std::string(200'000, 'x'))));
  ASSERT_TRUE(handler.saw.wait([](const auto& s) { return s.requests == 1; }));
  ASSERT_TRUE(greedy.send(framed("more")));
  for (int i = 0; i < 5; ++i) {
    client node(server.port(1));
    const std::string body = "entries " + std::string(50'000, 'y');
    ASSERT_TRUE(node.send(framed(body)));
    EXPECT_EQ(node.receive_frame(), body);
  }
  EXPECT_EQ(handler.saw.get().requests, 6) << "the client's next one waits";
  EXPECT_EQ(handler.saw.get().infos.at(1).listener, "CONTROLLER");
}

TEST(node_listener, a_broker_comes_in_at_the_limit_and_the_client_that_was_idle_longest_goes) {
  fake_handler handler([](const std::string& body) { return std::optional(reply_of(body)); });
  server_options options;
  options.listeners = {{"PLAINTEXT", "127.0.0.1", 0}, {"BROKERS", "127.0.0.1", 0, listener_use::brokers}};
  options.admission.max_connections = 2;
  running_server server({&handler}, options);
  const auto is_answered = [](client& c) { return c.send(framed("x")) && c.receive_frame() == "x"; };
  client older(server.port(0));
  ASSERT_TRUE(is_answered(older));
  client newer(server.port(0));
  ASSERT_TRUE(is_answered(newer));
  client broker(server.port(1));
  EXPECT_TRUE(is_answered(broker));
  EXPECT_TRUE(older.at_end());
  EXPECT_TRUE(is_answered(newer));
}

TEST(node_listener, neither_clients_nor_brokers_wait_for_memory_that_strangers_hold) {
  fake_handler handler(
      [](const std::string& body) { return body.starts_with("keep") ? std::nullopt : std::optional(reply_of(body)); });
  server_options options;
  options.listeners = {
      {"OPEN", "127.0.0.1", 0}, {"BROKERS", "127.0.0.1", 0, listener_use::brokers}, {"SASL", "127.0.0.1", 0}};
  options.listeners[2].has_login = true;
  options.connections.pool_bytes = 100'000;
  running_server server({&handler}, options);
  const std::string greedy = framed("keep" + std::string(200'000, 'x'));
  client stranger(server.port(2));
  ASSERT_TRUE(stranger.send(greedy));
  ASSERT_TRUE(handler.saw.wait([](const auto& s) { return s.requests == 1; }));
  client known(server.port(0));
  ASSERT_TRUE(known.send(greedy));
  ASSERT_TRUE(handler.saw.wait([](const auto& s) { return s.requests == 2; }));
  client broker(server.port(1));
  ASSERT_TRUE(broker.send(framed("fetch")));
  EXPECT_EQ(broker.receive_frame(), "fetch");
}

TEST(node_listener, a_controller_that_logged_in_waits_for_no_stranger_at_its_listener) {
  fake_handler handler(
      [](const std::string& body) { return body.starts_with("keep") ? std::nullopt : std::optional(reply_of(body)); });
  server_options options;
  options.listeners = {{"SASL", "127.0.0.1", 0, listener_use::controllers},
                       {"KNOWN", "127.0.0.1", 0, listener_use::controllers}};
  options.listeners[0].has_login = true;
  options.connections.pool_bytes = 100'000;
  running_server server({&handler}, options);
  client stranger(server.port(0));
  ASSERT_TRUE(stranger.send(framed("keep" + std::string(200'000, 'x'))));
  ASSERT_TRUE(handler.saw.wait([](const auto& s) { return s.requests == 1; }));
  client voter(server.port(1));
  ASSERT_TRUE(voter.send(framed("vote")));
  EXPECT_EQ(voter.receive_frame(), "vote");
}

TEST(node_listener, connections_of_brokers_use_up_none_of_the_clients_rate) {
  fake_handler handler([](const std::string& body) { return std::optional(reply_of(body)); });
  server_options options;
  options.listeners = {{"PLAINTEXT", "127.0.0.1", 0}, {"BROKERS", "127.0.0.1", 0, listener_use::brokers}};
  options.admission.max_new_per_second = 1;
  running_server server({&handler}, options);
  const auto is_answered = [](client c) { return c.send(framed("x")) && c.receive_frame() == "x"; };
  for (int i = 0; i < 200; ++i) ASSERT_TRUE(is_answered(client(server.port(1))));
  EXPECT_TRUE(is_answered(client(server.port(0)))) << "else it waits 200 s";
}

}  // namespace
}  // namespace jackdaw::net
