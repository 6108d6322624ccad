// The policy in a closed loop with models of disks and writers, in simulated time.
#include "jackdaw/writeback/pacer.hpp"

#include <gtest/gtest.h>

#include <deque>
#include <queue>
#include <vector>

#include "jackdaw/base/random.hpp"

namespace jackdaw::writeback {
namespace {

using namespace std::chrono_literals;
constexpr double mb = 1e6;
constexpr dirty_limits limits{200'000'000, 300'000'000};

duration seconds_of(double count) { return std::chrono::duration_cast<duration>(std::chrono::duration<double>(count)); }

struct disk_model {
  double bytes_per_second;
  duration latency = 200us;  // overlaps, and varies between half and one and a half times this
  double iops = 1e6;
  double quota = 0;                // bytes per second, accounted every 100 ms
  std::uint64_t stall_one_in = 0;  // writes, for 100 ms
};

struct load {
  writer kind;
  std::size_t writers;
  std::uint64_t write_bytes;
  double bytes_per_second;  // of all its writers, unless they are throttled
};

// Measured in the second half of a run.
struct outcome {
  std::vector<double> rates;  // by load
  std::vector<duration> longest_delays;
  duration longest_queue{};  // that an fsync would find
  std::uint64_t most_unwritten = 0;
  double writes_per_second = 0;
  double peak_rate = 0;  // of writeback, in a period of 100 ms
};

class model {
 public:
  model(disk_model disk, std::vector<load> loads, dirty_limits kernel = limits)
      : disk_(disk), loads_(std::move(loads)) {
    pacer_.set_limits(kernel);
    for (std::size_t i = 0; i < loads_.size(); ++i) {
      for (std::size_t n = 0; n < loads_[i].writers; ++n) {
        due_.emplace(time_point(interval(loads_[i]) * n / loads_[i].writers), writers_.size());
        writers_.emplace_back().load = i;
      }
    }
  }
  ~model() {
    for (auto& w : writers_) pacer_.files().forget(w.file);
  }

  outcome run(duration length) {
    half_ = std::chrono::duration<double>(length / 2).count();
    out_.rates.resize(loads_.size());
    out_.longest_delays.resize(loads_.size());
    while (now_ < time_point(length)) {
      auto next = std::min(due_.top().first, completions_.empty() ? time_point::max() : completions_.front());
      if (completions_.empty() && pacer_.next_start() > now_) next = std::min(next, pacer_.next_start());
      now_ = std::max(now_, next);
      is_measured_ = now_ > time_point(length / 2);
      if (!completions_.empty() && completions_.front() <= now_) complete();
      if (due_.top().first <= now_) write();
      while (const auto range = pacer_.start_next(now_)) start(range->length);
    }
    return out_;
  }

 private:
  struct one_writer {
    std::size_t load = 0;
    std::uint64_t size = 0;
    dirty_file file;
  };

  static duration interval(const load& l) {
    return seconds_of(static_cast<double>(l.writers * l.write_bytes) / l.bytes_per_second);
  }

  void write() {
    const auto number = due_.top().second;
    due_.pop();
    auto& w = writers_[number];
    const auto& l = loads_[w.load];
    const auto unit = write_sizes{}.unit_bytes;
    const auto from = std::exchange(w.size, w.size + l.write_bytes) / unit * unit;
    if (const auto to = w.size / unit * unit; to != from) pacer_.files().written(w.file, from, to);
    const auto delay = pacer_.charge(l.kind, l.write_bytes);
    due_.emplace(now_ + std::max(delay, interval(l)), number);
    out_.most_unwritten = std::max(out_.most_unwritten, pacer_.status().unwritten_bytes);
    if (!is_measured_) return;
    out_.rates[w.load] += static_cast<double>(l.write_bytes) / half_;
    out_.longest_delays[w.load] = std::max(out_.longest_delays[w.load], delay);
  }

