#include "kit/bootstrap.hpp"

#include <gtest/gtest.h>

namespace jackdaw::cli {
namespace {

TEST(default_bootstrap, is_localhost_where_no_server_is_configured) {
  EXPECT_EQ(default_bootstrap({}), "localhost:9092");
  EXPECT_EQ(default_bootstrap({{"PATH", "/usr/bin"}, {"KAFKA_HEAP_OPTS", "-Xmx1g"}}), "localhost:9092");
}

TEST(default_bootstrap, is_where_a_containers_server_serves_other_brokers) {
  EXPECT_EQ(default_bootstrap(
                {{"KAFKA_LISTENERS", "OUTSIDE://:9094,INSIDE://:19092,CONTROLLER://:9093"},
                 {"KAFKA_ADVERTISED_LISTENERS", "OUTSIDE://localhost:9094,INSIDE://kafka-2:19092"},
                 {"KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER"},
                 {"KAFKA_INTER_BROKER_LISTENER_NAME", "INSIDE"},
                 {"KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "CONTROLLER:PLAINTEXT,INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT"}}),
            "localhost:19092");
  EXPECT_EQ(default_bootstrap({{"KAFKA_LISTENERS", "PLAINTEXT://kafka-2:29092"}}), "kafka-2:29092");
  EXPECT_EQ(default_bootstrap({{"KAFKA_LISTENERS", "PLAINTEXT://[::1]:29092"}}), "[::1]:29092");
  EXPECT_EQ(default_bootstrap({{"KAFKA_LISTENERS", "PLAINTEXT://0.0.0.0:29092"},
                               {"KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://kafka-2:29092"}}),
            "localhost:29092");
}

TEST(default_bootstrap, of_a_server_that_is_no_broker_is_its_listener_for_controllers) {
  EXPECT_EQ(default_bootstrap({{"KAFKA_PROCESS_ROLES", "controller"},
                               {"KAFKA_LISTENERS", "CONTROLLER://:9093"},
                               {"KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER"}}),
            "localhost:9093");
}

TEST(default_bootstrap, is_localhost_when_the_variables_make_no_sense) {
  EXPECT_EQ(default_bootstrap({{"KAFKA_LISTENERS", "nonsense"}}), "localhost:9092");
}

}  // namespace
}  // namespace jackdaw::cli
