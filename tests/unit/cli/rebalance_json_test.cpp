#include "groups/rebalance_json.hpp"

#include <gtest/gtest.h>

namespace jackdaw::cli {

namespace {

TEST(rebalance_json, includes_every_field) {
  protocol::json_printer json;
  print_rebalance(json, {.began_ms = 1714558830123,
                         .causes = {{"left", "app-1-x", "app-1", "/10.0.0.7", "the consumer is being closed", {}},
                                    {"session_over", "app-2-y", "", "", "", {}}},
                         .generation = 7,
                         .joined_after_ms = 340,
                         .synced_after_ms = 3120,
                         .slowest_member = "app-3-z",
                         .dropped_members = {"app-4-w"},
                         .member_count = 2,
                         .partitions_moved = 3,
                         .partitions_assigned = 12,
                         .unknown_tags = {}});
  EXPECT_EQ(json.text(),
            R"({"began":"2024-05-01T10:20:30.123Z","generation":7,"causes":[{"kind":"left","member":"app-1-x",)"
            R"("client":"app-1","host":"10.0.0.7","reason":"the consumer is being closed"},{"kind":"session_over",)"
            R"("member":"app-2-y","client":null,"host":null,"reason":null}],"joined_after_ms":340,)"
            R"("assigned_after_ms":3120,"slowest_member":"app-3-z","dropped_members":["app-4-w"],"members":2,)"
            R"("partitions_moved":3,"partitions_assigned":12})");
}

}  // namespace

}  // namespace jackdaw::cli
