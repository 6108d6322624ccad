// Whether a mirror passes a compaction gap, warns or stops.
#include "fetch_fixture.hpp"

namespace jackdaw::link::fetch_state_test {
namespace {

TEST_F(link_fetching, a_gap_after_a_lag_beyond_delete_retention_stops_the_mirror_until_it_is_resumed) {
  state_.add(key, compacted, now_);
  records_ = batch_at(12, 3);
  row(15);
  now_ += std::chrono::hours(23);
  EXPECT_TRUE(fetch().stops.empty());
  now_ += std::chrono::hours(2);
  EXPECT_EQ(fetch().stops.at(key.topic).state, mirror_state::source_expired);
  resume(compacted);
  EXPECT_EQ(fetch().writes.size(), 1U);
}

TEST_F(link_fetching, a_lag_from_before_this_leader_counts_from_the_newest_record) {
  history_ = {hours_ago(0), hours_ago(500), hours_ago(23)};
  EXPECT_TRUE(fetch_gap().stops.empty());
  history_.newest = hours_ago(25);
  EXPECT_EQ(fetch_gap().stops.at(key.topic).state, mirror_state::source_expired);
  resume(compacted);
  EXPECT_EQ(fetch().writes.size(), 1U);
}

TEST_F(link_fetching, a_timestamp_in_the_future_does_not_hide_a_lag) {
  history_ = {hours_ago(0), hours_ago(500), hours_ago(-2)};
  EXPECT_FALSE(fetch_gap().stops.empty());
}

TEST_F(link_fetching, the_lag_of_a_first_copy_counts_from_its_start) {
  history_ = {hours_ago(0), hours_ago(23), hours_ago(500)};
  EXPECT_TRUE(fetch_gap().stops.empty());
  history_.copy_began = hours_ago(25);
  EXPECT_FALSE(fetch_gap().stops.empty());
}

TEST_F(link_fetching, old_timestamps_do_not_matter_once_the_mirror_has_caught_up) {
  history_ = {hours_ago(0), hours_ago(500), hours_ago(500)};
  row(10);
  fetch();
  EXPECT_EQ(fetch_gap().writes.size(), 1U);
}

TEST_F(link_fetching, aborts_an_open_transaction_that_the_source_has_removed) {
  open_ = {{producer_id{7}, producer_epoch{0}, 0, offset{4}}};
  const auto batches = fetch_gap().writes.at(0).own_batch;
  const auto marker = *protocol::batch_iterator(batches).next().value();
  EXPECT_TRUE(marker.is_control());
  EXPECT_EQ(marker.base_offset(), offset{10});
}

TEST_F(link_fetching, a_gap_that_is_too_small_for_the_markers_stops_the_mirror_and_a_lagging_one_stops_again) {
  open_ = {{producer_id{7}, producer_epoch{0}, 0, offset{4}}, {producer_id{8}, producer_epoch{0}, 0, offset{5}}};
  EXPECT_FALSE(fetch_gap().stops.empty()) << "the lag may be hidden";
  resume(compacted);
  EXPECT_TRUE(fetch().writes.at(0).own_batch.empty());
  history_ = {hours_ago(0), hours_ago(500), hours_ago(25)};
  resume(compacted);
  const auto effects = fetch();
  EXPECT_TRUE(effects.writes.empty());
  EXPECT_NE(effects.stops.at(key.topic).detail.find("no unused offset"), std::string::npos);
}

TEST_F(link_fetching, a_removal_within_a_removed_transaction_may_be_its_tombstone) {
  row(10);
  fetch();
  now_ += std::chrono::minutes(2);
  state_.add(key, {"orders", source_id, true, false, std::chrono::minutes(1)}, now_);
  state_.on_failure(source_leader, "unreachable");
  records_ = batch_at(11, 4);
  const auto mark = protocol::removal_mark{offset{5}, 1}.encode();
  row(15).unknown_tags.add({protocol::removal_mark_tag, mark});
  now_ += std::chrono::minutes(2);
  open_ = {{producer_id{7}, producer_epoch{0}, 0, offset{5}}};
  EXPECT_FALSE(fetch().writes.at(0).own_batch.empty());
  open_[0].first = offset{4};
  EXPECT_TRUE(fetch().writes.at(0).own_batch.empty()) << "the source still has the marker";
}

TEST_F(link_fetching, a_source_that_confirms_that_nothing_was_missed_overrules_the_lag) {
  history_ = {hours_ago(0), hours_ago(500), hours_ago(500)};
  const auto effects = fetch_confirmed_gap();
  EXPECT_TRUE(effects.stops.empty() && effects.warnings.empty());
  EXPECT_EQ(effects.writes.size(), 1U);
}

TEST_F(link_fetching, a_confirmed_gap_that_is_too_small_for_the_markers_stops_the_mirror_until_it_is_resumed) {
  open_ = {{producer_id{7}, producer_epoch{0}, 0, offset{4}}, {producer_id{8}, producer_epoch{0}, 0, offset{5}}};
  const auto effects = fetch_confirmed_gap();
  EXPECT_TRUE(effects.writes.empty());
  EXPECT_NE(effects.stops.at(key.topic).detail.find("no unused offset"), std::string::npos);
  resume(compacted);
  EXPECT_EQ(fetch().writes.size(), 1U);
}

TEST_F(link_fetching, a_confirmed_gap_gets_no_abort_marker_for_a_transaction_below_an_assumed_mark) {
  open_ = {{producer_id{7}, producer_epoch{0}, 0, offset{4}}};
  EXPECT_FALSE(fetch_confirmed_gap({offset{4}, -1}).writes.at(0).own_batch.empty());
  EXPECT_TRUE(fetch_confirmed_gap({offset{5}, -1}).writes.at(0).own_batch.empty()) << "it could undo a tombstone";
}

TEST_F(link_fetching, a_mirror_that_had_caught_up_stops_after_a_lag_beyond_a_short_delete_retention) {
  catch_up();
  now_ += seconds(50);
  auto effects = fetch_gap(short_retention);
  EXPECT_TRUE(effects.stops.empty() && effects.warnings.empty());
  now_ += seconds(9);
  EXPECT_EQ(fetch().warnings.size(), 1U) << "the lag is not that precise";
  now_ += seconds(2);
  EXPECT_EQ(fetch().stops.at(key.topic).state, mirror_state::source_expired);
  resume(short_retention);
  now_ += seconds(61);
  effects = fetch();
  EXPECT_EQ(effects.writes.size(), 1U) << "a resumed mirror must be able to catch up";
  EXPECT_EQ(effects.warnings.size(), 1U);
}

TEST_F(link_fetching, a_short_delete_retention_does_not_matter_without_a_gap) {
  state_.add(key, short_retention, now_);
  catch_up();
  now_ += std::chrono::minutes(30);
  records_ = batch_at(10, 5);
  row(15);
  const auto effects = fetch();
  EXPECT_TRUE(effects.writes.size() == 1 && effects.warnings.empty());
}

TEST_F(link_fetching, a_first_copy_that_outlasts_a_short_delete_retention_continues_with_a_warning) {
  history_ = {hours_ago(0), timestamp_ms{0}};  // whatever the timestamps are
  mirror_ends_at(0);
  mirror_ends_at(10);
  EXPECT_TRUE(fetch_gap(short_retention).warnings.empty());
  now_ += seconds(61);
  const auto effects = fetch();
  EXPECT_EQ(effects.writes.size(), 1U);
  EXPECT_NE(effects.warnings.at(key.topic).find("deleted keys may remain"), std::string::npos);
  EXPECT_TRUE(fetch().warnings.empty()) << "one per minute";
}

TEST_F(link_fetching, a_new_leader_tells_a_first_copy_from_an_outage_by_the_timestamps) {
  history_ = {hours_ago(0), add_ms(hours_ago(0), -600'000), hours_ago(500)};
  const auto effects = fetch_gap(short_retention);
  EXPECT_TRUE(effects.writes.size() == 1 && effects.warnings.size() == 1);
  history_.newest = add_ms(hours_ago(0), -300'000);
  EXPECT_EQ(fetch().stops.at(key.topic).state, mirror_state::source_expired);
}

TEST_F(link_fetching, a_timestamp_that_can_hide_the_lag_causes_a_warning) {
  history_ = {hours_ago(0), hours_ago(500), hours_ago(0)};
  EXPECT_TRUE(fetch_gap().warnings.empty());
  EXPECT_EQ(fetch_gap(short_retention).warnings.size(), 1U);
}

TEST_F(link_fetching, a_removal_at_the_source_stops_a_new_leader_whose_records_are_newer_than_the_mirror) {
  history_ = {hours_ago(0), hours_ago(2), hours_ago(1)};
  const auto mark = protocol::removal_mark{offset{12}, 1}.encode();
  records_ = batch_at(12, 3);
  row(15).unknown_tags.add({protocol::removal_mark_tag, mark});
  EXPECT_EQ(fetch().stops.at(key.topic).state, mirror_state::source_expired);
}

TEST_F(link_fetching, a_removal_at_the_source_stops_a_mirror_that_had_passed_all_earlier_ones) {
  const auto mark = protocol::removal_mark{offset{12}, 1}.encode();
  records_ = batch_at(12, 3);
  row(15).unknown_tags.add({protocol::removal_mark_tag, mark});
  EXPECT_TRUE(fetch().stops.empty()) << "this may be the first copy";
  row(15);
  fetch();
  row(15).unknown_tags.add({protocol::removal_mark_tag, mark});
  const auto effects = fetch();
  EXPECT_EQ(effects.stops.at(key.topic).state, mirror_state::source_expired);
  EXPECT_TRUE(effects.writes.empty());
}

TEST_F(link_fetching, removals_that_an_upgraded_source_only_assumes_do_not_stop_the_mirror) {
  records_ = batch_at(12, 3);
  row(15);
  fetch();
  const auto mark = protocol::removal_mark{offset{12}, -12}.encode();
  row(15).unknown_tags.add({protocol::removal_mark_tag, mark});
  const auto effects = fetch();
  EXPECT_TRUE(effects.stops.empty());
  EXPECT_EQ(effects.writes.size(), 1U);
}

}  // namespace
}  // namespace jackdaw::link::fetch_state_test
