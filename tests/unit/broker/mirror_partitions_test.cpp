// Replicated mirror partitions. The tests take the place of the link and of the controller's decisions.
#include <gmock/gmock.h>

#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "jackdaw/protocol/messages/offset_for_leader_epoch.hpp"
#include "links/links_feature.hpp"
#include "links/mirror_appends.hpp"
#include "replication_fixture.hpp"
#include "support/test_batch.hpp"

namespace jackdaw::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;

class mirror_partitions : public replication_test {
 protected:
  mirror_partitions() : replication_test({"replica.lag.time.max.ms=30000"}) {}

  void start_topic() {
    start_all();
    make_topic(1, {{"retention.ms", "-1"}});
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }));
  }
  void start_mirror() {
    start_topic();
    change_mirror({}, 1000);
  }
  void change_mirror(const metadata::mirror_topic& mirror, int epoch) {
    submit([=, this](const metadata::image& image, random_source&) {
      auto state = *image.find_partition(topic, partition_id{0});
      state.leader_epoch = leader_epoch{epoch};
      ++state.partition_epoch;
      return std::vector<metadata::record>{
          metadata::partition_changed{topic, partition_id{0}, state},
          metadata::mirror_changed{topic, std::make_shared<const metadata::mirror_topic>(mirror)}};
    });
    ASSERT_TRUE(cluster.run_until([&] { return leads(n1) && at(n1)->epoch() == leader_epoch{epoch}; }));
  }
  void promote() {
    metadata::mirror_topic mirror;
    mirror.state = metadata::mirror_state::promoted;
    mirror.promoted_epoch = leader_epoch{11'000};
    change_mirror(mirror, 11'000);
  }
  void fail_back(const metadata::fork_point& fork) {
    metadata::mirror_topic mirror;
    mirror.fork_epoch = leader_epoch{500};
    mirror.forks = {fork};
    change_mirror(mirror, 1500);
  }

  static std::vector<std::byte> source_batch(std::int64_t base, int epoch, const std::string& value,
                                             protocol::batch_options how = {}) {
    how.base_offset = offset{base};
    how.leader_epoch = leader_epoch{epoch};
    return make_batch({test_record{value}}, how);
  }
  link::mirror_outcome copy(broker_id to, std::vector<std::byte> batches, std::int64_t source_start = 0) {
    auto& mirrors = mirrors_of(cluster.state(to, shard_of(0)));
    auto outcome = mirrors.append({topic, partition_id{0}}, {end_at(to), batches, offset{source_start}, keep_from});
    cluster.shard(to, shard_of(0)).end_of_batch({cluster.now(), cluster.wall_clock(to)});
    return outcome;
  }
  bool reaches(std::int64_t end) {
    return cluster.run_until([&] { return all_have(offset{end}); });
  }
  void expect_everywhere(const std::vector<std::string>& content) {
    for (const auto id : cluster.ids()) EXPECT_EQ(content_at(id), content) << "broker " << id.value();
  }
  template <class Response, class Request>
  auto call_leader(std::int16_t version, const Request& request) {
    const auto response = client.send<Response>(n1, shard_of(0), version, request);
    EXPECT_TRUE(cluster.run_until([&] { return response->arrived; }));
    return response->body.topics.at(0).partitions.at(0);
  }
  std::pair<int, std::int64_t> end_of_epoch(int epoch) {
    protocol::offset_for_leader_epoch_request request;
    request.replica_id = broker_id{-1};
    request.topics.emplace_back().topic = "t";
    request.topics[0].partitions.emplace_back().leader_epoch = leader_epoch{epoch};
    const auto found = call_leader<protocol::offset_for_leader_epoch_response>(4, request);
    return {found.leader_epoch.value(), found.end_offset.value()};
  }
  std::size_t quarantined_at(broker_id id) {
    const auto entries = cluster.disk(id).list(log::parent_directory(at(id)->log().directory())).value();
    return static_cast<std::size_t>(
        std::ranges::count_if(entries, [](const auto& e) { return e.name.starts_with("t-0.failback."); }));
  }

  std::optional<offset> keep_from;  // as the fetcher sets it for a protected mirror
};

TEST_P(mirror_partitions, replicate_the_offsets_epochs_and_log_start_of_the_source) {
  ASSERT_NO_FATAL_FAILURE(start_mirror());
  constexpr std::int64_t start = std::int64_t{1} << 40;
  EXPECT_EQ(copy(n1, source_batch(start, 3, "a"), start).problem, "");
  EXPECT_EQ(copy(n1, source_batch(start + 5'000'000'000, 7, "b"), start).problem, "");
  EXPECT_THAT(copy(n1, source_batch(start + 5'000'000'001, 1000, "c"), start).problem, HasSubstr("leader epoch 1000"));
  ASSERT_TRUE(reaches(start + 5'000'000'001));
  expect_everywhere({"1099511627776/3:a", "1104511627776/7:b"});
  EXPECT_FALSE(copy(n2, source_batch(start + 5'000'000'001, 7, "c")).position) << "a follower";
  copy(n1, {}, start + 1);
  EXPECT_TRUE(cluster.run_until([&] { return at(n3)->log().log_start_offset() == offset{start + 1}; }));
}

TEST_P(mirror_partitions, report_the_epochs_of_the_source_to_clients) {
  ASSERT_NO_FATAL_FAILURE(start_mirror());
  copy(n1, source_batch(0, 3, "a"));
  copy(n1, source_batch(1, 7, "b"));
  ASSERT_TRUE(reaches(2));
  EXPECT_EQ(end_of_epoch(5), std::pair(3, std::int64_t{1}));
  for (const int epoch : {7, 8, 1000}) EXPECT_EQ(end_of_epoch(epoch), std::pair(7, std::int64_t{2}));
  EXPECT_EQ(end_of_epoch(1001), std::pair(-1, std::int64_t{-1}));
  protocol::list_offsets_request request;
  request.replica_id = broker_id{-1};
  request.topics.emplace_back().name = "t";
  request.topics[0].partitions.emplace_back().timestamp = -1;
  EXPECT_EQ(call_leader<protocol::list_offsets_response>(7, request).leader_epoch, leader_epoch{7});
}

TEST_P(mirror_partitions, truncate_a_replica_that_is_ahead_of_a_new_leader) {
  ASSERT_NO_FATAL_FAILURE(start_mirror());
  copy(n1, source_batch(0, 3, "a"));
  ASSERT_TRUE(reaches(1));
  cluster.cut_off(n1);
  copy(n1, source_batch(1, 4, "lost in an unclean election at the source"));
  kill(n1);
  ASSERT_TRUE(cluster.run_until([&] { return leads(n2) || leads(n3); }));
  EXPECT_EQ(copy(leads(n2) ? n2 : n3, source_batch(1, 5, "b")).problem, "");
  cluster.cut_off(n1, false);
  cluster.start(n1);
  ASSERT_TRUE(reaches(2));
  expect_everywhere({"0/3:a", "1/5:b"});
}

TEST_P(mirror_partitions, are_backlogged_until_the_followers_catch_up) {
  ASSERT_NO_FATAL_FAILURE(start_mirror());
  const std::string value(5 << 20, 'x');
  EXPECT_FALSE(copy(n1, source_batch(0, 3, value)).position.value().is_backlogged);
  EXPECT_TRUE(copy(n1, source_batch(1, 3, value)).position.value().is_backlogged);
  ASSERT_TRUE(reaches(2));
  EXPECT_FALSE(copy(n1, {}).position.value().is_backlogged);
}

TEST_P(mirror_partitions, are_backlogged_while_a_skip_waits_for_a_busy_log) {
  ASSERT_NO_FATAL_FAILURE(start_mirror());
  copy(n1, source_batch(0, 3, "a"));  // not replicated yet, so the skip must restart the log
  broker::log_lease busy(*at(n1), broker::operation::retention);
  const auto waiting = copy(n1, source_batch(10, 3, "b"), 10).position.value();
  EXPECT_EQ(waiting.log_end, offset{1});
  EXPECT_TRUE(waiting.is_backlogged);
  busy.give_back();
  ASSERT_TRUE(cluster.run_until(
      [this] { return copy(n1, source_batch(10, 3, "b"), 10).position.value().log_end == offset{11}; }));
  ASSERT_TRUE(reaches(11));
  expect_everywhere({"10/3:b"});
}

TEST_P(mirror_partitions, keep_protected_records_and_abort_open_transactions_at_a_skip) {
  ASSERT_NO_FATAL_FAILURE(start_mirror());
  keep_from = offset{0};
  copy(n1, source_batch(0, 3, "a"));
  copy(n1, source_batch(1, 3, "open", from_producer(7, 2, 0, true)), 1);
  copy(n1, source_batch(2, 3, "open", from_producer(8, 2, 0, true)), 2);
  ASSERT_TRUE(reaches(3));
  EXPECT_THAT(copy(n1, source_batch(4, 3, "b"), 4).problem, HasSubstr("too few to abort the 2 open transactions"));
  EXPECT_EQ(copy(n1, source_batch(10, 3, "c"), 10).problem, "");
  ASSERT_TRUE(reaches(11));
  for (const auto id : cluster.ids()) {
    EXPECT_THAT(content_at(id),
                ElementsAre("0/3:a", "1/3:open", "2/3:open", StartsWith("3/3:"), StartsWith("4/3:"), "10/3:c"));
    EXPECT_EQ(at(id)->last_stable_offset(), offset{11});
  }
}

TEST_P(mirror_partitions, skip_after_protected_records_only_when_all_followers_have_fetched) {
  ASSERT_NO_FATAL_FAILURE(start_mirror());
  keep_from = offset{0};
  copy(n1, source_batch(0, 3, "a"));
  ASSERT_TRUE(reaches(1));
  cluster.shut_down(n3);
  client.forget(n3);
  change_mirror({}, 2000);
  EXPECT_THAT(copy(n1, source_batch(10, 3, "b"), 10).problem, HasSubstr("waiting for the replica on broker"));
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return copy(n1, source_batch(10, 3, "b"), 10).problem.empty(); }));
  ASSERT_TRUE(reaches(11));
  expect_everywhere({"0/3:a", "10/3:b"});
}

TEST_P(mirror_partitions, track_the_log_start_of_the_source_once_they_are_protected) {
  ASSERT_NO_FATAL_FAILURE(start_mirror());
  for (int i = 0; i < 3; ++i) copy(n1, source_batch(i, 3, "a"));
  ASSERT_TRUE(reaches(3));
  EXPECT_EQ(copy(n1, {}, 1).position.value().source_log_start, offset{0});
  EXPECT_EQ(at(n1)->limits().retention_below, offset{1});
  keep_from = offset{0};
  EXPECT_EQ(copy(n1, {}, 2).position.value().log_start, offset{1});
  change_mirror({}, 2000);
  EXPECT_EQ(at(n1)->limits().retention_below, offset{2}) << "also in the next leader epoch";
  keep_from.reset();
  EXPECT_EQ(copy(n1, {}, 3).position.value().source_log_start, offset{3});
}

TEST_P(mirror_partitions, reject_writes_until_the_promotion_and_keep_their_order) {
  ASSERT_NO_FATAL_FAILURE(start_mirror());
  copy(n1, source_batch(0, 3, "a", from_producer(7, 0, 0)));
  const auto deletion = delete_before(n1, 1);
  ASSERT_TRUE(cluster.run_until([&] { return deletion->arrived; }));
  EXPECT_EQ(deletion->body.topics.at(0).partitions.at(0).error_code, error_code::policy_violation);
  const written_by first{producer_id{7}, producer_epoch{0}, 0};
  const written_by second{producer_id{7}, producer_epoch{0}, 1};
  EXPECT_EQ(write(n1, "b", -1, first).error_code, error_code::not_enough_replicas);
  promote();
  EXPECT_FALSE(copy(n1, source_batch(1, 3, "late")).position);
  EXPECT_EQ(write(n1, "c", -1, second).error_code, error_code::not_enough_replicas);
  EXPECT_EQ(write(n1, "b", -1, first).error_code, error_code::none);
  EXPECT_EQ(write(n1, "c", -1, second).error_code, error_code::none);
  expect_everywhere({"0/3:a", "1/11000:b", "2/11000:c"});
}

TEST_P(mirror_partitions, accept_the_retry_of_a_continued_sequence_after_the_promotion) {
  ASSERT_NO_FATAL_FAILURE(start_mirror());
  copy(n1, source_batch(0, 3, "a"));
  const written_by continued{producer_id{7}, producer_epoch{0}, 100};
  EXPECT_EQ(write(n1, "b", -1, continued).error_code, error_code::not_enough_replicas);
  promote();
  for (const auto error : {error_code::not_enough_replicas, error_code::none})
    EXPECT_EQ(write(n1, "b", -1, continued).error_code, error);
  expect_everywhere({"0/3:a", "1/11000:b"});
}

TEST_P(mirror_partitions, abort_the_open_transactions_of_the_source_once_promoted) {
  ASSERT_NO_FATAL_FAILURE(start_mirror());
  copy(n1, source_batch(0, 3, "open", from_producer(7, 2, 0, true)));
  ASSERT_TRUE(reaches(1));
  EXPECT_EQ(at(n1)->last_stable_offset(), offset{0});
  promote();
  ASSERT_TRUE(reaches(2));
  elect(n2);
  ASSERT_TRUE(cluster.run_until([&] { return leads(n2); }));
  EXPECT_EQ(write(n2, "local").base_offset, offset{2});
  EXPECT_EQ(at(n2)->last_stable_offset(), offset{3});
  EXPECT_THAT(at(n2)->log().find_aborted(offset{0}).run(offset{3}).value(),
              ElementsAre(log::aborted_transaction{producer_id{7}, offset{0}, offset{1}, offset{2}}));
}

TEST_P(mirror_partitions, quarantine_the_diverged_tail_on_every_replica) {
  ASSERT_NO_FATAL_FAILURE(start_topic());
  write(n1, "common");
  const auto common = at(n1)->last_record_epoch();
  write(n1, "diverged");
  cluster.shut_down(n3);
  client.forget(n3);
  fail_back({common, offset{1}});
  EXPECT_EQ(copy(n1, source_batch(1, 500, "b")).problem, "");
  cluster.start(n3);
  ASSERT_TRUE(reaches(2));
  expect_everywhere({"0/" + std::to_string(common.value()) + ":common", "1/500:b"});
  for (const auto id : cluster.ids()) EXPECT_EQ(quarantined_at(id), 1u) << "broker " << id.value();
}

TEST_P(mirror_partitions, copy_everything_again_without_a_fork_point_but_only_once) {
  ASSERT_NO_FATAL_FAILURE(start_topic());
  write(n1, "diverged");
  fail_back({leader_epoch{}, offset{0}});
  EXPECT_EQ(copy(n1, source_batch(40, 500, "a"), 40).problem, "");
  ASSERT_TRUE(reaches(41));
  expect_everywhere({"40/500:a"});
  copy(n1, {}, 41);
  ASSERT_TRUE(cluster.run_until([&] { return at(n2)->log().log_start_offset() == offset{41}; }));
  elect(n2);
  ASSERT_TRUE(cluster.run_until([&] { return leads(n2); }));
  cluster.shut_down(n2);
  cluster.start(n2);
  ASSERT_TRUE(cluster.run_until([&] { return at(n2) != nullptr && at(n2)->is_following(); }));
  EXPECT_EQ(end_at(n2), offset{41});
  EXPECT_EQ(at(n2)->log().truncations(), 0u);
}

INSTANTIATE_TEST_SUITE_P(seeds, mirror_partitions, ::testing::Values(1, 2));

}  // namespace
}  // namespace jackdaw::testing
