// Whole segments vanish from a stopped broker. No other replica may delete its copy, and no consumer may skip them.
#include <gmock/gmock.h>

#include "damaged_replicas.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::seconds;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::Not;
using ::testing::StartsWith;

// Broker 1 leads, and each of the records a to d has its own segment.
class lost_segments : public damaged_replicas {
 protected:
  void fill(const settings& of_topic = {{"min.insync.replicas", "2"}}) {
    ASSERT_NO_FATAL_FAILURE(begin(1, of_topic));
    for (const std::string value : {"a", "b", "c", "d"}) {
      const auto end = write(n1, value).base_offset + 1;
      ASSERT_TRUE(cluster.run_until([&] { return all_have(end); }));
      for (const auto id : cluster.ids()) ASSERT_TRUE(value == "d" || log_at(id).roll(cluster.wall_clock(id)));
    }
  }
  // After a kill, the segments are above the recovery point.
  void stop(broker_id id) {
    if (GetParam() % 2 == 0) return kill(id);
    cluster.shut_down(id);
    client.forget(id);
  }
  void stop_all() {
    for (const auto id : cluster.ids()) stop(id);
  }
  static std::string path_of(int base, const char* suffix) {
    return "/data/t-0/0000000000000000000" + std::to_string(base) + suffix;
  }
  void remove_segment(broker_id id, int base) {
    ASSERT_TRUE(cluster.disk(id).remove(path_of(base, ".log")));
    if (GetParam() % 4 >= 2) return;
    for (const auto* suffix : {".index", ".timeindex", ".snapshot"})
      static_cast<void>(cluster.disk(id).remove(path_of(base, suffix)));
  }
  // The base offset of the first batch that a consumer gets, or the error.
  std::string fetch(broker_id id, std::int64_t from) {
    protocol::fetch_request request;
    request.max_bytes = 1;
    auto& entry = request.topics.emplace_back();
    entry.topic = "t";
    entry.partitions.emplace_back().fetch_offset = offset{from};
    entry.partitions[0].partition_max_bytes = 1;
    const auto response = client.send<protocol::fetch_response>(id, shard_of(0), 12, request);
    EXPECT_TRUE(cluster.run_until([&] { return response->arrived; }));
    const auto& found = response->body.responses.at(0).partitions.at(0);
    if (found.error_code != error_code::none) return std::string(protocol::name_of(found.error_code));
    return std::to_string(protocol::batch_view(found.records->bytes()).base_offset().value());
  }
  bool all_start_at(std::int64_t start) {
    return is_whole() && all_have(offset{4}) && std::ranges::all_of(cluster.ids(), [&](broker_id id) {
             return log_at(id).log_start_offset() == offset{start} && content_at(id).size() == std::size_t(4 - start);
           });
  }
  // A leader with a higher log start offset would make the others follow it.
  void expect_start_under_each_leader(std::int64_t start) {
    ASSERT_TRUE(cluster.run_until([&] { return all_start_at(start); }, seconds(120)));
    cluster.run_for(seconds(2));
    for (const auto id : cluster.ids()) {
      elect(id);
      cluster.run_for(seconds(2));
      EXPECT_TRUE(all_start_at(start));
      EXPECT_EQ(fetch(id, start), std::to_string(start));
    }
    expect_equal();
  }
};

TEST_P(lost_segments, a_leader_copies_its_first_segments_again) {
  ASSERT_NO_FATAL_FAILURE(fill());
  stop_all();
  remove_segment(n1, 0);
  remove_segment(n1, 1);
  ASSERT_NO_FATAL_FAILURE(start_all());
  expect_start_under_each_leader(0);
  EXPECT_THAT(cluster.said(n1), Contains(StartsWith("Log segments are missing (partition=t-0 first_offset=0")));
  EXPECT_EQ(log_at(n1).truncations(), 0U);
}

TEST_P(lost_segments, a_follower_that_cannot_catch_up_has_the_first_segment) {
  ASSERT_NO_FATAL_FAILURE(fill({{"min.insync.replicas", "1"}}));
  decide([](auto& s) {
    s.replicas = s.isr = broker_list{n1, n2};
    ++s.leader_epoch;
  });
  cluster.run_for(seconds(1));
  cluster.shut_down(n2);
  client.forget(n2);
  for (const std::string value : {"e", "f"}) {
    write_to_leader(value);
    ASSERT_TRUE(log_at(n1).roll(cluster.wall_clock(n1)));
  }
  cluster.shut_down(n1);
  client.forget(n1);
  for (const int base : {0, 1, 2, 3}) remove_segment(n1, base);
  for (const auto id : {n1, n2}) cluster.start(id);
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }));
  cluster.run_for(seconds(30));
  for (const int at : {0, 1, 2, 3, 5}) EXPECT_EQ(fetch(n1, at), std::to_string(at));
  EXPECT_EQ(fetch(n1, 4), "CORRUPT_MESSAGE");
}

