#include "jackdaw/broker/log_component.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "jackdaw/protocol/messages/metadata.hpp"
#include "support/source_path.hpp"
#include "test_broker.hpp"

namespace jackdaw::broker {
namespace {

TEST(log_component, rows_stand_in_the_order_of_the_components) {
  for (std::size_t i = 0; i < log_components.size(); ++i) {
    EXPECT_EQ(static_cast<std::size_t>(log_components[i].component), i) << log_components[i].name;
  }
}

TEST(log_component, operators_read_of_each_in_the_docs) {
  std::ifstream file(jackdaw::testing::source_path("docs/operations/logging.md"));
  std::stringstream page;
  page << file.rdbuf();
  for (const auto& row : log_components) {
    const auto line = "| `" + std::string(row.name) + "` | " + std::string(row.help) + " |\n";
    EXPECT_NE(page.str().find(line), std::string::npos) << "docs/operations/logging.md lacks the row " << line;
  }
}

TEST(log_component, a_line_belongs_to_the_source_that_says_it) {
  EXPECT_EQ(component_of("../../src/broker/quorum/quorum.cpp"), log_component::quorum);
  EXPECT_EQ(component_of("/x/src/broker/controller/broker_watch.cpp"), log_component::nodes);
  EXPECT_EQ(component_of("/x/src/broker/partitions/storage/log_cleaner.cpp"), log_component::compaction);
  EXPECT_EQ(component_of("/x/src/broker/partitions/replication/replica_fetcher.cpp"), log_component::replication);
  EXPECT_EQ(component_of("/x/src/broker/partitions/partition_opener.cpp"), log_component::partitions);
  EXPECT_EQ(component_of("/x/src/broker/handlers/security/sasl.cpp"), log_component::security);
  EXPECT_EQ(component_of("/x/src/broker/handlers/topics/topics.cpp"), log_component::requests);
  EXPECT_EQ(component_of("/x/src/broker/node/housekeeping.cpp"), log_component::server);
}

TEST(log_component, requests_has_a_line_for_each_answer_while_its_level_is_debug) {
  testing::test_broker b;
  auto& lines = b.said_by[log_component::requests];
  b.call<protocol::metadata_response>(12, protocol::metadata_request{});
  EXPECT_TRUE(lines.empty());
  b.logs_everything = true;
  b.call<protocol::metadata_response>(12, protocol::metadata_request{});
  ASSERT_EQ(lines.size(), 1u);
  EXPECT_TRUE(lines[0].starts_with("Request completed: Metadata v12 (principal=User:ANONYMOUS client=")) << lines[0];
}

}  // namespace
}  // namespace jackdaw::broker
