// Replicas that lack what they had, without anybody having seen it go: they don't lead before they have it again.
#include <gmock/gmock.h>

#include "jackdaw/protocol/messages/elect_leaders.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::seconds;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

const std::string t0_directory = "/data/t-0";
const std::string t0_records = t0_directory + "/00000000000000000000.log";

class lost_records : public replication_test {
 protected:
  lost_records() : replication_test({"replica.lag.time.max.ms=3000", "replica.socket.timeout.ms=1000"}) {}

  void begin(const settings& of_topic = {}) {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_NO_FATAL_FAILURE(make_topic(1, of_topic));
    ASSERT_TRUE(cluster.run_until([&] { return leads(n1) && at(n2) != nullptr && at(n3) != nullptr; }));
  }
  // Two replicas, both needed for what is acknowledged; n2 only votes.
  void begin_with_two() {
    ASSERT_NO_FATAL_FAILURE(begin({{"min.insync.replicas", "2"}}));
    decide([](auto& s) { s.replicas = s.isr = broker_list{n1, n3}; });
    write(n1, "a");
    end_of_a = cluster.disk(n3).file_size(t0_records).value();
    write(n1, "b");
    ASSERT_TRUE(cluster.run_until([this] { return end_at(n3) == offset{2} && high_watermark_at(n3) == offset{2}; }));
  }
  // n3 comes back when nobody else is there.
  void expect_that_it_waits_for_n1() {
    ASSERT_TRUE(cluster.run_until([this] { return state_at(n1)->elr.contains(n3); })) << "it had everything";
    kill(n1);
    cluster.start(n3);
    ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(n3); }));
    cluster.run_for(seconds(3));
    EXPECT_FALSE(leads(n3));
    cluster.start(n1);
    ASSERT_TRUE(cluster.run_until([this] { return has_isr(n2, {n1, n3}) && end_at(n3) == offset{2}; }));
    for (const auto id : {n1, n3}) EXPECT_THAT(content_at(id), ElementsAre("0/0:a", "1/0:b"));
  }
  void shut_down(broker_id id) {
    cluster.shut_down(id);
    client.forget(id);
  }
  void cut(broker_id id) {
    ASSERT_TRUE(cluster.disk(id).open(t0_records, log::open_mode::write_existing).value()->truncate(end_of_a));
  }
  // What a consumer gets there: values, or the error.
  std::string read(broker_id from, std::int64_t at) {
    protocol::fetch_request asked;
    asked.max_bytes = 1 << 20;
    auto& t = asked.topics.emplace_back();
    t.topic_id = topic;
    auto& p = t.partitions.emplace_back();
    p.fetch_offset = offset{at};
    p.partition_max_bytes = 1 << 20;
    const auto answer = client.send<protocol::fetch_response>(from, shard_of(0), 13, asked);
    EXPECT_TRUE(cluster.run_until([&] { return answer->arrived; }));
    if (!answer->arrived) return "no answer";
    const auto& row = answer->body.responses.at(0).partitions.at(0);
    if (row.error_code != error_code::none) return std::string(protocol::name_of(row.error_code));
    std::string text;
    protocol::batch_iterator batches(row.records ? row.records->bytes() : bytes_view{});
    while (const auto b = *batches.next()) {
      EXPECT_TRUE(protocol::validate(*b)) << "damaged bytes were given out";
      protocol::record_reader reader;
      EXPECT_TRUE(reader.open(*b));
      for (protocol::record_view r; *reader.next(r);) text += as_text(*r.value);
    }
    return text;
  }
  auto request_unclean_election() {
    protocol::elect_leaders_request unclean;
    unclean.election_type = 1;
    auto& t = unclean.topic_partitions->emplace_back();
    t.topic = "t";
    t.partitions = {partition_id{0}};
    return client.send<protocol::elect_leaders_response>(n2, 0, 2, unclean);
  }
  bool is_whole(std::int64_t end) {
    const auto* s = state_at(n2);
    return s->isr.size() == 3 && s->lost_replicas.empty() && all_have(offset{end});
  }

  // So that a start after a stop in order looks at the last batch alone.
  const settings all_indexed{{"index.interval.bytes", "1"}};
  std::uint64_t end_of_a = 0;
};

TEST_P(lost_records, whoever_lost_its_end_while_it_was_stopped_does_not_lead) {
  ASSERT_NO_FATAL_FAILURE(begin_with_two());
  shut_down(n3);
  cut(n3);
  expect_that_it_waits_for_n1();
}