TEST_P(lost_segments, one_complete_replica_is_enough) {
  ASSERT_NO_FATAL_FAILURE(fill());
  stop_all();
  remove_segment(n1, 0);
  remove_segment(n1, 1);
  remove_segment(n2, 0);
  ASSERT_NO_FATAL_FAILURE(start_all());
  expect_start_under_each_leader(0);
}

TEST_P(lost_segments, consumers_wait_for_an_offline_replica_across_restarts) {
  ASSERT_NO_FATAL_FAILURE(fill());
  stop_all();
  for (const auto id : {n1, n2}) remove_segment(id, 0);
  for (int run = 0; run < 2; ++run) {
    for (const auto id : {n1, n2}) cluster.start(id);
    cluster.run_for(seconds(90));
    for (const auto id : {n1, n2}) {
      EXPECT_THAT(fetch(id, 0), ::testing::AnyOf("KAFKA_STORAGE_ERROR", "NOT_LEADER_OR_FOLLOWER"));
    }
    for (const auto id : {n1, n2}) stop(id);
  }
  ASSERT_NO_FATAL_FAILURE(start_all());
  expect_start_under_each_leader(0);
}

TEST_P(lost_segments, segments_that_no_replica_has_count_as_deleted) {
  ASSERT_NO_FATAL_FAILURE(fill());
  stop_all();
  for (const auto id : cluster.ids()) remove_segment(id, 0);
  remove_segment(n1, 1);
  ASSERT_NO_FATAL_FAILURE(start_all());
  expect_start_under_each_leader(1);
}

TEST_P(lost_segments, deleting_the_records_ends_the_wait_for_an_offline_replica) {
  ASSERT_NO_FATAL_FAILURE(fill());
  kill(n3);
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n2, {n1, n2}); }));
  for (const auto id : {n1, n2}) stop(id);
  for (const auto id : {n1, n2}) remove_segment(id, 0);
  for (const auto id : {n1, n2}) cluster.start(id);
  ASSERT_EQ(write_to_leader("e"), "4");
  const auto leader = leads(n1) ? n1 : n2;
  const auto deleted = delete_before(leader, 1);
  ASSERT_TRUE(cluster.run_until([&] { return deleted->arrived; }));
  EXPECT_EQ(fetch(leader, 0), "OFFSET_OUT_OF_RANGE");
  for (const auto id : {n1, n2}) EXPECT_THAT(content_at(id), ElementsAre("1/0:b", "2/0:c", "3/0:d", StartsWith("4/")));
}

TEST_P(lost_segments, a_lost_checkpoint_causes_no_copy) {
  ASSERT_NO_FATAL_FAILURE(fill());
  const auto deleted = delete_before(n1, 2);
  ASSERT_TRUE(cluster.run_until([&] { return deleted->arrived; }));
  cluster.run_for(seconds(1));
  for (const auto id : cluster.ids()) kill(id);
  remove_segment(n1, 0);
  remove_segment(n1, 1);
  ASSERT_TRUE(cluster.disk(n1).remove("/data/log-start-offset-checkpoint"));
  for (const auto id : {n1, n2}) cluster.start(id);
  ASSERT_TRUE(cluster.run_until([this] { return at(n1) != nullptr && log_at(n1).log_start_offset() == offset{2}; }));
  cluster.start(n3);
  expect_start_under_each_leader(2);
  EXPECT_EQ(log_at(n1).truncations(), 0U);
  EXPECT_THAT(cluster.said(n1), Not(Contains(StartsWith("Log segments are missing"))));
}

TEST_P(lost_segments, retention_stores_the_log_start_offset_before_it_deletes_a_segment) {
  ASSERT_NO_FATAL_FAILURE(fill({{"retention.ms", "60000"}}));
  int step = 0;
  int stored_at = 0;
  int renamed_at = 0;
  cluster.disk(n1).set_fault_hook([&](disk_operation what, const std::string& path) -> std::optional<errc> {
    if (what != disk_operation::rename) return std::nullopt;
    ++step;
    if (stored_at == 0 && path.find("log-start-offset-checkpoint") != std::string::npos) stored_at = step;
    if (path.starts_with(path_of(0, ".log"))) renamed_at = step;
    return std::nullopt;
  });
  ASSERT_TRUE(cluster.run_until([&] { return renamed_at != 0; }, seconds(700)));
  cluster.disk(n1).set_fault_hook({});
  EXPECT_GT(stored_at, 0);
  EXPECT_LT(stored_at, renamed_at);
}

