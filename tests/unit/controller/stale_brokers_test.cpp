// When a broker's metadata is stale, and what the broker loses then.
#include "jackdaw/controller/stale_brokers.hpp"

#include <functional>

#include "jackdaw/controller/silent_brokers.hpp"
#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

// 100 entries are committed per sample, and the timeout is 18 samples.
class metadata_lag_test : public ::testing::Test {
 protected:
  static constexpr broker_id id{1};

  // Returns whether the broker was stale at any sample.
  bool run(int seconds, const std::function<void()>& advance) {
    bool was_stale = false;
    for (int i = 0; i < 2 * seconds; ++i) {
      committed_ = committed_ + rate_;
      advance();
      lag_.sample(std::chrono::milliseconds(500), committed_, {{id, progress_}});
      was_stale = was_stale || lag_.is_stale(id);
    }
    return was_stale;
  }
  bool freeze(int seconds) {
    return run(seconds, [] {});
  }
  bool follow(int seconds, std::int64_t entries_behind) {
    return run(seconds, [&] { progress_.applied = committed_ - entries_behind; });
  }
  bool may_be_unfenced() const { return lag_.is_caught_up(id, progress_.applied); }

  raft_index committed_{10'000};
  std::int64_t rate_ = 100;
  metadata_progress progress_{committed_};
  metadata_lag lag_{std::chrono::seconds(9), committed_};
};

TEST_F(metadata_lag_test, a_frozen_broker_is_stale_until_it_has_caught_up) {
  EXPECT_FALSE(follow(10, 0));
  EXPECT_FALSE(freeze(8));
  EXPECT_TRUE(freeze(2));
  follow(10, 1500);
  EXPECT_TRUE(lag_.is_stale(id));
  EXPECT_FALSE(may_be_unfenced());
  follow(1, 100);
  EXPECT_FALSE(lag_.is_stale(id));
  EXPECT_TRUE(may_be_unfenced());
}

TEST_F(metadata_lag_test, an_idle_cluster_has_no_stale_broker) {
  rate_ = 0;
  EXPECT_FALSE(freeze(600));
  committed_ = committed_ + 1;
  EXPECT_FALSE(freeze(8));
  EXPECT_TRUE(freeze(2)) << "one missing entry is enough";
}

TEST_F(metadata_lag_test, the_number_of_missing_entries_does_not_matter) {
  rate_ = 1'000'000;
  EXPECT_FALSE(follow(600, 4'000'000));
  EXPECT_TRUE(may_be_unfenced());
}

TEST_F(metadata_lag_test, a_snapshot_transfer_is_progress_and_has_time_to_load) {
  EXPECT_FALSE(run(25, [this] { progress_.snapshot_bytes += 4 << 20; }));
  EXPECT_FALSE(freeze(20));
  EXPECT_FALSE(follow(10, 0));
}

TEST_F(metadata_lag_test, a_broker_that_never_catches_up_is_stale_despite_progress) {
  const auto trickle = [this] { progress_.applied = progress_.applied + 1; };
  EXPECT_FALSE(run(50, trickle));
  EXPECT_TRUE(run(10, trickle));
}

TEST_F(metadata_lag_test, time_without_responses_is_left_to_the_session_timeout) {
  progress_.has_responded = false;
  EXPECT_FALSE(freeze(100));
  progress_.has_responded = true;
  EXPECT_FALSE(freeze(5));
}

TEST_F(metadata_lag_test, a_new_controller_does_not_unfence_a_broker_that_is_behind) {
  EXPECT_FALSE(lag_.is_caught_up(id, committed_ - 1));
  EXPECT_TRUE(lag_.is_caught_up(id, committed_));
}

class stale_broker : public ::testing::Test {
 protected:
  static constexpr broker_id b1{1}, b2{2}, b3{3};

  stale_broker() {
    c_.brokers(3);
    c_.topic("led", 1, {b1, b2, b3}).topic("followed", 1, {b2, b1, b3});
  }
  bool may_lead() const { return !c_.image().find_broker(b1)->fenced && !c_.image().find_broker(b1)->shutting_down; }
  void fence() {
    c_.apply(fence_stale_broker(c_.image(), c_.config_, b1));
    c_.walk();
    EXPECT_EQ(text(c_.state("led")), "leader 2 isr 2,3");
    EXPECT_EQ(text(c_.state("followed")), "leader 2 isr 2,3");
    EXPECT_TRUE(fence_stale_broker(c_.image(), c_.config_, b1).empty());
  }

  walking_cluster c_;
};

TEST_F(stale_broker, is_fenced) {
  fence();
  EXPECT_TRUE(c_.image().find_broker(b1)->fenced);
  c_.unfence(1);
  EXPECT_TRUE(may_lead());
}

TEST_F(stale_broker, keeps_leading_where_it_is_the_only_replica) {
  c_.topic("sole", 1, {b1});
  fence();
  EXPECT_EQ(text(c_.state("sole")), "leader 1 isr 1");
  EXPECT_FALSE(may_lead());
  c_.apply(take_back_broker(c_.image(), b1, c_.epoch_of(1)).records);
  EXPECT_TRUE(may_lead());
}

}  // namespace
}  // namespace jackdaw::controller
