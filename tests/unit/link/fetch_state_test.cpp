// What a fetcher requests, and what it makes of the source's responses.
#include "jackdaw/link/fetch_state.hpp"

#include <gtest/gtest.h>

#include "jackdaw/protocol/removal_mark.hpp"
#include "support/test_batch.hpp"

namespace jackdaw::link::fetch_state_test {
namespace {

using metadata::mirror_state;
using protocol::error_code;
using std::chrono::seconds;

constexpr broker_id source_leader{1};
constexpr uuid source_id{7, 7};
constexpr mirror_key key{{1, 1}, partition_id{0}};

const mirror_source compacted{"orders", source_id, true, false, std::chrono::hours(24)};

timestamp_ms hours_ago(std::int64_t hours) { return {(1000 - hours) * 3'600'000}; }

std::vector<std::byte> batch_at(std::int64_t base, int count, std::int32_t epoch = 3) {
  protocol::batch_options options;
  options.base_offset = offset{base};
  options.leader_epoch = leader_epoch{epoch};
  return testing::make_batch(count, "v", 1000, options);
}

class link_fetching : public ::testing::Test {
 protected:
  link_fetching() {
    state_.add(key, {"orders", source_id, true}, now_);
    state_.take_due(now_);
    mirror_ends_at(10);
    source_has(source_id, leader_epoch{3});
  }

  void mirror_ends_at(std::int64_t end, bool is_backlogged = false) {
    const offset at{end};
    const leader_epoch last{end == 0 ? -1 : 3};
    state_.on_outcome(key, {mirror_position{leader_epoch{1003}, offset{0}, at, at, at, last, is_backlogged}}, now_);
  }
  void source_has(const uuid& id, leader_epoch epoch) {
    source_metadata metadata;
    metadata.brokers[source_leader] = {"source", 9092};
    metadata.topics["orders"] = {error_code::none, id, 1, {{source_leader, epoch}}};
    state_.on_metadata(metadata);
  }
  // A response with one row, which has `records_` and this high watermark.
  protocol::fetch_response::partition_data& row(std::int64_t high_watermark) {
    response_ = {};
    response_.session_id = 5;
    response_.responses.emplace_back().topic_id = source_id;
    auto& data = response_.responses[0].partitions.emplace_back();
    data.partition_index = key.partition;
    data.high_watermark = offset{high_watermark};
    data.log_start_offset = offset{0};
    data.records = protocol::records_view::of(records_);
    return data;
  }
  fetch_effects fetch() {
    request_ = state_.next_request(source_leader, 1 << 20, now_);
    auto effects = state_.on_response(source_leader, response_, now_);
    for (auto& gap : std::exchange(effects.gaps, {})) {
      missed_markers markers(gap.write.batches, gap.write.from, gap.write.source_log_start, open_);
      // The source has nothing before the fetched batches.
      if (markers.next_probe()) {
        EXPECT_EQ(gap.on_probe(response_, markers), "");
      }
      state_.on_gap(gap, history_, markers, effects, now_);
    }
    return effects;
  }
  void resume(const mirror_source& source) {
    state_.add(key, {"orders", source_id, false, true}, now_);
    state_.add(key, source, now_);
    state_.take_due(now_);
    source_has(source_id, leader_epoch{3});
    fetch();  // forgets the partition
  }
  // A gap at the mirror's end, in a topic with a delete.retention.ms of one day.
  fetch_effects fetch_gap() {
    state_.add(key, compacted, now_);
    records_ = batch_at(11, 4);
    row(15);
    return fetch();
  }
  fetch_status status() const {
    fetch_status out{};
    state_.for_each_status(now_, [&out](const fetch_status& s) { out = s; });
    return out;
  }
  std::optional<mirror_stop> out_of_range(std::int64_t start, std::int64_t end) {
    row(-1).error_code = error_code::offset_out_of_range;
    return state_.on_range(key, fetch().out_of_range.at(0).second, offset{start}, offset{end}, now_);
  }

  time_point now_ = time_point{} + seconds(100);
  fetch_state state_;
  std::vector<open_transaction> open_;
  mirror_history history_{hours_ago(0), hours_ago(0)};
  std::vector<std::byte> records_;
  protocol::fetch_request request_;
  protocol::fetch_response response_;
};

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

TEST_F(link_fetching, waits_until_the_local_epoch_is_above_a_batchs) {
  records_ = batch_at(10, 1, 1003);
  row(11);
  const auto effects = fetch();
  EXPECT_TRUE(effects.writes.empty() && effects.stops.empty());
  EXPECT_NE(status().error.find("raise the leader epoch"), std::string::npos);
}

TEST_F(link_fetching, retention_that_overtakes_the_link_stops_the_mirror) {
  const auto stop = out_of_range(15, 20);
  EXPECT_EQ(stop->state, mirror_state::source_expired);
  EXPECT_EQ(stop->detail, "partition 0: the source deleted offsets 10 to 14 before they were copied");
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

TEST_F(link_fetching, an_empty_mirror_that_has_fetched_before_skips_nothing) {
  mirror_ends_at(0);
  row(0);
  fetch();
  EXPECT_EQ(out_of_range(50, 100)->detail, "partition 0: the source deleted offsets 0 to 49 before they were copied");
}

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
  open_ = {{producer_id{7}, producer_epoch{0}, 0, offset{4}}, {producer_id{8}, producer_epoch{0}, 0, offset{5}}};
  state_.add(key, compacted, now_);
  records_ = batch_at(11, 4);
  const auto mark = protocol::removal_mark{}.encode();
  row(15).unknown_tags.add({protocol::removal_mark_tag, mark});
  const auto effects = fetch();
  EXPECT_TRUE(effects.stops.empty());
  EXPECT_EQ(effects.writes.size(), 1U);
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

TEST_F(link_fetching, a_response_without_a_usable_batch_is_an_error) {
  records_ = batch_at(10, 5);
  row(12);
  EXPECT_TRUE(fetch().writes.empty());
  EXPECT_EQ(status().error, "the source returned a batch above its high watermark");
}

TEST_F(link_fetching, the_log_start_follows_without_new_records) {
  row(10).log_start_offset = offset{6};
  EXPECT_EQ(fetch().writes.at(0).write->source_log_start, offset{6});
}

TEST_F(link_fetching, does_not_fetch_from_another_topic_or_an_older_leader) {
  source_has({9, 9}, leader_epoch{3});
  EXPECT_FALSE(state_.has_partitions(source_leader));
  source_has(source_id, leader_epoch{2});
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
  state_.on_failure(source_leader, "unreachable");
  now_ += seconds(30);
  EXPECT_EQ(status().lag, seconds(30));
  EXPECT_EQ(status().source_end, offset{10});
  EXPECT_EQ(status().error, "unreachable");
}

}  // namespace
}  // namespace jackdaw::link::fetch_state_test