TEST_P(lost_segments, retention_starts_the_repair_of_a_gap_that_delays_it) {
  ASSERT_NO_FATAL_FAILURE(fill({{"retention.ms", "86400000"}}));
  cluster.shut_down(n2);
  client.forget(n2);
  for (const auto* suffix : {".log", ".index", ".timeindex"}) ASSERT_TRUE(cluster.disk(n2).remove(path_of(1, suffix)));
  cluster.start(n2);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{4}); }));
  const auto size = log_at(n1).size_bytes();
  EXPECT_TRUE(cluster.run_until([&] { return log_at(n2).size_bytes() == size; }, seconds(400)));
  expect_equal();
}

TEST_P(lost_segments, consumers_do_not_skip_a_later_segment) {
  ASSERT_NO_FATAL_FAILURE(fill());
  stop_all();
  remove_segment(n1, 1);
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && all_have(offset{4}); }));
  elect(n1);
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }));
  EXPECT_THAT(fetch(n1, 1), ::testing::AnyOf("1", "KAFKA_STORAGE_ERROR"));
  expect_start_under_each_leader(0);
}

// Without a removal checkpoint, a restarted leader makes its lagging followers copy a compacted log again.
TEST_P(lost_segments, a_lagging_follower_keeps_the_last_copy) {
  ASSERT_NO_FATAL_FAILURE(fill({{"min.insync.replicas", "1"}, {"min.compaction.lag.ms", "86400000"}}));
  decide([](auto& s) {
    s.replicas = s.isr = broker_list{n1, n2};
    ++s.leader_epoch;
  });
  const auto expected = content_at(n2);
  kill(n2);
  ASSERT_EQ(write_to_leader("e"), "4");
  cluster.shut_down(n1);
  client.forget(n1);
  remove_segment(n1, GetParam() % 3 == 0 ? 1 : 0);
  cluster.start(n1);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(n1); }));
  submit([](const metadata::image&, random_source&) {
    return std::vector<metadata::record>{
        metadata::config_changed{metadata::config_resource::topic, "t", "cleanup.policy", "compact"}};
  });
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1) && log_at(n1).config().cleanup_compact; }));
  cluster.start(n2);
  cluster.run_for(seconds(30));
  EXPECT_THAT(cluster.said(n2), Contains(StartsWith("Replica cannot copy the log again")));
  EXPECT_EQ(content_at(n2), expected);
}

// The leader can add a follower to the ISR because of a fetch from before the truncation.
TEST_P(lost_segments, a_replica_does_not_lead_before_it_has_copied_the_log_again) {
  ASSERT_NO_FATAL_FAILURE(fill());
  stop(n2);
  remove_segment(n2, 0);
  // The repair then cannot scan its empty segment.
  cluster.disk(n2).set_fault_hook([this](disk_operation what, const std::string& path) {
    const bool is_inserted = at(n2) != nullptr && log_at(n2).segment_count() == 4 && !log_at(n2).is_truncating();
    return what == disk_operation::open && path == path_of(0, ".log") && is_inserted ? std::optional(errc::io)
                                                                                     : std::nullopt;
  });
  cluster.start(n2);
  ASSERT_TRUE(cluster.run_until([this] { return at(n2) != nullptr && log_at(n2).log_end_offset() == offset{0}; }));
  cluster.disk(n2).set_fault_hook([](disk_operation what, const std::string& path) {
    return what == disk_operation::write && path == path_of(0, ".log") ? std::optional(errc::io) : std::nullopt;
  });
  decide([](auto& s) {
    s.isr = broker_list{n1, n2, n3};
    s.lost_replicas = {};
    s.leader = n2;
    ++s.leader_epoch;
  });
  cluster.run_for(seconds(1));
  cluster.disk(n2).set_fault_hook({});
  expect_start_under_each_leader(0);
}

TEST_P(lost_segments, a_directory_move_continues_after_the_restore) {
  cluster.set(n1, {"log.dirs=/data,/second"});
  ASSERT_NO_FATAL_FAILURE(fill({{"min.insync.replicas", "1"}}));
  decide([](auto& s) {
    s.replicas = s.isr = broker_list{n1, n2};
    ++s.leader_epoch;
  });
  const auto expected = content_at(n1);
  const auto directory = at(n1)->log().directory();
  const auto destination = 1 - at(n1)->directory();
  for (const auto id : {n2, n1}) {
    cluster.shut_down(id);
    client.forget(id);
  }
  ASSERT_TRUE(cluster.disk(n1).remove(directory + "/0000000000000000000" + std::to_string(GetParam() % 3) + ".log"));
  cluster.start(n1);
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }));
  ASSERT_EQ(cluster.state(n1, shard_of(0)).partitions.move(*at(n1), destination), error_code::none);
  cluster.run_for(seconds(60));
  cluster.start(n2);
  ASSERT_TRUE(cluster.run_until([&] { return at(n1)->directory() == destination; }, seconds(120)));
  EXPECT_EQ(content_at(n1), expected);
}

INSTANTIATE_TEST_SUITE_P(seeds, lost_segments, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
