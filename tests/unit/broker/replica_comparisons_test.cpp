// Replicas with different records, although offsets and epochs are equal: nothing but a look at them tells.
#include <gmock/gmock.h>

#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

class replica_comparisons : public replication_test {
 protected:
  replica_comparisons() : replication_test({"replica.lag.time.max.ms=30000"}) {}

  void begin() {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_NO_FATAL_FAILURE(make_topic(1));
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }));
    for (const auto* value : {"a", "b", "c"}) ASSERT_EQ(write(n1, value).error_code, error_code::none);
    ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{3}); }));
  }
  std::vector<std::byte> last_batch(broker_id id) {
    auto& log = log_at(id);
    return read_at(log, log.log_end_offset() - 1);
  }
  // The last record there is another one from now on.
  void replace_last(broker_id id, std::vector<std::byte> with) {
    auto& log = log_at(id);
    const auto last = log.log_end_offset() - 1;
    ASSERT_TRUE(log.truncate_to(last));
    protocol::mutable_batch view{mutable_bytes(with)};
    view.set_base_offset(last);
    view.set_leader_epoch(leader_epoch{0});
    log::append_options how;
    how.now = cluster.wall_clock(id);
    how.origin = log::append_origin::replication;
    log::append_scratch scratch;
    ASSERT_TRUE(log.append(with, how, scratch).ok());
    ASSERT_EQ(log.log_end_offset(), last + 1);
  }
  void replace_last(broker_id id, const std::string& value) { replace_last(id, batch(id, value)); }
};

TEST_P(replica_comparisons, find_other_records_in_a_replica_and_have_them_copied_again) {
  ASSERT_NO_FATAL_FAILURE(begin());
  ASSERT_NO_FATAL_FAILURE(replace_last(n3, "x"));
  ASSERT_THAT(content_at(n3), ElementsAre("0/0:a", "1/0:b", "2/0:x"));
  ASSERT_TRUE(cluster.run_until([this] { return content_at(n3) == content_at(n1); }, minutes(10)));
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{3}) && has_isr(n1, {n1, n2, n3}); }));
  EXPECT_THAT(content_at(n3), ElementsAre("0/0:a", "1/0:b", "2/0:c"));
  EXPECT_THAT(cluster.said(n3), Contains(HasSubstr("Replica diverges from the majority (partition=t-0 offset=2)")));
  EXPECT_TRUE(leads(n1));
}

TEST_P(replica_comparisons, are_not_counted_as_consumer_traffic) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto& traffic = at(n3)->traffic();
  ASSERT_NO_FATAL_FAILURE(replace_last(n2, "x"));
  ASSERT_TRUE(cluster.run_until([this] { return content_at(n2) == content_at(n1); }, minutes(10)));
  EXPECT_GT(traffic.of<metrics::metric::fetch_requests>(), 0U);
  for (const auto id : cluster.ids()) EXPECT_EQ(at(id)->traffic().of<metrics::metric::bytes_out>(), 0U);
}

TEST_P(replica_comparisons, let_another_replica_lead_if_the_leader_is_alone_with_its_records) {
  ASSERT_NO_FATAL_FAILURE(begin());
  ASSERT_NO_FATAL_FAILURE(replace_last(n1, "x"));
  ASSERT_TRUE(cluster.run_until([this] { return content_at(n1) == content_at(n2); }, minutes(10)));
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n2, {n1, n2, n3}); }));
  for (const auto id : cluster.ids()) EXPECT_THAT(content_at(id), ElementsAre("0/0:a", "1/0:b", "2/0:c")) << id.value();
  const std::string kept = "/data/t-0/00000000000000000002-2.cut";
  EXPECT_THAT(cluster.said(n1), Contains(HasSubstr("Truncated records saved (partition=t-0 path=" + kept)));
  EXPECT_NE(as_text(cluster.disk(n1).content(kept)).find('x'), std::string_view::npos);
  for (const auto id : {n2, n3}) EXPECT_THAT(cluster.said(id), Not(Contains(HasSubstr("Replica diverges"))));
}

TEST_P(replica_comparisons, change_nothing_where_two_replicas_differ) {
  ASSERT_NO_FATAL_FAILURE(begin());
  decide([](auto& s) { s.replicas = s.isr = broker_list{n1, n2}; });
  ASSERT_NO_FATAL_FAILURE(replace_last(n2, "x"));
  const auto lines = [this](broker_id id) {
    const auto said = cluster.said(id);
    return std::count_if(said.begin(), said.end(), [](const auto& line) {
      return line.find("no majority (partition=t-0 offset=2): brokers 1, 2") != std::string::npos;
    });
  };
  cluster.run_for(minutes(20));
  EXPECT_EQ(lines(n1), 1);
  EXPECT_EQ(lines(n2), 0);
  EXPECT_THAT(content_at(n1), ElementsAre("0/0:a", "1/0:b", "2/0:c"));
  EXPECT_THAT(content_at(n2), ElementsAre("0/0:a", "1/0:b", "2/0:x"));
}

TEST_P(replica_comparisons, leave_replicas_alone_that_are_the_same) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto truncations = at(n3)->log().truncations();
  cluster.run_for(seconds(120));
  for (const auto id : cluster.ids()) EXPECT_THAT(cluster.said(id), Not(Contains(HasSubstr("Replica diverges"))));
  EXPECT_EQ(at(n3)->log().truncations(), truncations);
}

// One replica answers late, when the log isn't any more what it was when the question was asked.
TEST_P(replica_comparisons, forget_questions_about_a_log_that_was_cut_meanwhile) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto right = last_batch(n3);
  for (int i = 0; i < 20; ++i) {
    cluster.pause(n2);
    ASSERT_NO_FATAL_FAILURE(replace_last(n3, "x"));
    cluster.run_for(seconds(6));
    ASSERT_NO_FATAL_FAILURE(replace_last(n3, right));
    cluster.go_on(n2);
    cluster.run_for(seconds(1));
  }
  EXPECT_THAT(cluster.said(n3), Not(Contains(HasSubstr("Replica diverges"))));
}

INSTANTIATE_TEST_SUITE_P(seeds, replica_comparisons, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