TEST_P(lost_records, nor_does_one_that_lacks_another_disk_at_the_same_start) {
  ASSERT_NO_FATAL_FAILURE(begin_with_two());
  shut_down(n3);
  cluster.set(n3, {"log.dirs=/data,/second"});
  cluster.start(n3);
  cluster.run_for(seconds(3));
  ASSERT_TRUE(has_isr(n1, {n1, n3}));
  shut_down(n3);
  cut(n3);
  ASSERT_TRUE(cluster.disk(n3).remove_all("/second"));
  expect_that_it_waits_for_n1();
}

TEST_P(lost_records, nor_does_one_whose_disk_was_away_and_is_back_with_less) {
  ASSERT_NO_FATAL_FAILURE(begin_with_two());
  const auto restart = [this](const std::string& directories) {
    cluster.set(n3, {"log.dirs=" + directories});
    cluster.start(n3);
    cluster.run_for(seconds(3));
    shut_down(n3);
  };
  shut_down(n3);
  ASSERT_TRUE(cluster.disk(n3).create_directories("/second"));
  restart("/data,/second");
  // The metadata log and the file of directories go to the other disk, so that the partition's can be left out.
  for (const std::string name : {"/__cluster_metadata-0", "/data-directories"})
    ASSERT_TRUE(cluster.disk(n3).rename("/data" + name, "/second" + name));
  restart("/second,/data");
  ASSERT_TRUE(cluster.disk(n3).rename("/data", "/unmounted"));
  restart("/second,/data");
  ASSERT_TRUE(cluster.disk(n3).rename("/unmounted", "/data"));
  ASSERT_TRUE(state_at(n1)->lost_replicas.contains(n3));
  cut(n3);
  expect_that_it_waits_for_n1();
}

TEST_P(lost_records, nor_does_one_that_was_killed) {
  ASSERT_NO_FATAL_FAILURE(begin_with_two());
  cluster.run_for(seconds(6));  // the high watermark's checkpoint
  kill(n3);
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1}); }));
  cut(n3);
  expect_that_it_waits_for_n1();
}

TEST_P(lost_records, nor_does_one_whose_directory_was_emptied) {
  ASSERT_NO_FATAL_FAILURE(begin_with_two());
  shut_down(n3);
  ASSERT_TRUE(cluster.disk(n3).remove(t0_records));
  expect_that_it_waits_for_n1();
}

TEST_P(lost_records, nor_does_one_whose_directory_was_removed) {
  ASSERT_NO_FATAL_FAILURE(begin_with_two());
  shut_down(n3);
  ASSERT_TRUE(cluster.disk(n3).remove_all(t0_directory));
  expect_that_it_waits_for_n1();
}

// Its records are gone in any case. If it led, n3 would follow it, and throw away what it still has.
TEST_P(lost_records, whoever_led_alone_and_comes_back_without_its_disk_takes_nothing_from_the_others) {
  ASSERT_NO_FATAL_FAILURE(begin());
  decide([](auto& s) { s.replicas = s.isr = broker_list{n1, n3}; });
  write(n1, "a");
  ASSERT_TRUE(cluster.run_until([this] { return end_at(n3) == offset{1}; }));
  kill(n3);
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1}) && has_isr(n2, {n1}); }));
  write(n1, "b");
  kill(n1);
  ASSERT_TRUE(cluster.disk(n1).remove_all("/data"));
  for (const auto id : {n3, n1}) {
    cluster.start(id);
    ASSERT_TRUE(cluster.run_until([&] { return cluster.is_ready(id); }));
  }
  cluster.run_for(seconds(3));
  EXPECT_EQ(state_at(n2)->leader, broker_id{});

  const auto elected = request_unclean_election();
  ASSERT_TRUE(cluster.run_until([&] { return elected->arrived && has_isr(n2, {n1, n3}) && end_at(n1) == offset{1}; }));
  for (const auto id : {n1, n3}) EXPECT_THAT(content_at(id), ElementsAre("0/0:a"));
}

TEST_P(lost_records, a_broker_with_a_new_disk_stays_leader_after_an_immediate_unclean_election) {
  ASSERT_NO_FATAL_FAILURE(begin());
  decide([](auto& s) { s.replicas = s.isr = broker_list{n1}; });
  write(n1, "a");
  kill(n1);
  ASSERT_TRUE(cluster.run_until([this] { return state_at(n2)->leader == broker_id{}; }));
  ASSERT_TRUE(cluster.disk(n1).remove_all("/data"));
  cluster.start(n1);
  ASSERT_TRUE(cluster.run_until(
      [this] { return cluster.is_ready(n1) && state_at(n1) != nullptr && state_at(n1)->lost_replicas.contains(n1); }));
  const auto offline_epoch = state_at(n1)->leader_epoch;

  // The election precedes the broker's next round of AssignReplicasToDirs.
  const auto elected = request_unclean_election();
  ASSERT_TRUE(cluster.run_until([&] { return elected->arrived && leads(n1); }));
  cluster.run_for(seconds(1));
  EXPECT_EQ(state_at(n1)->leader_epoch.value(), offline_epoch.value() + 1);
  write(n1, "b");
  EXPECT_EQ(read(n1, 0), "b");
}

