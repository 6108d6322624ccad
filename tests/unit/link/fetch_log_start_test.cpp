// Which responses of a source may delete or skip records, and when a fetcher must verify the source again.
#include "fetch_fixture.hpp"
#include "jackdaw/link/skipped_records.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::link::fetch_state_test {
namespace {

class link_log_start : public link_fetching {
 protected:
  // Ends all backoffs. Returns the highest log start offset that the owner was given.
  offset deleted_below() {
    now_ += seconds(1);
    offset start{0};
    for (const auto& call : state_.take_due(now_)) {
      if (call.write) start = std::max(start, call.write->wanted_log_start());
    }
    mirror_ends_at(10);
    return start;
  }
  // After the partition has left its session, the first request only forgets it.
  void rejoin() {
    response_.responses.clear();
    fetch();
  }
};

TEST_F(link_log_start, a_listed_offset_that_fetch_contradicts_is_ignored) {
  list_range(15, 20);
  EXPECT_TRUE(state_.take_skips().empty());
  confirm_start(0);
  EXPECT_TRUE(state_.take_skips().empty());
  EXPECT_EQ(deleted_below(), offset{0});
}

TEST_F(link_log_start, only_the_confirmed_offsets_are_skipped) {
  list_range(18, 20);
  confirm_start(12);
  EXPECT_EQ(state_.take_skips().at(0).end, offset{12});
}

TEST_F(link_log_start, one_fetch_response_deletes_nothing) {
  records_ = batch_at(10, 5);
  row(15).log_start_offset = offset{6};
  EXPECT_EQ(fetch().writes.at(0).write->source_log_start, offset{0});
  confirm_start(0);
  EXPECT_EQ(deleted_below(), offset{0});
}

TEST_F(link_log_start, a_protected_mirror_follows_it_only_after_the_protection_is_lifted) {
  state_.add(key, {"orders", source_id, true, false, std::nullopt, true}, now_);
  row(10).log_start_offset = offset{6};
  fetch();
  confirm_start(6);
  EXPECT_EQ(deleted_below(), offset{0});
  EXPECT_NE(state_.next_due(), time_point::max()) << "the owner needs the offset to limit its retention";
  known_start_ = offset{6};
  EXPECT_EQ(deleted_below(), offset{0});
  EXPECT_EQ(state_.next_due(), time_point::max()) << "the fetcher must not poll for the log start offset";
  records_ = batch_at(10, 5);
  row(15).log_start_offset = offset{6};
  EXPECT_EQ(fetch().writes.at(0).write->keep_from, offset{0});
  state_.add(key, {"orders", source_id, true}, now_);
  EXPECT_EQ(deleted_below(), offset{6});
}

TEST_F(link_log_start, a_failed_check_is_repeated) {
  row(10).log_start_offset = offset{6};
  fetch();
  confirm_start(6, error_code::not_leader_or_follower);
  EXPECT_EQ(deleted_below(), offset{0});
  confirm_start(6);
  EXPECT_EQ(deleted_below(), offset{6});
}

TEST_F(link_log_start, a_slow_check_leaves_time_for_fetching) {
  row(10).log_start_offset = offset{6};
  auto effects = fetch();
  const auto check = state_.take_start_checks(source_leader, now_).at(0);
  now_ += seconds(1);
  state_.on_start(check, nullptr, {}, effects, now_);
  EXPECT_TRUE(state_.take_start_checks(source_leader, now_).empty());
  EXPECT_EQ(state_.take_start_checks(source_leader, now_ + seconds(1)).size(), 1U);
}

TEST_F(link_log_start, a_replaced_leader_or_a_recreated_topic_confirms_nothing) {
  row(10).log_start_offset = offset{6};
  fetch();
  auto& topic = metadata_.topics.at("orders");
  topic.partitions[0].epoch = leader_epoch{4};
  confirm_start(6);
  EXPECT_EQ(deleted_below(), offset{0});
  topic.partitions[0].epoch = leader_epoch{3};
  topic.id = {9, 9};
  confirm_start(6);
  EXPECT_EQ(deleted_below(), offset{0});
}

TEST_F(link_log_start, out_of_range_confirms_it_if_fetch_responses_omit_it) {
  list_range(15, 20);
  confirm_start(-1);
  deleted_below();
  rejoin();
  list_range(15, 20);
  EXPECT_EQ(state_.take_start_checks(source_leader, now_).at(0).fetch_offset, offset{14});
  confirm_start(-1, error_code::offset_out_of_range);
  EXPECT_EQ(state_.take_skips().at(0).end, offset{15});
}

TEST_F(link_log_start, a_lower_epoch_without_topic_ids_stops_the_mirror_instead_of_emptying_it) {
  state_.add(key, {"orders", uuid{}, true}, now_);
  deleted_below();
  source_has({}, leader_epoch{3});
  source_has({}, leader_epoch{0});
  const auto check = [this] {
    state_.on_range(key, {offset{10}, leader_epoch{}, leader_epoch{0}}, offset{15}, offset{20}, now_);
    fetch_effects out;
    auto& data = row(20);
    data.log_start_offset = offset{15};
    state_.on_start(state_.take_start_checks(source_leader, now_).at(0), &data, {}, out, now_);
    return out.stops;
  };
  EXPECT_TRUE(check().empty());
  now_ += seconds(30);
  EXPECT_EQ(check().at(key.topic).state, mirror_state::source_recreated);
  EXPECT_TRUE(state_.take_skips().empty());
}

TEST_F(link_log_start, without_epoch_validation_a_reconnect_needs_a_tail_check_but_a_short_pause_does_not) {
  state_.set_validates_epochs(source_leader, false);
  mirror_ends_at(10, true);
  deleted_below();
  row(10);
  EXPECT_TRUE(fetch().tails.empty());
  state_.set_connection(source_leader, 2);
  EXPECT_EQ(fetch().tails.size(), 1U);
  rejoin();
  row(10);
  EXPECT_TRUE(fetch().tails.empty());
  mirror_ends_at(10, true);
  now_ += seconds(10);
  deleted_below();
  rejoin();
  row(10);
  EXPECT_EQ(fetch().tails.size(), 1U);
}

}  // namespace
}  // namespace jackdaw::link::fetch_state_test
