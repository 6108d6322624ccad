#include "jackdaw/base/node_listeners.hpp"
#include "unit/base/config_support.hpp"

namespace jackdaw {
namespace {

TEST(config_listeners, kafkas_own_server_properties) {
  const broker_config c =
      loaded(file("process.roles=broker,controller\nnode.id=1\ncontroller.quorum.bootstrap.servers=localhost:9093\n"
                  "listeners=PLAINTEXT://:9092,CONTROLLER://:9093\ninter.broker.listener.name=PLAINTEXT\n"
                  "advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093\n"
                  "controller.listener.names=CONTROLLER\n"
                  "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL\n"));
  EXPECT_EQ(shown(c.listeners), "PLAINTEXT://:9092/PLAINTEXT ");
  EXPECT_EQ(shown(c.controller_listeners), "CONTROLLER://:9093/PLAINTEXT ");
  EXPECT_EQ(shown(c.advertised_listeners), "PLAINTEXT://localhost:9092/PLAINTEXT ");
  EXPECT_EQ(c.inter_broker_listener, "PLAINTEXT");
}

TEST(config_listeners, of_a_compose_file) {
  config_input in;
  in.environment = {
      {"KAFKA_NODE_ID", "2"},
      {"KAFKA_PROCESS_ROLES", "broker,controller"},
      {"KAFKA_CONTROLLER_QUORUM_VOTERS", "1@kafka-1:9093,2@kafka-2:9093"},
      {"KAFKA_LISTENERS", "PLAINTEXT://:19092,CONTROLLER://:9093,PLAINTEXT_HOST://:9092"},
      {"KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://kafka-2:19092,PLAINTEXT_HOST://localhost:39092,"},
      {"KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT"},
      {"KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER"},
      {"KAFKA_INTER_BROKER_LISTENER_NAME", "PLAINTEXT"}};
  const broker_config c = loaded(in);
  EXPECT_EQ(shown(c.listeners), "PLAINTEXT://:19092/PLAINTEXT PLAINTEXT_HOST://:9092/PLAINTEXT ");
  EXPECT_EQ(shown(c.advertised_listeners),
            "PLAINTEXT://kafka-2:19092/PLAINTEXT PLAINTEXT_HOST://localhost:39092/PLAINTEXT ");
  ASSERT_EQ(c.controller_quorum_voters.size(), 2u);
  EXPECT_EQ(c.controller_quorum_voters[1].id, broker_id{2});
  EXPECT_EQ(c.controller_quorum_voters[1].host, "kafka-2");
  EXPECT_EQ(c.controller_quorum_voters[1].port, 9093);
  EXPECT_FALSE(c.controller_quorum_fetch_timeout_ms) << "unset is not Kafka's default";
}

TEST(config_listeners, only_advertised_ones_in_a_container) {
  config_input in;
  in.environment = {{"KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://broker:29092"}};
  EXPECT_EQ(shown(loaded(in).listeners), "PLAINTEXT://:29092/PLAINTEXT ");
  EXPECT_EQ(shown(loaded(in).advertised_listeners), "PLAINTEXT://broker:29092/PLAINTEXT ");
}

TEST(config_listeners, a_file_without_listeners_listens_everywhere) {
  EXPECT_EQ(shown(loaded(file("node.id=1\n")).listeners), "PLAINTEXT://:9092/PLAINTEXT ");
}

TEST(config_listeners, addresses) {
  EXPECT_EQ(shown(loaded(file("listeners=plaintext://[::1]:0\n")).listeners), "PLAINTEXT://::1:0/PLAINTEXT ");
  EXPECT_EQ(
      loaded(file("listener.security.protocol.map=A:plaintext,B:PLAINTEXT\nlisteners=A://127.0.0.1:1,B://[::1]:1\n"))
          .listeners.size(),
      2u);
}

TEST(config_listeners, every_spelling_of_all_interfaces_is_understood_and_the_machines_name_advertised) {
  for (const char* host : {"", "[::]", "::", "[::0]", "[0:0:0:0:0:0:0:0]"}) {
    const broker_config c = loaded(file(std::string("listeners=PLAINTEXT://") + host + ":9092\n"));
    EXPECT_EQ(shown(c.advertised_listeners), "PLAINTEXT://:9092/PLAINTEXT ") << host;
  }
  for (const char* host : {"0.0.0.0", "[::]", "::0"}) {
    const broker_config c =
        loaded(file(std::string("advertised.listeners=PLAINTEXT://h:1\nlisteners=PLAINTEXT://") + host + ":9092\n"));
    ASSERT_EQ(c.listeners.size(), 1U) << host;
    EXPECT_EQ(shown(c.advertised_listeners), "PLAINTEXT://h:1/PLAINTEXT ") << host;
  }
}

TEST(config_listeners, an_address_of_version_6_needs_no_brackets) {
  EXPECT_EQ(shown(loaded(file("listeners=PLAINTEXT://::1:9092\n")).listeners), "PLAINTEXT://::1:9092/PLAINTEXT ");
}

struct bad_listeners {
  const char* text;
  const char* problem;
};

class config_listeners_refused : public ::testing::TestWithParam<bad_listeners> {};

TEST_P(config_listeners_refused, with_a_sentence) { EXPECT_EQ(problems(file(GetParam().text)), GetParam().problem); }

INSTANTIATE_TEST_SUITE_P(
    cases, config_listeners_refused,
    ::testing::Values(
        bad_listeners{"listeners=PLAINTEXT:9092\n",
                      "server.properties:1: Invalid configuration listeners=PLAINTEXT:9092: PLAINTEXT:9092: expected "
                      "NAME://HOST:PORT with a port from 0 to 65535"},
        bad_listeners{"listeners=PLAINTEXT://h:70000\n",
                      "server.properties:1: Invalid configuration listeners=PLAINTEXT://h:70000: PLAINTEXT://h:70000: "
                      "expected NAME://HOST:PORT with a port from 0 to 65535"},
        bad_listeners{"listeners=FOO://:1\n",
                      "server.properties:1: Invalid configuration listeners=FOO://:1: FOO://:1: "
                      "listener.security.protocol.map has no entry for this listener"},
        bad_listeners{"listeners=PLAINTEXT://:1,PLAINTEXT://:2\n",
                      "server.properties:1: Invalid configuration listeners=PLAINTEXT://:1,PLAINTEXT://:2: "
                      "PLAINTEXT://:2: duplicate listener name"},
        bad_listeners{
            "listener.security.protocol.map=A:PLAINTEXT,B:PLAINTEXT\nlisteners=A://:1,B://:1\n",
            "server.properties:2: Invalid configuration listeners=A://:1,B://:1: B://:1: duplicate listener port"},
        bad_listeners{
            "listener.security.protocol.map=A:FOO\nlisteners=PLAINTEXT://:1\n",
            "server.properties:1: Invalid configuration listener.security.protocol.map=A:FOO: expected a "
            "comma-separated list of NAME:PROTOCOL, where PROTOCOL is one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL\n"
            "server.properties:2: Invalid configuration listeners=PLAINTEXT://:1: PLAINTEXT://:1: "
            "listener.security.protocol.map has no entry for this listener"},
        bad_listeners{"listeners=PLAINTEXT://0.0.0.0:9092\n",
                      "server.properties:1: Invalid configuration listeners=PLAINTEXT://0.0.0.0:9092: PLAINTEXT: "
                      "clients cannot connect to 0.0.0.0; set advertised.listeners to an address that they can reach"},
        bad_listeners{"listeners=PLAINTEXT://:1\nadvertised.listeners=PLAINTEXT://[::]:1\n",
                      "server.properties:2: Invalid configuration advertised.listeners=PLAINTEXT://[::]:1: PLAINTEXT: "
                      "clients cannot connect to ::; set advertised.listeners to an address that they can reach"},
        bad_listeners{"listeners=PLAINTEXT://*:1\n",
                      "server.properties:1: Invalid configuration listeners=PLAINTEXT://*:1: PLAINTEXT://*:1: expected "
                      "NAME://HOST:PORT with a port from 0 to 65535; leave HOST empty to bind all interfaces"},
        bad_listeners{"listener.security.protocol.map=A:PLAINTEXT,B:PLAINTEXT\nlisteners=A://127.0.0.1:1,B://[::]:1\n"
                      "advertised.listeners=A://h:1,B://h:2\ninter.broker.listener.name=A\n",
                      "server.properties:2: Invalid configuration listeners=A://127.0.0.1:1,B://[::]:1: B://[::]:1: "
                      "duplicate listener port"},
        bad_listeners{"listeners=PLAINTEXT://:1\nadvertised.listeners=SSL://h:1,PLAINTEXT://h:1\n",
                      "server.properties:2: Invalid configuration advertised.listeners=SSL://h:1,PLAINTEXT://h:1: SSL "
                      "is not defined in listeners"},
        bad_listeners{"listeners=PLAINTEXT://:1\ninter.broker.listener.name=FOO\n",
                      "server.properties:2: Invalid configuration inter.broker.listener.name=FOO: FOO is not defined "
                      "in listeners"},
        bad_listeners{"listeners=PLAINTEXT://:1\ncontroller.listener.names=CONTROLLER\n",
                      "server.properties:2: Invalid configuration controller.listener.names=CONTROLLER: CONTROLLER is "
                      "not defined in listeners, but process.roles includes controller"},
        bad_listeners{"listeners=CONTROLLER://:1\ncontroller.listener.names=CONTROLLER\n",
                      "server.properties:1: Invalid configuration listeners=CONTROLLER://:1: a broker needs at least "
                      "one listener that is not in controller.listener.names"},
        bad_listeners{"node.id=1\ncontroller.quorum.voters=1@h:1,2@h:1,1@g:1\n",
                      "server.properties:2: Invalid configuration controller.quorum.voters=1@h:1,2@h:1,1@g:1: node 1 "
                      "is listed twice; each voter needs a unique node.id"},
        bad_listeners{"node.id=3\ncontroller.quorum.voters=1@h:1\n",
                      "server.properties:2: Invalid configuration controller.quorum.voters=1@h:1: node.id=3 has the "
                      "controller role, so it must be listed as a voter"},
        bad_listeners{
            "process.roles=broker\nnode.id=1\ncontroller.listener.names=C\ncontroller.quorum.voters=1@h:1,2@h:2\n",
            "server.properties:4: Invalid configuration controller.quorum.voters=1@h:1,2@h:2: node.id=1 is listed as a "
            "voter, but process.roles does not include controller; remove the voter (jackdaw quorum remove-voter 1) "
            "and delete it from this list"}));

TEST(config_listeners, of_controllers_are_known_to_brokers_that_have_none) {
  const auto of_controllers = [](const std::string& more) {
    const auto found = listener_of_controllers(loaded(file("process.roles=broker\nlisteners=SSL://:1\n" + more)));
    return found ? found->name + '/' + name_of(found->security) : "none";
  };
  EXPECT_EQ(of_controllers("controller.listener.names=inner,OTHER\n"
                           "listener.security.protocol.map=INNER:SASL_SSL,OTHER:SSL,SSL:SSL\n"),
            "INNER/SASL_SSL");
  EXPECT_EQ(of_controllers("controller.listener.names=CONTROLLER\n"), "none") << "the brokers' protocol counts";
  const auto plain = listener_of_controllers(
      loaded(file("process.roles=broker\nlisteners=PLAINTEXT://:1\ncontroller.listener.names=CONTROLLER\n")));
  ASSERT_TRUE(plain);
  EXPECT_EQ(plain->security, security_protocol::plaintext);
  EXPECT_EQ(of_controllers("controller.listener.names=SASL_SSL\n"), "SASL_SSL/SASL_SSL");
  EXPECT_EQ(of_controllers("controller.listener.names=INNER\nlistener.security.protocol.map=SSL:SSL\n"), "none");
  EXPECT_EQ(of_controllers(""), "none");
}

TEST(config_listeners, of_brokers_may_be_named_by_a_controller) {
  const std::string controller = "process.roles=controller\nlisteners=C://:1\ncontroller.listener.names=C\n";
  EXPECT_EQ(listener_of_brokers(loaded(file(controller))).name, "");
  EXPECT_EQ(listener_of_brokers(loaded(file(controller + "inter.broker.listener.name=nodes\n"))).name, "NODES");
}

}  // namespace
}  // namespace jackdaw
