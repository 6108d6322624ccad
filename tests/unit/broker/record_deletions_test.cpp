// DeleteRecords on replicated partitions: what was deleted stays so, and replicas catch up all the same.
#include <gmock/gmock.h>

#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::seconds;
using ::testing::ElementsAre;

class record_deletions : public replication_test {
 protected:
  void begin(const broker_list& replicas = {n1, n2, n3}) {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_NO_FATAL_FAILURE(make_topic(1));
    if (replicas.size() < 3) decide([&](auto& s) { s.replicas = s.isr = replicas; });
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }));
  }
  void write_all(broker_id to, std::initializer_list<const char*> all) {
    for (const auto* value : all) ASSERT_EQ(write(to, value, 1).error_code, error_code::none);
  }
  auto wait_for(const std::shared_ptr<cluster_answer<protocol::delete_records_response>>& answer) {
    EXPECT_TRUE(cluster.run_until([&] { return answer->arrived; }));
    return answer->arrived ? answer->body.topics.at(0).partitions.at(0)
                           : protocol::delete_records_response::delete_records_partition_result{};
  }
  offset start_at(broker_id id) { return at(id) == nullptr ? no_offset : at(id)->log().log_start_offset(); }
  // One batch.
  void write_batch(broker_id to, int records) {
    protocol::batch_builder builder{protocol::batch_options{}};
    for (int i = 0; i < records; ++i) {
      const auto value = std::to_string(i);
      protocol::new_record record;
      record.timestamp = cluster.wall_clock(to);
      record.value = as_bytes(value);
      builder.add(record);
    }
    const auto made = builder.finish();
    protocol::produce_request asked;
    asked.acks = 1;
    auto& t = asked.topic_data.emplace_back();
    t.name = "t";
    t.partition_data.emplace_back().records = protocol::records_view::of(made->bytes());
    const auto answer = client.send<protocol::produce_response>(to, shard_of(0), 12, asked);
    ASSERT_TRUE(cluster.run_until([&] { return answer->arrived; }));
    ASSERT_EQ(row_of(answer).error_code, error_code::none);
  }
};

TEST_P(record_deletions, are_answered_when_whoever_may_lead_next_knows) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write_all(n1, {"a", "b", "c", "d"});
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{4}); }));
  const auto began = cluster.now();
  const auto row = wait_for(delete_before(n1, 3));
  EXPECT_EQ(row.error_code, error_code::none);
  EXPECT_EQ(row.low_watermark, 3);
  EXPECT_LT(cluster.now() - began, std::chrono::milliseconds(250)) << "nobody waits for the end of an idle fetch";
  kill(n1);
  for (const auto id : {n2, n3}) EXPECT_THAT(content_at(id), ElementsAre("3/0:d"));
  ASSERT_TRUE(cluster.run_until([this] { return leads(n2) || leads(n3); }));
  EXPECT_THAT(content_at(leads(n2) ? n2 : n3), ElementsAre("3/0:d")) << "what was deleted isn't back";
}

TEST_P(record_deletions, are_too_late_while_somebody_in_sync_says_nothing) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write_all(n1, {"a", "b"});
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{2}); }));
  cluster.deafen(n3, n1);
  const auto began = cluster.now();
  const auto early = delete_before(n1, 1, std::chrono::milliseconds(400));
  const auto late = delete_before(n1, 1, seconds(60));
  EXPECT_EQ(wait_for(early).error_code, error_code::request_timed_out);
  EXPECT_GE(cluster.now() - began, std::chrono::milliseconds(400));
  EXPECT_FALSE(late->arrived);
  const auto row = wait_for(late);  // n3 has made another connection, or isn't in sync any more
  EXPECT_EQ(row.error_code, error_code::none);
  EXPECT_EQ(row.low_watermark, 1);
  EXPECT_EQ(start_at(n3), offset{1});
}

TEST_P(record_deletions, that_wait_are_refused_when_another_broker_leads) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write_all(n1, {"a", "b"});
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{2}); }));
  cluster.deafen(n3, n1);
  const auto waits = delete_before(n1, 1, seconds(60));
  cluster.run_for(std::chrono::milliseconds(100));
  ASSERT_FALSE(waits->arrived);
  elect(n2);
  EXPECT_EQ(wait_for(waits).error_code, error_code::not_leader_or_follower);
}

TEST_P(record_deletions, up_to_the_middle_of_a_batch_keep_no_new_replica_out) {
  ASSERT_NO_FATAL_FAILURE(begin({n1}));
  ASSERT_NO_FATAL_FAILURE(write_batch(n1, 4));
  ASSERT_NO_FATAL_FAILURE(write_batch(n1, 4));
  ASSERT_TRUE(cluster.run_until([this] { return high_watermark_at(n1) == offset{8}; }));
  EXPECT_EQ(wait_for(delete_before(n1, 6)).error_code, error_code::none);
  decide([](auto& s) { s.replicas = broker_list{n1, n2, n3}; });
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{8}) && has_isr(n1, {n1, n2, n3}); }));
  write_all(n1, {"x"});
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{9}); }));
  for (const auto id : cluster.ids()) {
    EXPECT_EQ(start_at(id), offset{6}) << "node " << id.value();
    EXPECT_THAT(content_at(id), ElementsAre("4/0:0", "5/0:1", "6/0:2", "7/0:3", "8/0:x")) << "the batch is whole";
  }
}

// What n1 has deleted n2 never had, and n2 leads: what it wrote there must be copied, too.
class deleted_beyond_the_leader : public record_deletions {
 protected:
  void lead_with_less() {
    ASSERT_NO_FATAL_FAILURE(begin({n1, n2}));
    write_all(n1, {"a"});
    ASSERT_TRUE(cluster.run_until([this] { return end_at(n2) == offset{1}; }));
    kill(n2);
    ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1}); }));
    write_all(n1, {"b", "c", "d"});
    ASSERT_TRUE(cluster.run_until([this] { return high_watermark_at(n1) == offset{4}; }));
    ASSERT_EQ(wait_for(delete_before(n1, 4)).error_code, error_code::none);
    ASSERT_EQ(start_at(n1), offset{4});
    cluster.shut_down(n1);
    client.forget(n1);
    cluster.start(n2);
    ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(n2); }));
    decide([](auto& s) {
      s.leader = n2;
      s.isr = broker_list{n2};
      s.elr = s.last_known_elr = {};
      ++s.leader_epoch;
    });
    ASSERT_TRUE(cluster.run_until([this] { return leads(n2); }));
  }
  void expect_no_hole() {
    ASSERT_TRUE(cluster.run_until([this] { return has_isr(n2, {n1, n2}) && end_at(n1) == end_at(n2); }));
    EXPECT_EQ(start_at(n1), offset{0});
    EXPECT_EQ(content_at(n1), content_at(n2));
    EXPECT_GE(content_at(n1).size(), 6U);
  }
};

TEST_P(deleted_beyond_the_leader, one_that_is_not_there_yet) {
  ASSERT_NO_FATAL_FAILURE(lead_with_less());
  write_all(n2, {"v"});
  cluster.start(n1);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(n1); }));
  write_all(n2, {"w", "x", "y", "z"});
  expect_no_hole();
}

TEST_P(deleted_beyond_the_leader, one_that_has_passed_it) {
  ASSERT_NO_FATAL_FAILURE(lead_with_less());
  write_all(n2, {"v", "w", "x", "y", "z"});
  cluster.start(n1);
  expect_no_hole();
}

INSTANTIATE_TEST_SUITE_P(seeds, record_deletions, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));
INSTANTIATE_TEST_SUITE_P(seeds, deleted_beyond_the_leader, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