// ---- bit rot

TEST_P(lost_records, a_leader_that_reads_damage_from_its_disk_repairs_it) {
  ASSERT_NO_FATAL_FAILURE(begin(all_indexed));
  write(n1, "a");
  end_of_a = cluster.disk(n1).file_size(t0_records).value();
  write(n1, "b");
  write(n1, "c");
  shut_down(n1);
  cluster.disk(n1).flip_bit(t0_records, end_of_a + 65, 3);
  cluster.start(n1);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole(3); }));
  elect(n1);
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }));
  cluster.disk(n1).set_cached(false);
  EXPECT_EQ(read(n1, 0), "a");
  cluster.disk(n1).set_cached(true);
  EXPECT_THAT(cluster.said(n1), Contains(HasSubstr("Corrupt log detected (partition=t-0 offset=1 ")));
  const auto intact = cluster.disk(n2).content(t0_records);
  ASSERT_TRUE(cluster.run_until(
      [&] { return cluster.disk(n1).exists(t0_records) && cluster.disk(n1).content(t0_records) == intact; }));
  EXPECT_TRUE(leads(n1));
  for (const auto id : cluster.ids()) EXPECT_THAT(content_at(id), ElementsAre("0/0:a", "1/0:b", "2/0:c"));
}

TEST_P(lost_records, a_replica_takes_no_damage_and_the_leader_finds_it) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  end_of_a = cluster.disk(n1).file_size(t0_records).value();
  write(n1, "b");
  write(n1, "c");
  kill(n3, crash_kind::process);
  ASSERT_TRUE(cluster.disk(n3).remove_all(t0_directory));
  cluster.disk(n1).flip_bit(t0_records, end_of_a + 65, 3);
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return end_at(n3) == offset{3} && is_whole(3); }));
  EXPECT_THAT(cluster.said(n1), Contains(HasSubstr("Corrupt log detected (partition=t-0 offset=1 ")));
  for (const auto id : cluster.ids()) EXPECT_THAT(content_at(id), ElementsAre("0/0:a", "1/0:b", "2/0:c"));
}

TEST_P(lost_records, where_nobody_else_has_it_all_but_the_damage_is_given) {
  ASSERT_NO_FATAL_FAILURE(begin(all_indexed));
  decide([](auto& s) { s.replicas = s.isr = broker_list{n1}; });
  write(n1, "a");
  end_of_a = cluster.disk(n1).file_size(t0_records).value();
  write(n1, "b");
  write(n1, "c");
  shut_down(n1);
  cluster.disk(n1).flip_bit(t0_records, end_of_a + 65, 3);
  cluster.start(n1);
  cluster.disk(n1).set_cached(false);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(n1) && state_at(n1)->leader == n1; }));
  EXPECT_EQ(read(n1, 0), "a");
  EXPECT_EQ(read(n1, 1), "CORRUPT_MESSAGE");
  EXPECT_EQ(read(n1, 2), "c");
  write(n1, "d");
  EXPECT_EQ(read(n1, 3), "d");
}

// ---- connections

TEST_P(lost_records, a_follower_whose_connection_is_dead_one_way_makes_another) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  cluster.deafen(n2, n1);
  static_cast<void>(send(n1, "b", 1));
  ASSERT_TRUE(cluster.run_until([this] { return end_at(n2) == offset{2}; }, seconds(5)));
}

// ---- stops

TEST_P(lost_records, a_topic_that_is_deleted_while_a_broker_stops_disturbs_nothing) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(make_topic(20));
  ASSERT_TRUE(cluster.run_until([this] { return at(n3, 0) && at(n3, 19) && leads(n1, 0) && leads(n1, 19); }));
  for (int p = 0; p < 20; ++p) static_cast<void>(send(n1, "a", -1, {}, p));
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{1}, 0) && all_have(offset{1}, 19); }));
  cluster.stop(n3);
  submit([this](const metadata::image& image, random_source&) {
    // It is asked again if the controller went before it could answer.
    if (image.find_topic(topic) == nullptr) return std::vector<metadata::record>{};
    return std::vector<metadata::record>{metadata::topic_deleted{topic}};
  });
  ASSERT_TRUE(cluster.run_until([this] { return cluster.has_stopped(n3); }));
  EXPECT_THAT(cluster.said(n3), Not(Contains(::testing::ContainsRegex("failed|Failed to (truncate|close|write)"))));
}

INSTANTIATE_TEST_SUITE_P(seeds, lost_records, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
