#include "jackdaw/replica/partition_follower.hpp"

#include <gtest/gtest.h>

#include "jackdaw/base/backoff.hpp"

namespace jackdaw::replica {
namespace {

using std::chrono::milliseconds;
using kind = follower_step::kind;
using outcome = fetch_result::outcome;

constexpr time_point first_look{std::chrono::seconds(1000)};
constexpr leader_epoch e4{4}, e5{5}, none{-1};

partition_follower make(std::int64_t start, std::int64_t end, leader_epoch last, std::int64_t hw = 0) {
  return partition_follower(e5, {offset{start}, offset{end}, last}, offset{hw}, milliseconds(100));
}
fetch_result records(std::int64_t end, std::int64_t hw, std::int64_t start = 0) {
  fetch_result r;
  r.records_end = offset{end};
  r.high_watermark = offset{hw};
  r.log_start = offset{start};
  return r;
}
follower_step fetch_from(std::int64_t at, leader_epoch last) { return {kind::fetch, offset{at}, last, {}}; }

TEST(partition_follower, fetches_behind_its_end_appends_and_reports_by_the_next_fetch) {
  auto f = make(0, 0, none);
  EXPECT_EQ(f.next(first_look), fetch_from(0, none));
  EXPECT_EQ(f.next(first_look).what, kind::wait) << "one step at a time";
  f.fetched(records(10, 7), first_look);
  EXPECT_EQ(f.high_watermark(), offset{0}) << "not before it has the records";
  EXPECT_EQ(f.next(first_look), (follower_step{kind::append, offset{10}, none, {}}));
  f.done({offset{0}, offset{10}, e5});
  EXPECT_EQ(f.high_watermark(), offset{7});
  EXPECT_EQ(f.next(first_look), fetch_from(10, e5));
  f.fetched(records(-1, 12), first_look);
  EXPECT_EQ(f.high_watermark(), offset{10}) << "no further than its end";
  EXPECT_EQ(f.next(first_look), fetch_from(10, e5));
  f.fetched(records(-1, 3), first_look);
  EXPECT_EQ(f.high_watermark(), offset{10}) << "never backwards";
}

TEST(partition_follower, restarts_at_the_leaders_log_start_after_missed_removals) {
  auto f = make(0, 20, e4, 20);
  f.next(first_look);
  auto missed = records(60, 90, 3);
  missed.what = outcome::missed_removals;
  f.fetched(missed, first_look);
  EXPECT_EQ(f.next(first_look), (follower_step{kind::restart, offset{3}, none, {}}));
  f.done({offset{3}, offset{3}, none});
  EXPECT_EQ(f.high_watermark(), offset{3});
  EXPECT_EQ(f.next(first_look), fetch_from(3, none));
}

TEST(partition_follower, cuts_what_the_leader_never_had_until_the_logs_agree) {
  auto f = make(0, 20, e4, 8);
  EXPECT_EQ(f.next(first_look), fetch_from(20, e4));
  fetch_result parted;
  parted.what = outcome::diverged;
  parted.diverged_at = offset{12};
  f.fetched(parted, first_look);
  EXPECT_EQ(f.next(first_look), (follower_step{kind::cut, offset{12}, none, {}}));
  f.done({offset{0}, offset{11}, leader_epoch{3}});
  EXPECT_EQ(f.high_watermark(), offset{8});
  EXPECT_EQ(f.next(first_look), fetch_from(11, leader_epoch{3})) << "it may part again, in an earlier epoch";
  parted.diverged_at = offset{11};
  f.fetched(parted, first_look);
  EXPECT_EQ(f.next(first_look).what, kind::pause) << "there is nothing to cut: asking at once would never end";
}

TEST(partition_follower, begins_anew_where_the_leaders_log_begins_when_its_own_ends_before) {
  auto f = make(0, 20, e4, 20);
  f.next(first_look);
  fetch_result gone;
  gone.what = outcome::out_of_range;
  gone.log_start = offset{50};
  gone.log_end = offset{90};
  f.fetched(gone, first_look);
  EXPECT_EQ(f.next(first_look), (follower_step{kind::restart, offset{50}, none, {}}));
  f.done({offset{50}, offset{50}, none});
  EXPECT_EQ(f.high_watermark(), offset{50});
  EXPECT_EQ(f.next(first_look), fetch_from(50, none));
}

TEST(partition_follower, cuts_to_the_leaders_end_after_an_unclean_election) {
  auto f = make(0, 20, e4, 20);
  f.next(first_look);
  fetch_result shorter;
  shorter.what = outcome::out_of_range;
  shorter.log_end = offset{15};
  f.fetched(shorter, first_look);
  EXPECT_EQ(f.next(first_look), (follower_step{kind::cut, offset{15}, none, {}}));
  f.done({offset{0}, offset{15}, e4});
  EXPECT_EQ(f.high_watermark(), offset{15});
}

TEST(partition_follower, pauses_after_errors_of_the_network_and_of_its_own_disk_shortly_first) {
  auto f = make(0, 5, e5);
  f.next(first_look);
  fetch_result lost;
  lost.what = outcome::failed;
  f.fetched(lost, first_look);
  const auto first = first_look + backoff::up_to(milliseconds(100)).after(1);
  EXPECT_LT(first, first_look + milliseconds(10));
  EXPECT_EQ(f.next(first_look), (follower_step{kind::pause, no_offset, none, first}));
  EXPECT_EQ(f.next(first), fetch_from(5, e5));
  f.fetched(records(9, 9), first);
  f.next(first);
  f.failed(first);
  const auto second = first + backoff::up_to(milliseconds(100)).after(2);
  EXPECT_EQ(f.next(first), (follower_step{kind::pause, no_offset, none, second}));
  EXPECT_EQ(f.next(second), fetch_from(5, e5)) << "it has none of it";
  auto now = second;
  for (int i = 0; i < 10; ++i) {
    f.fetched(lost, now);
    now = f.next(now).until;
    f.next(now);
  }
  f.fetched(lost, now);
  EXPECT_EQ(f.next(now).until, now + milliseconds(100)) << "never longer";
  now += milliseconds(100);
  f.next(now);
  f.fetched(records(-1, 5), now);
  f.next(now);
  f.fetched(lost, now);
  EXPECT_EQ(f.next(now).until, now + backoff::up_to(milliseconds(100)).after(1)) << "an answer came meanwhile";
}

TEST(partition_follower, cuts_no_further_than_its_own_log_begins_by_then) {
  auto f = make(0, 20, e4, 15);
  f.next(first_look);
  fetch_result parted;
  parted.what = outcome::diverged;
  parted.diverged_at = offset{5};
  f.fetched(parted, first_look);
  f.log_start_moved(offset{12});
  EXPECT_EQ(f.next(first_look), (follower_step{kind::cut, offset{12}, none, {}}));
  f.done({offset{12}, offset{12}, none});
  EXPECT_EQ(f.high_watermark(), offset{12});
}

fetch_result out_of_range(std::int64_t start, std::int64_t end) {
  fetch_result r;
  r.what = outcome::out_of_range;
  r.log_start = offset{start};
  r.log_end = offset{end};
  return r;
}

TEST(partition_follower, without_records_goes_on_where_the_leaders_log_starts_only) {
  auto f = make(50, 50, none);
  EXPECT_EQ(f.next(first_look), fetch_from(0, none)) << "it can't say that it has what was before";
  f.fetched(out_of_range(50, 90), first_look);
  EXPECT_EQ(f.next(first_look), fetch_from(50, none));
  f.fetched(records(90, 90, 50), first_look);
  EXPECT_TRUE(f.wants_append());

  auto beyond = make(500, 500, none);
  beyond.next(first_look);
  beyond.fetched(records(40, 150, 0), first_look);
  EXPECT_FALSE(beyond.wants_append());
  EXPECT_EQ(beyond.next(first_look), (follower_step{kind::restart, offset{0}, none, {}}));
  beyond.done({offset{0}, offset{0}, none});
  EXPECT_EQ(beyond.next(first_look), fetch_from(0, none));

  auto between = make(500, 500, none);
  between.next(first_look);
  between.fetched(out_of_range(20, 900), first_look);
  EXPECT_EQ(between.next(first_look), (follower_step{kind::restart, offset{20}, none, {}}));
}

TEST(partition_follower, that_is_cut_to_its_start_asks_where_the_leaders_log_starts) {
  auto f = make(500, 600, e4, 600);
  f.next(first_look);
  fetch_result parted;
  parted.what = outcome::diverged;
  parted.diverged_at = offset{100};
  f.fetched(parted, first_look);
  EXPECT_EQ(f.next(first_look), (follower_step{kind::cut, offset{500}, none, {}}));
  f.done({offset{500}, offset{500}, none});
  EXPECT_EQ(f.next(first_look), fetch_from(0, none));
  f.fetched(records(10, 700, 0), first_look);
  EXPECT_EQ(f.next(first_look), (follower_step{kind::restart, offset{0}, none, {}}));
}

TEST(partition_follower, whose_records_expire_while_it_follows_goes_on) {
  auto f = make(0, 20, e5, 20);
  f.next(first_look);
  f.fetched(records(-1, 20), first_look);
  f.log_start_moved(offset{20});
  EXPECT_EQ(f.next(first_look), fetch_from(20, e5));
  f.fetched(records(-1, 20), first_look);
  EXPECT_EQ(f.next(first_look).at, offset{20});
}

TEST(partition_follower, waits_for_the_clusters_state_when_the_leader_knows_another_epoch) {
  auto f = make(0, 5, e5);
  f.next(first_look);
  fetch_result fenced;
  fenced.what = outcome::other_epoch;
  f.fetched(fenced, first_look);
  EXPECT_EQ(f.next(first_look).what, kind::new_role);
  EXPECT_EQ(f.next(first_look + std::chrono::hours(1)).what, kind::new_role);
}

TEST(partition_follower, says_where_its_log_should_begin_once_it_reaches_there) {
  auto f = make(0, 5, e5);
  f.next(first_look);
  f.fetched(records(30, 30, 20), first_look);
  EXPECT_EQ(f.wanted_log_start(), std::nullopt);
  f.next(first_look);
  f.done({offset{0}, offset{30}, e5});
  EXPECT_EQ(f.wanted_log_start(), offset{20});
}

}  // namespace
}  // namespace jackdaw::replica
