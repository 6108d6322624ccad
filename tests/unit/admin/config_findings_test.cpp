#include "diagnosis/config_findings.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

std::string mapped_ports_of(const std::string& advertised, bool has_peers = true) {
  config_values configs;
  configs["listeners"].text = "EXTERNAL://:9092,INTERNAL://:19092,CONTROLLER://:9093";
  configs["advertised.listeners"].text = advertised;
  configs["controller.listener.names"].text = "CONTROLLER";
  configs["inter.broker.listener.name"].text = "INTERNAL";
  std::string out;
  for (const auto& l : mapped_listeners_in(configs, has_peers)) out += l.name + ' ' + l.advertised + ' ' + l.port + ';';
  return out;
}

TEST(config_findings, accepts_the_listeners_own_port) {
  EXPECT_EQ(mapped_ports_of(""), "");
  EXPECT_EQ(mapped_ports_of("external://a:9092, INTERNAL://b:19092"), "");
  EXPECT_EQ(mapped_ports_of("EXTERNAL://a:0,INTERNAL://b:19092"), "");
}

TEST(config_findings, rejects_the_port_of_another_listener) {
  EXPECT_EQ(mapped_ports_of("INTERNAL://b:19092,EXTERNAL://a:9093"), "EXTERNAL a:9093 9092;");
  EXPECT_EQ(mapped_ports_of("EXTERNAL://[::1]:19092,INTERNAL://b:19092"), "EXTERNAL [::1]:19092 9092;");
}

TEST(config_findings, leaves_a_dedicated_inter_broker_listener_to_the_other_brokers) {
  EXPECT_EQ(mapped_ports_of("EXTERNAL://a:9092,INTERNAL://b:1"), "");
  EXPECT_EQ(mapped_ports_of("EXTERNAL://a:9092,INTERNAL://b:1", false), "INTERNAL b:1 19092;");
  EXPECT_EQ(mapped_ports_of("INTERNAL://b:1"), "INTERNAL b:1 19092;");
}

}  // namespace
}  // namespace jackdaw::admin
