// What a fetcher requests, and what it makes of the source's responses.
#include "fetch_fixture.hpp"
#include "jackdaw/link/skipped_records.hpp"

namespace jackdaw::link::fetch_state_test {
namespace {

TEST_F(link_fetching, continues_at_the_mirrors_end_with_its_last_epoch) {
  records_ = batch_at(10, 5);
  row(15);
  const auto effects = fetch();
  const auto& asked = request_.topics.at(0).partitions.at(0);
  EXPECT_EQ(asked.fetch_offset, offset{10});
  EXPECT_EQ(asked.last_fetched_epoch, leader_epoch{3});
  EXPECT_EQ(effects.writes.at(0).write->from, offset{10});
  EXPECT_TRUE(std::ranges::equal(effects.writes.at(0).write->batches, records_));
}

TEST_F(link_fetching, an_idle_partition_is_not_named_again) {
  row(10);
  fetch();
  fetch();
  EXPECT_EQ(request_.session_id, 5);
  EXPECT_TRUE(request_.topics.empty());
}

TEST_F(link_fetching, drops_a_partial_batch_and_records_above_the_high_watermark) {
  const auto first = batch_at(12, 3);  // after a compaction gap
  records_ = first;
  std::ranges::copy(batch_at(15, 2), std::back_inserter(records_));
  row(15);
  EXPECT_EQ(fetch().writes.at(0).write->batches.size(), first.size());
  records_.pop_back();
  row(17);
  EXPECT_EQ(fetch().writes.at(0).write->batches.size(), first.size());
}

TEST_F(link_fetching, a_batch_that_overlaps_the_mirror_stops_it) {
  records_ = batch_at(8, 5);
  row(13);
  const auto effects = fetch();
  EXPECT_TRUE(effects.writes.empty());
  EXPECT_EQ(effects.stops.at(key.topic).state, mirror_state::source_truncated);
}

TEST_F(link_fetching, a_diverging_epoch_stops_the_mirror) {
  row(20).diverging_epoch.end_offset = offset{7};
  EXPECT_EQ(fetch().stops.at(key.topic).detail,
            "partition 0: the source lost records from offset 7 on; the mirror ends at 10");
}

TEST_F(link_fetching, a_diverging_epoch_is_ignored_if_the_last_batch_is_unchanged) {
  tail_ = tail_match::same;
  row(20).diverging_epoch.end_offset = offset{7};
  EXPECT_TRUE(fetch().stops.empty());
  response_.responses.clear();
  fetch();  // forgets the partition
  records_ = batch_at(10, 5, 2);
  row(20);
  EXPECT_EQ(fetch().writes.size(), 1U);
  EXPECT_EQ(request_.topics.at(0).partitions.at(0).last_fetched_epoch, leader_epoch{});
}

TEST_F(link_fetching, the_last_batch_is_compared_once_for_each_source_leader_epoch) {
  source_has(source_id, leader_epoch{4});
  row(10);
  const auto check = fetch().tails.at(0);
  fetch();  // forgets the partition
  EXPECT_TRUE(fetch().tails.empty());
  fetch_effects withheld;
  state_.on_tail(check, fail(errc::timed_out, "no batch"), withheld, now_);
  EXPECT_TRUE(state_.has_partitions(source_leader));
  fetch();
  tail_ = tail_match::different;
  source_has(source_id, leader_epoch{5});
  EXPECT_EQ(fetch().stops.at(key.topic).state, mirror_state::source_truncated);
}

TEST_F(link_fetching, a_shorter_leader_with_a_lower_epoch_stops_the_mirror_only_after_a_timeout) {
  source_has(source_id, leader_epoch{2});
  const fetch_point fetched{offset{10}, leader_epoch{}, leader_epoch{2}};
  EXPECT_FALSE(state_.on_range(key, fetched, offset{0}, offset{4}, now_));
  EXPECT_TRUE(state_.on_range(key, fetched, offset{0}, offset{4}, now_ + seconds(30)));
}

TEST(link_tails, are_compared_by_their_common_records) {
  EXPECT_EQ(*compare_tails(batch_at(5, 5, 4), batch_at(5, 5, 2)), tail_match::same);
  EXPECT_EQ(*compare_tails(batch_at(5, 5, 4), batch_at(5, 2, 2)), tail_match::same);
  EXPECT_EQ(*compare_tails(batch_at(5, 5, 4), batch_at(5, 5, 6)), tail_match::different);
  EXPECT_EQ(*compare_tails(batch_at(0, 5, 4), testing::make_batch(5, "other", 1000, {})), tail_match::different);
  EXPECT_EQ(*compare_tails(batch_at(5, 5, 4), batch_at(10, 5, 6)), tail_match::unknown);
}

TEST(link_tails, kept_by_a_failback_match_the_epochs_that_the_standby_raised) {
  const leader_epoch fork{1900};
  EXPECT_EQ(*compare_tails(batch_at(5, 5, -1), batch_at(5, 5, 0), fork), tail_match::same);
  EXPECT_EQ(*compare_tails(batch_at(5, 5, 1), batch_at(5, 5, 900), fork), tail_match::same);
  EXPECT_EQ(*compare_tails(batch_at(5, 5, -1), batch_at(5, 5, 1900), fork), tail_match::different);
  EXPECT_EQ(*compare_tails(batch_at(5, 5, 1), batch_at(5, 5, 1900), fork), tail_match::different);
  EXPECT_EQ(*compare_tails(batch_at(0, 5, -1), testing::make_batch(5, "other", 1000, {}), fork), tail_match::different);
}

TEST_F(link_fetching, waits_until_the_local_epoch_is_above_a_batchs) {
  records_ = batch_at(10, 1, 1003);
  row(11);
  const auto effects = fetch();
  EXPECT_TRUE(effects.writes.empty() && effects.stops.empty());
  EXPECT_NE(status().error.find("raise the leader epoch"), std::string::npos);
}

TEST_F(link_fetching, continues_at_the_sources_log_start_once_the_skip_is_recorded) {
  EXPECT_FALSE(out_of_range(15, 20));
  state_.on_skip(state_.take_skips().at(0), skip_outcome::retry, now_);
  const auto range = state_.take_skips().at(0);
  EXPECT_EQ(std::pair(range.first, range.end), std::pair(offset{10}, offset{15}));
  state_.on_skip(range, skip_outcome::stored, now_);
  // The removed tombstones of a compacted topic concern only records below the new log start offset.
  now_ += std::chrono::hours(48);
  state_.add(key, compacted, now_);
  state_.take_due(now_);
  mirror_ends_at(10);
  records_ = batch_at(16, 4);
  row(20).log_start_offset = offset{15};
  fetch();  // forgets the partition's old offset
  const auto effects = fetch();
  EXPECT_EQ(request_.topics.at(0).partitions.at(0).fetch_offset, offset{15});
  EXPECT_EQ(effects.writes.at(0).write->source_log_start, offset{15});
  EXPECT_TRUE(effects.stops.empty());
}

TEST(mirror_skips, count_each_offset_once) {
  auto skips = with_skip({}, offset{10}, offset{15}, timestamp_ms{1});
  EXPECT_EQ(with_skip(skips, offset{10}, offset{15}, timestamp_ms{2}), skips);
  skips = with_skip(skips, offset{10}, offset{20}, timestamp_ms{3});
  EXPECT_EQ(with_skip(skips, offset{30}, offset{31}, timestamp_ms{4}),
            (metadata::mirror_skips{11, offset{30}, offset{31}, timestamp_ms{4}}));
}

TEST_F(link_fetching, the_lag_is_unknown_after_a_throttled_response_until_the_end_is_listed) {
  catch_up();
  response_.responses.clear();
  response_.throttle_time_ms = 1000;
  EXPECT_TRUE(fetch().is_throttled);
  EXPECT_EQ(status().source_end, no_offset);
  now_ += seconds(20);
  state_.on_listed_end(key, offset{500}, now_);
  EXPECT_EQ(status().source_end, offset{500});
  EXPECT_EQ(status().lag, seconds(20));
}

TEST_F(link_fetching, takes_records_from_a_preferred_read_replica_and_the_lag_from_the_leader) {
  constexpr broker_id replica{2};
  row(30).preferred_read_replica = replica.value();
  fetch();
  records_ = batch_at(10, 5);
  row(15);
  state_.next_request(replica, 1 << 20, now_);
  EXPECT_EQ(state_.on_response(replica, response_, now_).writes.size(), 1U);
  EXPECT_EQ(status().source_end, offset{30});
  now_ = state_.next_due();
  state_.take_due(now_);
  mirror_ends_at(15);
  EXPECT_TRUE(state_.has_partitions(source_leader));
  EXPECT_FALSE(state_.has_partitions(replica));
}

TEST_F(link_fetching, a_shorter_source_stops_the_mirror) {
  EXPECT_EQ(out_of_range(0, 4)->state, mirror_state::source_truncated);
}

TEST_F(link_fetching, an_unknown_range_is_not_taken_for_zero) { EXPECT_FALSE(out_of_range(-1, -1)); }

TEST_F(link_fetching, an_empty_mirror_starts_at_the_sources_log_start) {
  mirror_ends_at(0);
  EXPECT_FALSE(out_of_range(40, 40));
  state_.take_due(now_);
  mirror_ends_at(0);
  row(40).log_start_offset = offset{40};
  fetch();  // forgets the partition's old offset
  const auto effects = fetch();
  EXPECT_EQ(request_.topics.at(0).partitions.at(0).fetch_offset, offset{40});
  EXPECT_EQ(effects.writes.at(0).own_batch, empty_batch_before(offset{40}));
}

TEST_F(link_fetching, an_empty_mirror_that_has_fetched_before_records_what_it_skips) {
  mirror_ends_at(0);
  row(0);
  fetch();
  EXPECT_EQ(state_.take_skips().at(0).end, offset{0});
  EXPECT_FALSE(out_of_range(50, 100));
  const auto range = state_.take_skips().at(0);
  EXPECT_EQ(range.end - range.first, 50);
}

TEST_F(link_fetching, a_response_without_a_usable_batch_is_an_error) {
  records_ = batch_at(10, 5);
  row(12);
  EXPECT_TRUE(fetch().writes.empty());
  EXPECT_EQ(status().error, "the source returned a batch above its high watermark");
}

TEST_F(link_fetching, the_log_start_follows_without_new_records) {
  row(10).log_start_offset = offset{6};
  fetch();
  confirm_start(6);
  EXPECT_EQ(state_.take_due(now_).at(0).write->source_log_start, offset{6});
}

TEST_F(link_fetching, does_not_fetch_from_another_topic) {
  source_has({9, 9}, leader_epoch{3});
  EXPECT_FALSE(state_.has_partitions(source_leader));
  source_has(source_id, leader_epoch{4});
  EXPECT_TRUE(state_.has_partitions(source_leader));
}

TEST_F(link_fetching, pauses_while_the_followers_are_behind) {
  mirror_ends_at(10, true);
  EXPECT_FALSE(state_.has_partitions(source_leader));
  now_ = state_.next_due();
  EXPECT_EQ(state_.take_due(now_).size(), 1U);
  mirror_ends_at(10);
  EXPECT_TRUE(state_.has_partitions(source_leader));
}

TEST_F(link_fetching, the_lag_grows_while_the_source_is_unreachable) {
  row(10);
  fetch();
  EXPECT_EQ(status().lag, duration::zero());
  state_.on_failure(source_leader, "unreachable", now_);
  now_ += seconds(30);
  EXPECT_EQ(status().lag, seconds(30));
  EXPECT_EQ(status().source_end, offset{10});
  EXPECT_EQ(status().error, "unreachable");
}

}  // namespace
}  // namespace jackdaw::link::fetch_state_test
