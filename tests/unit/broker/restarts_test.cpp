// What a start believes: the metadata log and the directories speak of predecessors, too.
#include <gmock/gmock.h>

#include "broker_fixture.hpp"
#include "jackdaw/protocol/messages/delete_records.hpp"

namespace jackdaw::testing {
namespace {

using values = std::vector<std::string>;
using ::testing::Contains;
using ::testing::HasSubstr;

class restarts : public broker_test {
 protected:
  static void delete_records(test_broker& b, std::string_view topic, std::int64_t before) {
    protocol::delete_records_request asked;
    asked.timeout_ms = 1000;
    auto& t = asked.topics.emplace_back();
    t.name = topic;
    t.partitions.push_back({partition_id{0}, offset{before}, {}});
    const auto answer = b.call<protocol::delete_records_response>(2, asked);
    ASSERT_EQ(answer.topics.at(0).partitions.at(0).error_code, error_code::none);
  }
};

TEST_F(restarts, topics_that_were_deleted_and_made_again_keep_their_records) {
  for (const bool is_clean : {true, false}) {
    test_broker b(3);
    const values names = {"s", "t", "u"};
    for (int round = 0; round < 2; ++round) {
      for (const auto& name : names) ASSERT_EQ(create_topic(b, name), error_code::none);
      for (const auto& name : names) produce(b, name, 0, {"of round " + std::to_string(round)});
      if (round == 1) break;
      for (const auto& name : names) ASSERT_EQ(delete_topic(b, name), error_code::none);
    }
    is_clean ? b.stop() : b.crash(crash_kind::process);
    b.start();
    for (const auto& name : names) EXPECT_EQ(read_all(b, name, 0), (values{"0:of round 1"})) << name << is_clean;
  }
}

TEST_F(restarts, deleted_records_stay_deleted_when_the_process_is_killed) {
  test_broker b;
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  for (const auto* value : {"a", "b", "c", "d"}) produce(b, "t", 0, {value});
  // The second deletion comes while the first one is being written.
  b.hold_workers(0);
  delete_records(b, "t", 1);
  delete_records(b, "t", 3);
  b.release_workers();
  b.crash(crash_kind::process);
  b.start();
  const auto from_deleted = b.call<protocol::fetch_response>(fetch_version, fetch_request("t", 0, 2));
  EXPECT_EQ(from_deleted.responses.at(0).partitions.at(0).error_code, error_code::offset_out_of_range);
  EXPECT_EQ(read_all(b, "t", 0, 3), (values{"3:d"}));
}

TEST_F(restarts, a_killed_process_takes_no_log_start_of_an_earlier_topic_for_a_new_ones) {
  test_broker b;
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  for (int i = 0; i < 5; ++i) produce(b, "t", 0, {"old"});
  delete_records(b, "t", 4);
  b.stop();
  b.start();
  ASSERT_EQ(delete_topic(b, "t"), error_code::none);
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  for (int i = 0; i < 3; ++i) produce(b, "t", 0, {"new"});
  b.crash(crash_kind::process);
  b.start();
  EXPECT_EQ(read_all(b, "t", 0), (values{"0:new", "1:new", "2:new"}));
}

// Without a second file beside them, which only this broker writes, the rows may be about any topic of that name.
TEST_F(restarts, checkpoints_forget_topics_that_were_deleted_while_the_broker_was_away) {
  test_broker b;
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  produce(b, "t", 0, {"a"});
  b.stop();
  const auto text = [&b](const std::string& file) {
    const auto bytes = b.disk->content("/data/" + file);
    return std::string(as_text(bytes));
  };
  const values files = {"recovery-point-offset-checkpoint", "replication-offset-checkpoint",
                        "log-start-offset-checkpoint"};
  const auto only_t = [&](const auto& file) { return &file == &files[2] ? "0\n2\nt 0 .\n#.*" : "0\n1\nt 0 .\n"; };
  for (const auto& file : files) {
    const auto before = text(file);
    ASSERT_THAT(before, ::testing::MatchesRegex(only_t(file))) << file;
    const auto after = "0\n2\ngone 0 7" + before.substr(3, before.find('#') - 3);
    ASSERT_TRUE(log::replace_file(*b.disk, "/data/" + file, as_bytes(after), true));
  }
  b.start();
  for (int i = 0; i < 20; ++i) b.advance(10'000);
  for (const auto& file : files) EXPECT_THAT(text(file), ::testing::MatchesRegex(only_t(file))) << file;
  ASSERT_EQ(create_topic(b, "gone"), error_code::none);
  EXPECT_EQ(produce(b, "gone", 0, {"b"}).base_offset, offset{0});
}

TEST_F(restarts, a_log_that_the_cluster_does_not_know_is_kept_and_told) {
  test_broker b;
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  produce(b, "t", 0, {"a"});
  b.stop();
  // Its disk comes to a node whose metadata is another one's.
  ASSERT_TRUE(b.disk->rename("/data/t-0", "/data/v-0"));
  static_cast<void>(test_broker::take_log());
  b.start();
  EXPECT_THAT(test_broker::take_log(), Contains(HasSubstr("jackdaw log orphans")));
  ASSERT_EQ(create_topic(b, "v"), error_code::none);
  EXPECT_EQ(produce(b, "v", 0, {"b"}).base_offset, offset{0});
  std::size_t orphans = 0;
  for (const auto& entry : b.disk->list("/data").value()) orphans += entry.name.ends_with("-orphan") ? 1 : 0;
  EXPECT_EQ(orphans, 1u);
}

}  // namespace
}  // namespace jackdaw::testing
