// Deletions, moves and closes wait for the leases of a log.
#include "partitions/log_lease.hpp"

#include "entry/shard_state.hpp"
#include "log_moves_fixture.hpp"

namespace jackdaw::testing {
namespace {

class leased_logs : public log_moves {
 protected:
  broker::partition* open_log(test_broker& b, std::uint32_t shard, std::string_view topic) {
    return b.state(shard).partitions.find_open({topic_id_of(b, topic), partition_id{0}});
  }
  // The workers of shard 1 can be held while the metadata log goes on.
  std::string create_topic_on_shard_1(test_broker& b) {
    for (int i = 0; i < 64; ++i) {
      const auto name = "t" + std::to_string(i);
      EXPECT_EQ(create_topic(b, name), error_code::none);
      if (open_log(b, 1, name) != nullptr) return name;
    }
    ADD_FAILURE() << "shard 1 got no partition";
    return {};
  }
  // The directory `to` fails as soon as the copy of t-0 has its final name there.
  void fail_after_final_name(test_broker& b, const std::string& to) {
    b.disk->set_fault_hook([this, to](disk_operation what, const std::string& path) -> std::optional<errc> {
      if (!path.starts_with(to) || (what != disk_operation::rename && what != disk_operation::sync_directory))
        return std::nullopt;
      if (is_renamed) return errc::io;
      is_renamed = what == disk_operation::rename && path.find("t-0") != std::string::npos &&
                   path.find('/', to.size() + 1) == std::string::npos;
      return std::nullopt;
    });
  }

  bool is_renamed = false;
};

TEST_F(leased_logs, a_deletion_waits_for_a_writing_lease_and_not_for_a_reading_one) {
  test_broker b(1);
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  fill(b, 1);
  const broker::log_lease reading(*open_log(b, 0, "t"), broker::operation::read);
  broker::log_lease writing(*reading, broker::operation::removal_checkpoint);
  ASSERT_EQ(delete_topic(b, "t"), error_code::none);
  EXPECT_FALSE(reading || writing);
  EXPECT_TRUE(b.disk->exists("/data/t-0"));
  writing.give_back();
  b.run();
  EXPECT_FALSE(b.disk->exists("/data/t-0"));
}

TEST_F(leased_logs, the_directory_that_a_log_left_stays_until_its_leases_are_back) {
  for (const bool is_deleted : {false, true}) {
    test_broker b(1, settings());
    ASSERT_EQ(create_topic(b, "t"), error_code::none);
    fill(b, 1);
    const auto from = where(b, "t").now.directory;
    broker::log_lease lease(*open_log(b, 0, "t"), broker::operation::removal_checkpoint);
    ASSERT_EQ(move(b, other(from), "t"), error_code::none);
    EXPECT_EQ(where(b, "t").now.directory, other(from));
    EXPECT_FALSE(lease);
    if (is_deleted) {
      ASSERT_EQ(delete_topic(b, "t"), error_code::none);
    }
    EXPECT_TRUE(b.disk->exists(from + "/t-0"));
    EXPECT_TRUE(b.disk->exists(other(from) + "/t-0/moved-here"));
    lease.give_back();
    b.run();
    EXPECT_FALSE(b.disk->exists(from + "/t-0"));
    EXPECT_EQ(b.disk->exists(other(from) + "/t-0"), !is_deleted);
  }
}

TEST_F(leased_logs, a_deletion_waits_for_a_sync_under_way) {
  test_broker b(2, {"log.flush.interval.messages=1"});
  const auto topic = create_topic_on_shard_1(b);
  b.hold_workers(1);
  send_produce(b, b.connect(0), topic, 0, batch(b, {"x"}, {}));
  ASSERT_EQ(b.waiting_jobs(1), 1U);
  ASSERT_EQ(delete_topic(b, topic), error_code::none);
  EXPECT_EQ(b.waiting_jobs(1), 1U) << "the directory is renamed beside the sync";
  b.release_workers();
  EXPECT_FALSE(b.disk->exists("/data/" + topic + "-0"));
}

TEST_F(leased_logs, a_close_waits_for_a_sync_under_way_whose_records_are_acknowledged) {
  test_broker b(2, {"log.flush.interval.messages=1"});
  const auto topic = create_topic_on_shard_1(b);
  const broker::partition_key key{topic_id_of(b, topic), partition_id{0}};
  b.hold_workers(1);
  const auto sent = send_produce(b, b.connect(0), topic, 0, batch(b, {"x"}, {}));
  b.stop_shard(1);
  EXPECT_NE(b.state(1).partitions.find_open(key), nullptr);
  b.release_workers();
  EXPECT_EQ(b.state(1).partitions.find_open(key), nullptr);
  const auto response = b.decode<protocol::produce_response>(sent, produce_version);
  EXPECT_EQ(response.responses.at(0).partition_responses.at(0).error_code, error_code::none);
  b.crash(crash_kind::process);
}

TEST_F(leased_logs, a_close_does_not_release_appends_while_a_finished_copy_cannot_be_put_away) {
  test_broker b(1, settings());
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  fill(b, 3);
  const auto to = other(where(b, "t").now.directory);
  fail_after_final_name(b, to);
  ASSERT_EQ(move(b, to, "t"), error_code::none);
  const auto sent = send_produce(b, b.connect(0), "t", 0, batch(b, {"late"}, {}));
  ASSERT_TRUE(is_renamed);
  EXPECT_FALSE(sent->arrived);
  b.stop_shard(0);
  const auto response = b.decode<protocol::produce_response>(sent, produce_version);
  EXPECT_NE(response.responses.at(0).partition_responses.at(0).error_code, error_code::none);
  b.disk->set_fault_hook(nullptr);
  b.crash(crash_kind::process);
  b.start();
  EXPECT_EQ(read_all(b, "t", 0), expected_);
}

TEST_F(leased_logs, a_copy_that_cannot_be_put_away_does_not_hold_up_the_deletion_of_its_topic) {
  test_broker b(1, settings());
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  fill(b, 3);
  const auto from = where(b, "t").now.directory;
  fail_after_final_name(b, other(from));
  ASSERT_EQ(move(b, other(from), "t"), error_code::none);
  ASSERT_TRUE(is_renamed);
  ASSERT_EQ(delete_topic(b, "t"), error_code::none);
  b.advance(2000);
  EXPECT_FALSE(b.disk->exists(from + "/t-0"));
  b.disk->set_fault_hook(nullptr);
}

}  // namespace
}  // namespace jackdaw::testing
