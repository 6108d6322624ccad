// A node whose disk refuses writes, beside others that can write: they take over what they can, and it comes back by
// itself.
#include "damaged_replicas.hpp"
#include "partitions/storage/disk_trial.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

class full_disks : public damaged_replicas {
 protected:
  static constexpr int partitions = 4;

  void TearDown() override {
    for (const auto id : cluster.ids()) make_room(id);
  }
  void fill_disk(broker_id id) { refuse(id, errc::no_space, "/data"); }
  // An active controller with a full disk first has to hand over the metadata log.
  duration until_others_lead() { return controller() == n1 ? seconds(3) : milliseconds(500); }
  void make_room(broker_id id) { cluster.disk(id).set_fault_hook(nullptr); }
  void refuse(broker_id id, errc code, const std::string& below) {
    cluster.disk(id).set_fault_hook([code, below](disk_operation what, const std::string& path) -> std::optional<errc> {
      const bool is_write = what == disk_operation::write && path.starts_with(below);
      return is_write ? std::optional(code) : std::nullopt;
    });
  }
  bool is_in_sync(broker_id id, int partition) { return state_at(n2, partition)->isr.contains(id); }
  bool is_any_in_sync(broker_id id) {
    for (int p = 0; p < partitions; ++p) {
      if (is_in_sync(id, p)) return true;
    }
    return false;
  }
  bool are_all_whole() {
    for (int p = 0; p < partitions; ++p) {
      if (!is_whole(p) || end_at(n1, p) != end_at(n2, p) || end_at(n3, p) != end_at(n2, p)) return false;
    }
    return true;
  }
  void fill() {
    for (int p = 0; p < partitions; ++p) EXPECT_EQ(write_to_leader("a", p), "0");
  }
};

TEST_P(full_disks, hand_over_at_once_all_that_is_led_there) {
  ASSERT_NO_FATAL_FAILURE(begin(partitions));
  fill();
  fill_disk(n1);
  const auto began = cluster.now();
  const auto patience = until_others_lead();
  for (int p = 0; p < partitions; ++p) EXPECT_EQ(write_to_leader("b", p), "1") << p;
  EXPECT_LT(cluster.now() - began, patience);
  EXPECT_FALSE(is_any_in_sync(n1));
  make_room(n1);
  ASSERT_TRUE(cluster.run_until([this] { return are_all_whole(); }, seconds(10)));
  for (int p = 0; p < partitions; ++p) expect_equal(p);
}

// The first refusal speaks for those that nobody writes to: in the same shard, since each finds out by itself.
TEST_P(full_disks, hand_over_what_nobody_writes_to) {
  ASSERT_NO_FATAL_FAILURE(begin(partitions));
  fill();
  fill_disk(n1);
  const auto patience = until_others_lead();
  static_cast<void>(write_to_leader("b", 0));
  const auto neighbour = [this] {
    for (int p = 1; p < partitions; ++p) {
      if (shard_of(p) == shard_of(0)) return p;
    }
    return 0;
  }();
  ASSERT_NE(neighbour, 0);
  EXPECT_TRUE(cluster.run_until([&] { return !is_in_sync(n1, neighbour); }, patience));
  EXPECT_EQ(write_to_leader("b", neighbour), "1");
}

TEST_P(full_disks, of_followers_hold_nobody_up) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  fill_disk(n3);
  const auto began = cluster.now();
  EXPECT_EQ(write(n1, "b").error_code, error_code::none);
  EXPECT_LT(cluster.now() - began, milliseconds(500)) << "replica.lag.time.max.ms is 3 s";
  EXPECT_TRUE(has_isr(n1, {n1, n2}));
  make_room(n3);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && end_at(n3) == end_at(n2); }, seconds(10)));
  expect_equal();
}

TEST_P(full_disks, stay_out_of_sync_until_there_is_room) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  fill_disk(n1);
  write_to_leader("b");
  ASSERT_TRUE(cluster.run_until([this] { return !is_in_sync(n1, 0); }, milliseconds(500)));
  const auto epoch = state_at(n2)->partition_epoch;
  for (int i = 0; i < 20; ++i) {
    cluster.run_for(seconds(3));
    write_to_leader("c");
  }
  EXPECT_EQ(state_at(n2)->partition_epoch, epoch) << "nothing about it has changed";
}

TEST_P(full_disks, that_take_a_little_now_and_then_dont_come_and_go_for_ever) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  const auto epoch = state_at(n2)->partition_epoch.value();
  const auto began = cluster.now();
  while (cluster.now() - began < minutes(10)) {
    fill_disk(n3);
    write_to_leader("b");
    cluster.run_for(seconds(2));
    make_room(n3);
    cluster.run_for(seconds(2));
  }
  // Four changes for each time that it comes and goes.
  EXPECT_LT(state_at(n2)->partition_epoch.value() - epoch, 80);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && end_at(n3) == end_at(n2); }, minutes(5)));
  expect_equal();
}

