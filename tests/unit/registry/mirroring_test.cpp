// The writes of a cluster link, and the IDs that local registrations get beside it.
#include "jackdaw/registry/mirroring.hpp"

#include <gtest/gtest.h>

#include <limits>
#include <string>

#include "rest_client.hpp"

namespace jackdaw::registry {
namespace {

rest_call mirrored_registration(const std::string& subject, const std::string& type, std::int32_t id) {
  return {"POST",
          {"subjects", subject, "versions"},
          {{std::string(mirror_parameter), "true"}},
          R"({"schema":"\")" + type + R"(\"","version":1,"id":)" + std::to_string(id) + "}"};
}

int mirror_schema(rest_client& client, const std::string& subject, const std::string& type, std::int32_t id) {
  const auto call = mirrored_registration(subject, type, id);
  return client.call(call.method, call.segments, call.body, call.query).status;
}

std::int32_t register_local_schema(rest_client& client, const std::string& subject, const std::string& type,
                                   bool is_linked) {
  const auto response = client.call("POST", {"subjects", subject, "versions"}, rest_client::body_of(type),
                                    {{std::string(linked_parameter), is_linked ? "true" : "false"}});
  return std::stoi(response.body.substr(response.body.find(':') + 1));
}

TEST(mirroring, never_replaces_a_version_or_an_id) {
  rest_client client;
  client.add_schema("local", "string");
  EXPECT_EQ(mirror_schema(client, "local", "int", 7), 422);
  EXPECT_EQ(mirror_schema(client, "local", "string", 7), 422);
  EXPECT_EQ(mirror_schema(client, "other", "int", 1), 422);
  EXPECT_EQ(mirror_schema(client, "local", "string", 1), 200);
  EXPECT_EQ(client.call("GET", {"subjects"}).body, R"(["local"])");
  EXPECT_EQ(client.call("GET", {"schemas", "ids", "1", "schema"}).body, R"("string")");
}

TEST(mirroring, is_not_available_to_callers_with_acls) {
  rest_client client;
  const auto decision = client.interface.answer(client.table, mirrored_registration("orders", "int", 7), {7},
                                                [](needed_right, std::string_view) { return true; });
  EXPECT_EQ(decision.answer.status, 422);
  EXPECT_TRUE(decision.changes.empty());
}

TEST(mirroring, reserved_ids_outlast_the_link) {
  rest_client client;
  EXPECT_EQ(mirror_schema(client, "orders", "int", 100'001), 200);
  const auto first = register_local_schema(client, "a", "string", false);
  EXPECT_GT(first, 1'100'001);
  // Neither the source's next ID nor a local ID that returns from the source reserves more.
  EXPECT_EQ(mirror_schema(client, "payments", "long", 100'002), 200);
  EXPECT_EQ(mirror_schema(client, "returned", "string", first), 200);
  EXPECT_EQ(register_local_schema(client, "b", "bytes", true), first + 1);
  client.table.check();
}

TEST(mirroring, local_ids_avoid_the_source_before_anything_is_copied) {
  rest_client client;
  EXPECT_EQ(register_local_schema(client, "a", "string", false), 1);
  const auto linked = register_local_schema(client, "b", "int", true);
  EXPECT_GT(linked, 1'000'000);
  EXPECT_EQ(register_local_schema(client, "c", "long", true), linked + 1);
  EXPECT_GT(register_local_schema(client, ":.sales:a", "int", true), 1'000'000);
}

TEST(mirroring, clusters_with_the_same_source_continue_at_different_ids) {
  rest_client east{.interface = rest_interface({.cluster_id = "east"})};
  rest_client west{.interface = rest_interface({.cluster_id = "west"})};
  for (auto* client : {&east, &west}) EXPECT_EQ(mirror_schema(*client, "orders", "int", 1), 200);
  EXPECT_GT(std::abs(register_local_schema(east, "a", "long", true) - register_local_schema(west, "a", "long", true)),
            1000);
}

TEST(mirroring, reservation_near_the_maximum_id_leaves_local_ids) {
  rest_client client;
  constexpr std::int32_t high = std::numeric_limits<std::int32_t>::max() - 1000;
  EXPECT_EQ(mirror_schema(client, "orders", "int", high), 200);
  EXPECT_GT(register_local_schema(client, "a", "long", true), high + 1);
}

}  // namespace
}  // namespace jackdaw::registry
