// The pacing of offset commits, with simulated clients and a simulated disk.
#include "coordinator/commit_pacing.hpp"

#include <gtest/gtest.h>

#include <cmath>
#include <set>

#include "coordinator/group_commit_delay.hpp"
#include "jackdaw/base/random.hpp"

namespace jackdaw::testing {
namespace {

struct commit_load {
  int synchronous_clients = 0;  // each sends its next commit after the response to the last one
  int asynchronous_rate = 0;    // commits per second, regardless of responses
  bool is_poisson = false;
  duration fsync = std::chrono::microseconds(500);
  duration round_trip = std::chrono::microseconds(200);  // on average
};

struct commit_rates {
  double commits = 0;  // per second
  double entries = 0;
};

// Proposes entries as record_appends does.
class commit_model {
 public:
  commit_model(const commit_load& load, bool is_paced) : load_(load), is_paced_(is_paced) {
    for (int i = 0; i < load_.synchronous_clients; ++i) send_synchronously();
    if (load_.asynchronous_rate > 0) send_asynchronously();
  }

  commit_rates run(std::chrono::seconds time) {
    commit_rates total;
    for (const auto end = now_ + time; now_ < end;) {
      while (waiting() == 0) advance_to(next_arrival());
      for (auto until = wait_until(); until > now_; until = wait_until()) advance_to(std::min(until, next_arrival()));
      total.commits += static_cast<double>(write_entry());
      ++total.entries;
    }
    const auto seconds = static_cast<double>(time.count());
    return {total.commits / seconds, total.entries / seconds};
  }

 private:
  double uniform() { return static_cast<double>(1 + random_.below(1'000'000)) / 1e6; }
  static duration scaled(duration d, double factor) { return std::chrono::duration_cast<duration>(d * factor); }
  void send_synchronously() { arrivals_.insert(now_ + scaled(load_.round_trip, 0.5 + uniform())); }
  void send_asynchronously() {
    const duration gap = duration(std::chrono::seconds(1)) / load_.asynchronous_rate;
    next_asynchronous_ =
        std::min(next_asynchronous_, now_) + (load_.is_poisson ? scaled(gap, -std::log(uniform())) : gap);
  }
  time_point next_arrival() const {
    return arrivals_.empty() ? next_asynchronous_ : std::min(next_asynchronous_, *arrivals_.begin());
  }
  std::size_t waiting() const { return synchronous_ + asynchronous_; }

  void advance_to(time_point when) {
    now_ = when;
    const auto before = waiting();
    for (; !arrivals_.empty() && *arrivals_.begin() <= now_; ++synchronous_) arrivals_.erase(arrivals_.begin());
    for (; next_asynchronous_ <= now_; ++asynchronous_) send_asynchronously();
    if (waiting() != before) pacing_.on_commit(now_);
  }
  time_point wait_until() {
    if (is_paced_ && now_ < pacing_.not_before()) return pacing_.not_before();
    return delay_.is_on(waiting(), now_) ? delay_.until() : now_;
  }
  std::size_t write_entry() {
    const auto commits = waiting();
    const auto responses = synchronous_;
    synchronous_ = asynchronous_ = 0;
    pacing_.on_entry(commits, now_);
    const auto took = scaled(load_.fsync, 0.75 + uniform() / 2);
    advance_to(now_ + took);
    delay_.sync_ended(commits, waiting(), took, now_);
    for (std::size_t i = 0; i < responses; ++i) send_synchronously();
    return commits;
  }

  commit_load load_;
  bool is_paced_;
  broker::commit_pacing pacing_;
  broker::group_commit_delay delay_;
  random_source random_{1};
  time_point now_{std::chrono::seconds(100)};
  std::multiset<time_point> arrivals_;  // of synchronous commits
  time_point next_asynchronous_ = time_point::max();
  std::size_t synchronous_ = 0;  // commits that wait for an entry
  std::size_t asynchronous_ = 0;
};

commit_rates rates_of(const commit_load& load, bool is_paced = true) {
  return commit_model(load, is_paced).run(std::chrono::seconds(30));
}

double throughput_kept(const commit_load& load) { return rates_of(load).commits / rates_of(load, false).commits; }

TEST(commit_pacing, asynchronous_commits_cause_at_most_200_entries_per_second) {
  for (const int fsync_us : {100, 500, 3000}) {
    for (const int rate : {1000, 2000}) {
      for (const bool is_poisson : {false, true}) {
        const auto rates = rates_of({0, rate, is_poisson, std::chrono::microseconds(fsync_us)});
        EXPECT_LE(rates.entries, 200) << fsync_us << " us, " << rate << "/s, Poisson " << is_poisson;
        EXPECT_NEAR(rates.commits, rate, 0.03 * rate);
      }
    }
  }
}

TEST(commit_pacing, a_lone_synchronous_committer_keeps_its_throughput) {
  for (const int fsync_us : {100, 1000, 3000}) {
    for (const int round_trip_us : {200, 1000, 5000}) {
      const commit_load load{1, 0, false, std::chrono::microseconds(fsync_us),
                             std::chrono::microseconds(round_trip_us)};
      EXPECT_GE(throughput_kept(load), 0.95) << fsync_us << " us, round trip " << round_trip_us << " us";
    }
  }
}

TEST(commit_pacing, many_synchronous_committers_keep_their_throughput) {
  for (const int clients : {8, 64}) {
    for (const int fsync_us : {300, 1000}) {
      const commit_load load{clients, 0, false, std::chrono::microseconds(fsync_us), std::chrono::milliseconds(1)};
      EXPECT_GE(throughput_kept(load), 0.8) << clients << " clients, " << fsync_us << " us";
    }
  }
}

TEST(commit_pacing, a_stall_during_the_measurement_does_not_pace_synchronous_committers_for_long) {
  broker::commit_pacing pacing;
  time_point now{};
  int entries = 0;
  // Unpaced, 32 clients commit every 2 ms. They start after 60 ms, so the first measurement shows the paced rate.
  for (now += std::chrono::milliseconds(60); now < time_point(std::chrono::seconds(2)); ++entries) {
    now += std::chrono::milliseconds(2);
    pacing.on_commit(now);
    now = std::max(now, pacing.not_before());
    pacing.on_entry(32, now);
  }
  EXPECT_GT(entries, 800);
}

TEST(commit_pacing, infrequent_commits_never_wait) {
  broker::commit_pacing pacing;
  for (time_point now{}; now < time_point(std::chrono::seconds(10)); now += std::chrono::milliseconds(10)) {
    pacing.on_entry(1, now);
    ASSERT_LE(pacing.not_before(), now);
  }
}

}  // namespace
}  // namespace jackdaw::testing