TEST_P(full_disks, of_all_nodes_leave_a_leader_to_read_from) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  for (const auto id : cluster.ids()) fill_disk(id);
  for (int i = 0; i < 10; ++i) {
    for (const auto id : cluster.ids()) static_cast<void>(send(id, "refused"));
    cluster.run_for(milliseconds(500));
  }
  const auto leader = state_at(n2)->leader;
  ASSERT_NE(leader, broker_id{});
  EXPECT_TRUE(leads(leader));
  EXPECT_EQ(content_at(leader), std::vector<std::string>{"0/0:a"});
}

// Two of three, since the controllers, too, need a majority that can write.
TEST_P(full_disks, of_all_nodes_are_forgotten_once_two_have_room) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  for (const auto id : cluster.ids()) fill_disk(id);
  for (int i = 0; i < 10; ++i) {
    for (const auto id : cluster.ids()) static_cast<void>(send(id, "refused"));
    cluster.run_for(milliseconds(500));
  }
  const auto full = state_at(n2)->leader;
  for (const auto id : cluster.ids()) {
    if (id != full) make_room(id);
  }
  EXPECT_EQ(write_to_leader("b"), "1");
  EXPECT_NE(state_at(n2)->leader, full);
  make_room(full);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && end_at(n1) == end_at(n2) && end_at(n3) == end_at(n2); },
                                minutes(2)));
  expect_equal();
}

TEST_P(full_disks, of_a_partition_without_others_in_sync_refuse_writes_and_give_records) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write(n1, "a");
  kill(n2);
  kill(n3);
  fill_disk(n1);
  EXPECT_EQ(write(n1, "b", 1).error_code, error_code::kafka_storage_error);
  cluster.run_for(seconds(5));
  EXPECT_TRUE(leads(n1));
  EXPECT_EQ(content_at(n1), std::vector<std::string>{"0/0:a"});
}

TEST_P(full_disks, of_the_leading_controller_stop_no_change) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto old = *controller();
  fill_disk(old);
  // It hears of it by the next change.
  const auto began = cluster.now();
  decide([](auto& s) { s.leader_recovering = false; });
  ASSERT_TRUE(cluster.run_until([&] { return controller() && *controller() != old; }, seconds(3)));
  decide([](auto& s) { s.leader_recovering = false; });
  EXPECT_LT(cluster.now() - began, seconds(3));
  cluster.run_for(seconds(10));
  EXPECT_NE(*controller(), old);
  make_room(old);
  ASSERT_TRUE(cluster.run_until(
      [&] { return cluster.state(old).image->position() == cluster.state(*controller()).image->position(); },
      seconds(10)));
}

INSTANTIATE_TEST_SUITE_P(seeds, full_disks, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

// ---- the disk is tried

class disk_trials : public ::testing::Test {
 protected:
  disk_trials() {
    EXPECT_TRUE(disk.create_directories("/data/t-0"));
    static_cast<void>(disk.open("/data/t-0/00000000000000000000.log", log::open_mode::create));
  }
  broker::disk_verdict run() { return broker::disk_trial{"/data", "/data/t-0", 1 << 30, shard_id{0}}.run(disk); }

  sim_disk disk{1};
};

TEST_F(disk_trials, tell_a_full_disk_from_one_with_little_room_and_one_with_enough) {
  EXPECT_EQ(run(), broker::disk_verdict::takes_writes);
  disk.set_capacity_bytes(1000);
  EXPECT_EQ(run(), broker::disk_verdict::refuses_all);
  disk.set_capacity_bytes(500'000);
  EXPECT_EQ(run(), broker::disk_verdict::refuses_some) << "less than a large batch needs";
  disk.set_capacity_bytes(50'000'000);
  EXPECT_EQ(run(), broker::disk_verdict::takes_writes);
  EXPECT_EQ(disk.used_bytes(), 0U) << "it leaves nothing behind";
}

TEST_F(disk_trials, are_rarer_the_sooner_the_disk_refuses_again) {
  broker::trial_pauses pauses;
  time_point now(seconds(1));
  pauses.refused(now);
  EXPECT_EQ(pauses.pause(), seconds(1));
  for (const int expected : {2, 4, 8, 16, 32, 60, 60}) {
    pauses.took(now += seconds(1));
    pauses.refused(now += seconds(1));
    EXPECT_EQ(pauses.pause(), seconds(expected));
  }
  pauses.took(now);
  pauses.refused(now += minutes(11));
  EXPECT_EQ(pauses.pause(), seconds(1)) << "that was another time";
}

}  // namespace
}  // namespace jackdaw::testing
