#include "jackdaw/base/initial_controllers.hpp"

#include <gtest/gtest.h>

#include "config_support.hpp"

namespace jackdaw {
namespace {

const std::string both = "1@one.example:9093:3Db5QLSqSZieL3rJBUUegA,2@[::1]:9095:JEXY6aqzQY-32P5TStzaFg";

std::string refused(const std::string& text) {
  const auto parsed = parse_initial_controllers(text);
  EXPECT_FALSE(parsed) << text;
  return parsed ? "" : parsed.error().detail;
}

TEST(initial_controllers, are_read_as_they_are_written) {
  const auto parsed = parse_initial_controllers(both);
  ASSERT_TRUE(parsed) << parsed.error().detail;
  ASSERT_EQ(parsed->size(), 2U);
  EXPECT_EQ((*parsed)[1].id, broker_id{2});
  EXPECT_EQ((*parsed)[1].at.host, "[::1]");
  EXPECT_EQ((*parsed)[1].at.port, 9095);
  EXPECT_EQ(to_string((*parsed)[1].directory), "JEXY6aqzQY-32P5TStzaFg");
  EXPECT_EQ(to_string(*parsed), both);
  const auto kept = decode_initial_controllers(encode_initial_controllers(*parsed));
  ASSERT_TRUE(kept);
  EXPECT_EQ(to_string(*kept), both);
  EXPECT_TRUE(decode_initial_controllers(encode_initial_controllers({}))->empty());
  EXPECT_FALSE(decode_initial_controllers("version=0\ncontrollers=1@one"));
}

TEST(initial_controllers, that_make_no_sense_are_refused_with_what_is_wrong) {
  EXPECT_NE(refused("one.example:9093:3Db5QLSqSZieL3rJBUUegA").find("node.id"), std::string::npos);
  EXPECT_NE(refused("1@one.example:9093").find("directory ID"), std::string::npos);
  EXPECT_NE(refused("1@one.example:0:3Db5QLSqSZieL3rJBUUegA").find("port"), std::string::npos);
  EXPECT_NE(refused("1@one.example:9093:foo").find("22 characters"), std::string::npos);
  EXPECT_NE(refused(both + ",2@three.example:9093:JEXY6aqzQY-32P5TStzaFg").find("more than once"), std::string::npos);
  EXPECT_NE(refused("").find("node.id"), std::string::npos);
}

TEST(initial_controllers, are_this_node_alone_where_its_settings_name_nobody_else) {
  const auto alone = [](std::vector<std::string> settings) {
    settings.insert(settings.begin(), {"node.id=1", "controller.listener.names=CONTROLLER",
                                       "listeners=PLAINTEXT://:9092,CONTROLLER://:9093"});
    auto loaded = load_broker_config({"", "", {}, std::move(settings)});
    EXPECT_TRUE(loaded) << loaded.error().detail;
    return loaded && begins_alone(loaded->config);
  };
  EXPECT_TRUE(alone({}));
  EXPECT_TRUE(alone({"controller.quorum.voters=1@localhost:9093"}));
  EXPECT_TRUE(alone({"controller.quorum.bootstrap.servers=localhost:9093"})) << "as in Kafka's own server.properties";
  EXPECT_FALSE(alone({"controller.quorum.bootstrap.servers=localhost:9095"}));
  EXPECT_FALSE(alone({"controller.quorum.bootstrap.servers=127.0.0.11:9093",
                      "listeners=PLAINTEXT://:9092,CONTROLLER://127.0.0.12:9093"}));
  EXPECT_FALSE(alone({"controller.quorum.bootstrap.servers=localhost:9093,other:9093"}));
  EXPECT_FALSE(alone({"controller.quorum.voters=1@localhost:9093,2@localhost:9095"}));
}

TEST(initial_controllers, may_be_joined_by_controllers_that_are_told_to) {
  const auto joins = [](std::vector<std::string> settings) {
    const auto loaded = load_broker_config({"", "", {}, std::move(settings)});
    EXPECT_TRUE(loaded);
    return joins_by_itself(loaded->config);
  };
  EXPECT_FALSE(joins({}));
  EXPECT_TRUE(joins({"controller.quorum.auto.join.enable=true"}));
  EXPECT_FALSE(joins({"controller.quorum.auto.join.enable=false"}));
  EXPECT_FALSE(joins({"controller.quorum.auto.join.enable=true", "process.roles=broker"}));
}

}  // namespace
}  // namespace jackdaw
