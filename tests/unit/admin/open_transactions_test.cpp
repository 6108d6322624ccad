#include "jackdaw/admin/open_transactions.hpp"

#include <gtest/gtest.h>

#include "fake_topic.hpp"
#include "jackdaw/admin/transactions.hpp"

namespace jackdaw::admin {
namespace {

open_transaction open_in(std::int32_t partition) {
  open_transaction open;
  open.topic = "orders";
  open.partition = partition_id{partition};
  open.producer = producer_id{7};
  open.start = offset{100};
  return open;
}

coordinated_transaction known_as(std::string state) {
  coordinated_transaction t;
  t.transactional_id = "billing";
  t.producer = producer_id{7};
  t.state = std::move(state);
  t.started_ms = 1000;
  t.timeout_ms = 500;
  t.partitions["orders"] = {partition_id{0}, partition_id{3}};
  return t;
}

TEST(open_transactions, that_a_coordinator_has_are_ended_some_time) {
  for (const auto* state : {"Ongoing", "PrepareCommit", "PrepareAbort"}) {
    const auto known = known_as(state);
    EXPECT_FALSE(is_hanging(open_in(3), &known)) << state;
  }
}

TEST(open_transactions, that_no_coordinator_has_hang) {
  EXPECT_TRUE(is_hanging(open_in(3), nullptr));
  auto known = known_as("Ongoing");
  EXPECT_TRUE(is_hanging(open_in(1), &known)) << "another partition";
  known.producer = producer_id{8};
  EXPECT_TRUE(is_hanging(open_in(3), &known)) << "the id is another producer's by now";
  for (const auto* state : {"Empty", "CompleteCommit", "CompleteAbort"}) {
    known = known_as(state);
    EXPECT_TRUE(is_hanging(open_in(3), &known)) << state;
  }
}

TEST(open_transactions, time_out_only_while_nothing_is_decided) {
  EXPECT_EQ(known_as("Ongoing").times_out_ms(), 1500);
  EXPECT_EQ(known_as("PrepareCommit").times_out_ms(), std::nullopt);
}

TEST(operator_abort, reports_an_unknown_outcome_if_the_leader_fails_after_the_append) {
  fake_topic topic;
  net::client client{{}, std::make_unique<fake_topic_transport>(topic)};
  const auto is_unknown_after = [&](protocol::error_code code) {
    topic.marker_error = code;
    try {
      write_abort_marker(client, open_in(0));
    } catch (const failure& why) {
      return why.reason().find("may have taken effect") != std::string::npos;
    }
    ADD_FAILURE() << "the error was not reported";
    return false;
  };
  EXPECT_TRUE(is_unknown_after(protocol::error_code::kafka_storage_error));
  EXPECT_FALSE(is_unknown_after(protocol::error_code::invalid_producer_epoch));
}

}  // namespace
}  // namespace jackdaw::admin