  void start(std::uint64_t bytes) {
    const auto service = std::max(static_cast<double>(bytes) / disk_.bytes_per_second, 1 / disk_.iops);
    busy_until_ = std::max(busy_until_, now_);
    if (disk_.quota != 0 && quota_left_ < static_cast<double>(bytes)) busy_until_ = std::max(busy_until_, period_end_);
    if (busy_until_ >= period_end_) {
      period_end_ = busy_until_ + 100ms;
      quota_left_ = disk_.quota / 10;
    }
    quota_left_ -= static_cast<double>(bytes);
    busy_until_ += seconds_of(service);
    if (disk_.stall_one_in != 0 && random_.one_in(disk_.stall_one_in)) busy_until_ += 100ms;
    completions_.push_back(busy_until_ + disk_.latency * static_cast<int>(50 + random_.below(100)) / 100);
    if (!is_measured_) return;
    out_.longest_queue = std::max(out_.longest_queue, busy_until_ - now_);
    out_.writes_per_second += 1 / half_;
    out_.peak_rate = std::max(out_.peak_rate, 10 * (disk_.quota / 10 - quota_left_));
  }

  void complete() {
    completions_.pop_front();
    pacer_.oldest_completed(now_);
  }

  disk_model disk_;
  std::vector<load> loads_;
  pacer pacer_{write_sizes{}};
  random_source random_{1};
  std::deque<one_writer> writers_;
  using event = std::pair<time_point, std::size_t>;
  std::priority_queue<event, std::vector<event>, std::greater<>> due_;
  std::deque<time_point> completions_;
  time_point now_{};
  time_point busy_until_{};
  time_point period_end_{};
  double quota_left_ = 0;
  double half_ = 0;
  bool is_measured_ = false;
  outcome out_;
};

TEST(pacer, keeps_the_queue_short_and_throttles_nothing_while_the_disk_keeps_up) {
  const auto out = model({125 * mb}, {{writer::producer, 4, 1'000'000, 100 * mb}}).run(20s);
  EXPECT_LT(out.longest_queue, 5ms);
  EXPECT_LT(out.most_unwritten, 5 * mb);
  EXPECT_EQ(out.longest_delays[0], 0ms);
}

TEST(pacer, many_slow_files_stay_bounded_without_tiny_writes) {
  const auto out = model({125 * mb, 1ms, 3000}, {{writer::producer, 1000, 4000, 20 * mb}}).run(20s);
  EXPECT_LT(out.most_unwritten, limits.background_bytes / 6);
  EXPECT_LT(out.writes_per_second, 700);
  EXPECT_LT(out.longest_queue, 5ms);
}

TEST(pacer, files_that_fill_at_the_same_pace_are_not_written_in_bursts) {
  for (const auto& [files, write_bytes] : {std::pair{700U, 249'400U}, {400U, 100'000U}, {200U, 16'200U}}) {
    const auto out =
        model({2000 * mb}, {{writer::producer, files, write_bytes, 70 * mb}}, {2'500'000'000, 3'750'000'000}).run(20s);
    EXPECT_LT(out.peak_rate, 1.4 * 70 * mb) << files;
    EXPECT_LT(out.writes_per_second, 300) << files;
  }
}

TEST(pacer, uses_the_bandwidth_of_any_disk) {
  const disk_model disks[] = {{30 * mb}, {1000 * mb, 2ms}, {3000 * mb, 100us}, {200 * mb, 100ms}};
  for (const auto& disk : disks) {
    const auto out = model(disk, {{writer::producer, 8, 1'000'000, 3 * disk.bytes_per_second}}).run(40s);
    EXPECT_GT(out.rates[0], 0.9 * disk.bytes_per_second) << disk.latency.count();
    EXPECT_LT(out.longest_queue, 4 * disk.latency + 60ms) << disk.latency.count();
    EXPECT_LT(out.most_unwritten, limits.background_bytes);
  }
}

TEST(pacer, holds_any_number_of_producers_below_the_kernels_limit_and_spares_small_writes) {
  for (const std::size_t writers : {1U, 30U, 300U}) {
    const auto out =
        model({30 * mb}, {{writer::producer, writers, 250'000, 80 * mb}, {writer::producer, 1, 100, 10'000}}).run(60s);
    EXPECT_NEAR(out.rates[0], 30 * mb, 3 * mb) << writers;
    // One write of each of 300 is more than the whole zone.
    EXPECT_LT(out.most_unwritten, writers < 300 ? limits.background_bytes : limits.ceiling_bytes) << writers;
    EXPECT_LE(out.longest_delays[1], 10ms) << writers;
  }
}

TEST(pacer, copies_get_what_producers_leave) {
  const auto out =
      model({125 * mb}, {{writer::producer, 4, 250'000, 50 * mb}, {writer::copy, 10, 1'000'000, 500 * mb}}).run(30s);
  EXPECT_EQ(out.longest_delays[0], 0ms);
  EXPECT_GT(out.rates[1], 65 * mb);
}

TEST(pacer, stays_just_below_a_volumes_quota) {
  const disk_model volume{2000 * mb, 200us, 1e6, 125 * mb};
  const load producers{writer::producer, 4, 250'000, 50 * mb};
  const auto copying = model(volume, {producers, {writer::copy, 1, 1'000'000, 500 * mb}}).run(20s);
  EXPECT_LT(copying.longest_queue, 10ms);
  EXPECT_GT(copying.rates[1], 50 * mb);
  const auto overloaded = model(volume, {{writer::producer, 4, 250'000, 300 * mb}}).run(20s);
  EXPECT_LT(overloaded.longest_queue, 10ms);
  EXPECT_GT(overloaded.rates[0], 115 * mb);
}

TEST(pacer, does_not_take_random_stalls_for_a_quota) {
  const disk_model disk{.bytes_per_second = 250 * mb, .stall_one_in = 100};
  const double capacity = 250 * mb / 2;  // it stalls for half of the time
  EXPECT_GT(model(disk, {{writer::producer, 4, 250'000, 300 * mb}}).run(200s).rates[0], 0.8 * capacity);
}

TEST(pacer, two_long_stalls_do_not_slow_later_writes) {
  volume_quota quota{write_sizes{}};
  time_point now{1h};
  for (int i = 0; i < 5; ++i) quota.completed(4 << 20, 4s, now += 4s);
  quota.started(256 << 10, 0, now);
  EXPECT_LE(quota.next_start(), now);
}

TEST(pacer, another_disks_backlog_lowers_the_limit_only_by_its_size) {
  pacer one{write_sizes{}};
  one.set_limits(limits, 0, 12);
  const auto alone = one.status().throttle_bytes;
  one.set_limits(limits, 10'000'000, 12);
  EXPECT_GE(one.status().throttle_bytes, alone - 10'000'000);
  one.set_limits(limits, limits.ceiling_bytes, 12);
  EXPECT_EQ(one.status().throttle_bytes, alone / 12);
}

TEST(pacer, producers_are_throttled_before_followers) {
  const auto out =
      model({30 * mb}, {{writer::producer, 4, 250'000, 80 * mb}, {writer::follower, 2, 1'000'000, 15 * mb}}).run(60s);
  EXPECT_EQ(out.longest_delays[1], 0ms);
  EXPECT_NEAR(out.rates[0], 15 * mb, 2 * mb);
}

TEST(pacer, a_replica_can_catch_up_while_producers_saturate_the_disk) {
  const auto out =
      model({30 * mb}, {{writer::producer, 4, 250'000, 80 * mb}, {writer::copy, 2, 250'000, 100 * mb}}).run(60s);
  EXPECT_GT(out.rates[1], 18 * mb);
}

TEST(pacer, followers_are_not_throttled_for_producers_that_cannot_be_held_back) {
  const auto out =
      model({30 * mb}, {{writer::producer, 500, 1'000'000, 80 * mb}, {writer::follower, 4, 1'000'000, 10 * mb}})
          .run(30s);
  EXPECT_EQ(out.longest_delays[1], 0ms);
}

TEST(pacer, no_kind_of_writer_starves) {
  const load producers{writer::producer, 4, 250'000, 200 * mb};
  const auto out =
      model({100 * mb}, {producers, {writer::copy, 4, 250'000, 200 * mb}, {writer::follower, 4, 250'000, 200 * mb}})
          .run(60s);
  for (const auto rate : out.rates) EXPECT_GT(rate, 20 * mb);
  EXPECT_LT(out.most_unwritten, limits.ceiling_bytes);
}

}  // namespace
}  // namespace jackdaw::writeback
