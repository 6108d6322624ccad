// A reader of committed records waits for bytes below the last stable offset, with a session and without.
#include "transaction_fixture.hpp"

namespace jackdaw::testing {
namespace {

class committed_waits : public transactions, public ::testing::WithParamInterface<std::int32_t> {
 protected:
  std::shared_ptr<test_broker::answer> ask(std::int32_t min_bytes, std::int64_t from = 0) {
    auto asked = fetch_request("t", 0, from, 500, min_bytes);
    asked.isolation_level = 1;
    asked.session_epoch = GetParam();
    auto answer = b.send(b.connect(1), fetch_version, asked);
    b.run();
    return answer;
  }
  std::size_t bytes_of(const std::shared_ptr<test_broker::answer>& answer) {
    const auto told = b.decode<protocol::fetch_response>(answer, fetch_version);
    return told.responses.at(0).partitions.at(0).records->bytes().size();
  }
};

TEST_P(committed_waits, a_commit_brings_all_bytes_of_its_transaction) {
  const auto p = init();
  ASSERT_EQ(write(p, 0, std::string(2000, 'x')), error_code::none);
  const auto answer = ask(1000);
  EXPECT_FALSE(answer->arrived);
  next(p, true);
  ASSERT_TRUE(answer->arrived);
  EXPECT_GT(bytes_of(answer), 2000U);
}

TEST_P(committed_waits, records_in_and_behind_an_open_transaction_do_not_end_the_wait) {
  const auto p = init();
  const auto answer = ask(1);
  ASSERT_EQ(write(p, 0, "open"), error_code::none);
  produce(b, "t", 0, {std::string(2000, 'x')});
  EXPECT_FALSE(answer->arrived);
  next(p, false);
  ASSERT_TRUE(answer->arrived);
  EXPECT_GT(bytes_of(answer), 0U);
}

TEST_P(committed_waits, a_transaction_from_before_a_restart_ends_the_wait_though_a_later_one_is_open) {
  const auto p = init();
  ASSERT_EQ(write(p, 0, "first"), error_code::none);
  ASSERT_EQ(write(init("later"), 0, "second", produce_version, "later"), error_code::none);
  b.stop();
  b.start();
  const auto answer = ask(1);
  EXPECT_FALSE(answer->arrived);
  next(p, true);
  ASSERT_TRUE(answer->arrived);
  EXPECT_GT(bytes_of(answer), 0U);
}

TEST_P(committed_waits, few_bytes_that_come_while_a_worker_looks_for_aborts_do_not_end_the_wait) {
  ASSERT_EQ(alter(b, topic_type, "t", "jackdaw.write.caching", "true"), error_code::none);
  const auto p = init();
  ASSERT_EQ(write(p, 0, "aborted"), error_code::none);
  next(p, false);
  for (const std::uint32_t shard : {0U, 1U}) b.hold_workers(shard);
  const auto answer = ask(5000, 1);  // the marker begins a segment, since the record before it is old
  ASSERT_GT(b.waiting_jobs(0) + b.waiting_jobs(1), 0U);
  produce(b, "t", 0, {"small"});
  b.release_workers();
  EXPECT_FALSE(answer->arrived);
  produce(b, "t", 0, {std::string(5000, 'x')});
  ASSERT_TRUE(answer->arrived);
  EXPECT_GT(bytes_of(answer), 5000U);
}

using committed_sessions = transactions;

TEST_F(committed_sessions, a_session_that_turns_to_uncommitted_records_hears_of_them) {
  const auto p = init();
  auto first = fetch_request("t", 0, 0);
  first.isolation_level = 1;
  first.session_epoch = 0;
  protocol::fetch_request asked;
  const auto reader = b.connect(1);  // the producer's requests must not wait behind the fetch
  asked.session_id = b.decode<protocol::fetch_response>(b.send(reader, fetch_version, first), fetch_version).session_id;
  asked.session_epoch = 1;
  asked.max_wait_ms = 500;
  asked.min_bytes = 1;
  const auto answer = b.send(reader, fetch_version, asked);
  EXPECT_FALSE(answer->arrived);
  ASSERT_EQ(write(p, 0, "open"), error_code::none);
  ASSERT_TRUE(answer->arrived);
  EXPECT_EQ(values_of(b.decode<protocol::fetch_response>(answer, fetch_version)).size(), 1U);
}

INSTANTIATE_TEST_SUITE_P(session_epoch, committed_waits, ::testing::Values(-1, 0));

}  // namespace
}  // namespace jackdaw::testing
