// What metrics are made of, each part by itself: times of requests, when offsets were reached, how fast groups read.
#include <gtest/gtest.h>

#include <cmath>

#include "clients/request_times.hpp"
#include "jackdaw/metrics/consumer_rates.hpp"
#include "partitions/offset_trail.hpp"

namespace jackdaw::testing {
namespace {

using broker::offset_trail;
using broker::request_times;
using metrics::consumer_rates;
using std::chrono::microseconds;
using std::chrono::seconds;

constexpr time_point first_moment{std::chrono::hours(1000)};

double last_ms(const request_times& times, std::size_t row, request_times::part part, duration later = {}) {
  return times.find(row)->times[part].read(first_moment + later).quantile_ms(1);
}

TEST(request_times, work_ends_when_the_next_begins_and_answers_leave_with_the_batch) {
  request_times times;
  times.begins(first_moment + microseconds(100));
  times.answered(0, 9, {}, {first_moment, first_moment + microseconds(100), first_moment});
  times.begins(first_moment + microseconds(1100));
  times.answered(3, 12, {}, {first_moment, first_moment + microseconds(1100), first_moment});
  times.batch_ended(first_moment + microseconds(5000));
  EXPECT_NEAR(last_ms(times, 0, request_times::queued), 0.1, 0.01);
  EXPECT_NEAR(last_ms(times, 0, request_times::local), 1, 0.04);
  EXPECT_NEAR(last_ms(times, 0, request_times::answer_queued), 3.9, 0.13);
  EXPECT_NEAR(last_ms(times, 0, request_times::total), 5, 0.2);
  EXPECT_NEAR(last_ms(times, 3, request_times::local), 3.9, 0.13);
  EXPECT_EQ(times.find(0)->by_version[9], 1u);
  EXPECT_EQ(times.answers_to(3), 1u);
  EXPECT_EQ(times.find(1), nullptr);
}

TEST(request_times, what_is_answered_later_was_away) {
  request_times times;
  const auto later = first_moment + microseconds(20'000);
  times.answered(0, 9, {}, {first_moment, first_moment + microseconds(10), later});
  times.batch_ended(later + microseconds(50));
  EXPECT_NEAR(last_ms(times, 0, request_times::remote), 20, 0.7);
  EXPECT_EQ(times.find(0)->times[request_times::local].read(first_moment).count, 0u);
  EXPECT_NEAR(last_ms(times, 0, request_times::answer_queued), 0.05, 0.002);
}

TEST(request_times, a_slow_client_is_told_in_the_time_for_sending) {
  request_times times;
  times.answered(1, 18, {}, {first_moment, first_moment, first_moment});
  times.batch_ended(first_moment + microseconds(100));
  broker::late_answer late;
  late.about = {first_moment, 1};
  late.ready = first_moment;
  late.next = first_moment + seconds(1);
  late.left = first_moment + seconds(3);
  times.left_late(late);
  EXPECT_NEAR(last_ms(times, 1, request_times::total), 3000, 100);
  EXPECT_NEAR(last_ms(times, 1, request_times::answer_queued), 1000, 40);
  EXPECT_NEAR(last_ms(times, 1, request_times::answer_sent), 2000, 70);
  EXPECT_EQ(times.find(1)->times[request_times::total].read(first_moment).count, 1u);
}

TEST(request_times, errors_are_counted_by_their_code) {
  broker::error_counts errors;
  errors.add(0);
  errors.add(6);
  errors.add(0);
  errors.add(6);
  errors.add(-1);
  broker::error_counts sum = errors;
  sum += errors;
  std::map<int, std::uint64_t> found;
  sum.for_each([&found](std::int16_t code, std::uint64_t count) { found[code] = count; });
  EXPECT_EQ(found, (std::map<int, std::uint64_t>{{-1, 2}, {0, 4}, {6, 4}}));
}

TEST(offset_trail, tells_when_an_offset_was_reached) {
  offset_trail trail({});
  std::int64_t at = 1'000'000;
  for (int i = 1; i <= 3600; ++i) trail.moved(offset{i * 10}, timestamp_ms{at += 1000});  // ten a second, for an hour
  const auto seen = trail.look();
  EXPECT_LE(seen.points->size(), 24u);
  for (const std::int64_t record : {0, 100, 20'000, 30'000, 35'000, 35'900, 35'990}) {
    const double exact = 1'000'000 + static_cast<double>(record / 10 + 1) * 1000;
    const double age = static_cast<double>(at) - exact;
    EXPECT_NEAR(static_cast<double>(seen.time_of(offset{record}).value), exact, 5000 + age / 10) << record;
  }
  EXPECT_EQ(seen.time_of(offset{36'000}).value, -1) << "it isn't there yet";
}

TEST(offset_trail, knows_that_nothing_came_for_a_while) {
  offset_trail trail({});
  trail.moved(offset{10}, timestamp_ms{1'000'000});
  trail.moved(offset{20}, timestamp_ms{9'000'000});
  EXPECT_EQ(trail.look().time_of(offset{5}).value, 1'000'000);
  EXPECT_NEAR(static_cast<double>(trail.look().time_of(offset{12}).value), 9'000'000, 5000);
}

TEST(offset_trail, goes_on_from_what_a_log_knows) {
  EXPECT_EQ(offset_trail({}).look().time_of(offset{0}).value, -1);
  offset_trail trail({{offset{100}, timestamp_ms{50'000}}, {offset{200}, timestamp_ms{40'000}}});
  EXPECT_EQ(trail.look().time_of(offset{150}).value, 50'000) << "clocks of producers go back";
  trail.moved(offset{300}, timestamp_ms{100'000});
  EXPECT_EQ(trail.look().time_of(offset{10}).value, 50'000);
  EXPECT_NEAR(static_cast<double>(trail.look().time_of(offset{250}).value), 100'000, 5000);
}

TEST(consumer_rates, say_how_long_a_group_needs) {
  consumer_rates paces;
  const auto note = [&paces](std::int64_t offsets, std::int64_t ends, int second, std::uint64_t partitions = 1) {
    return paces.note("g", "t", {offsets, ends, partitions}, first_moment + seconds(second));
  };
  EXPECT_FALSE(note(0, 100'000, 0).seconds_to_end) << "nobody knows yet";
  EXPECT_FALSE(note(5000, 101'000, 5).seconds_to_end);
  const auto pace = note(10'000, 102'000, 10);  // 1,000 a second, and 200 come
  EXPECT_EQ(pace.consumed, 10'000u);
  ASSERT_TRUE(pace.seconds_to_end);
  EXPECT_NEAR(*pace.seconds_to_end, 92'000. / 800, 1);
  EXPECT_EQ(*note(102'000, 102'000, 20).seconds_to_end, 0);
  // Its partitions are others now, led here since: what it read elsewhere isn't counted.
  EXPECT_EQ(note(900'000, 1'000'000, 30, 2).consumed, 102'000u);
  for (int i = 40; i < 200; i += 10) note(900'000, 1'000'000 + i * 1000, i, 2);
  EXPECT_TRUE(std::isinf(*note(900'000, 2'000'000, 200, 2).seconds_to_end)) << "it stands still";
}

TEST(consumer_rates, one_that_keeps_up_is_not_behind_between_two_commits) {
  consumer_rates paces;
  for (int i = 0; i < 10; ++i) {
    const auto pace = paces.note("g", "t", {i * 10'000, i * 10'000 + 5000, 1}, first_moment + seconds(i * 10));
    if (i > 1) {
      EXPECT_NEAR(pace.seconds_to_end.value_or(-1), 5, 0.1) << i;
    }
  }
}

}  // namespace
}  // namespace jackdaw::testing
