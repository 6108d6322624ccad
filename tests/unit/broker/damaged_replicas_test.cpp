// Replicas whose logs lose their end, or whose disks fail: others lead, and they come back.
#include <gmock/gmock.h>

#include "damaged_replicas.hpp"
#include "jackdaw/protocol/messages/describe_log_dirs.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"

namespace jackdaw::testing {
namespace {

using ::testing::ElementsAre;
using values = std::vector<std::string>;
using std::chrono::milliseconds;

const std::string first_segment = "/00000000000000000000.log";

TEST_P(damaged_replicas, a_leader_whose_log_lost_its_end_gives_way_to_one_that_has_everything) {
  ASSERT_NO_FATAL_FAILURE(begin(1, {{"flush.messages", "3"}, {"jackdaw.write.caching", "true"}}));
  const auto path = "/data/t-0" + first_segment;
  write(n1, "a");
  const auto end_of_a = cluster.disk(n1).file_size(path).value();
  EXPECT_EQ(write(n1, "b").error_code, error_code::none);
  cluster.disk(n1).flip_bit(path, end_of_a + 65, 3);
  int syncs = 0;
  cluster.disk(n1).set_fault_hook([&](disk_operation what, const std::string& where) -> std::optional<errc> {
    if (what != disk_operation::sync || where != path) return std::nullopt;
    return ++syncs == 1 ? std::optional(errc::io) : std::nullopt;
  });
  static_cast<void>(send(n1, "c"));
  ASSERT_TRUE(cluster.run_until([this] { return state_at(n2)->leader != n1; }));
  EXPECT_FALSE(leads(n1));
  write_to_leader("d");
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && end_at(n1) == end_at(n2) && end_at(n3) == end_at(n2); }));
  expect_equal();
  const auto content = content_at(n1);
  ASSERT_GE(content.size(), 3U);
  EXPECT_EQ(content[0], "0/0:a");
  EXPECT_EQ(content[1], "1/0:b") << "it was acknowledged";
  EXPECT_TRUE(content.back().ends_with(":d"));
}

TEST_P(damaged_replicas, a_follower_whose_log_lost_its_end_is_not_in_sync_until_it_has_it_again) {
  ASSERT_NO_FATAL_FAILURE(begin(1, {{"flush.messages", "3"}, {"jackdaw.write.caching", "true"}}));
  const auto path = "/data/t-0" + first_segment;
  write(n1, "a");
  const auto end_of_a = cluster.disk(n3).file_size(path).value();
  write(n1, "b");
  cluster.disk(n3).flip_bit(path, end_of_a + 65, 3);
  int syncs = 0;
  cluster.disk(n3).set_fault_hook([&](disk_operation what, const std::string& where) -> std::optional<errc> {
    if (what != disk_operation::sync || where != path) return std::nullopt;
    return ++syncs == 1 ? std::optional(errc::io) : std::nullopt;
  });
  const auto c = send(n1, "c");
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1, n2}); }));
  ASSERT_TRUE(cluster.run_until([&] { return c->arrived && is_whole() && all_have(offset{3}); }));
  EXPECT_EQ(row_of(c).error_code, error_code::none);
  expect_equal();
}

TEST_P(damaged_replicas, a_leader_that_can_not_be_written_to_gives_way_as_long_as_that_is_so) {
  ASSERT_NO_FATAL_FAILURE(begin(1, {{"flush.messages", "1"}}));
  write(n1, "a");
  cluster.disk(n1).set_fault_hook([&](disk_operation what, const std::string& where) -> std::optional<errc> {
    if (what != disk_operation::sync || !where.starts_with("/data/t-0")) return std::nullopt;
    return errc::io;
  });
  static_cast<void>(send(n1, "b"));
  ASSERT_TRUE(cluster.run_until([this] { return state_at(n2)->leader != n1; }));
  const auto began = cluster.now();
  write_to_leader("c");
  EXPECT_LT(cluster.now() - began, milliseconds(500));
  cluster.run_for(std::chrono::seconds(5));
  EXPECT_FALSE(state_at(n2)->isr.contains(n1));
  cluster.disk(n1).set_fault_hook(nullptr);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && end_at(n1) == end_at(n2); }));
  expect_equal();
}

TEST_P(damaged_replicas, a_leader_that_was_elected_unclean_says_that_it_serves) {
  ASSERT_NO_FATAL_FAILURE(begin());
  decide([](auto& s) {
    s.isr = {n2};
    s.leader = n2;
    ++s.leader_epoch;
    s.leader_recovering = true;
  });
  ASSERT_TRUE(cluster.run_until([this] { return leads(n2); }));
  ASSERT_TRUE(cluster.run_until([this] { return !state_at(n2)->leader_recovering; }, milliseconds(300)));
  EXPECT_EQ(state_at(n2)->leader, n2);
}

// ---- several data directories

class failed_directories : public damaged_replicas {
 protected:
  static constexpr int partitions = 6;

  failed_directories()
      : damaged_replicas({"replica.lag.time.max.ms=3000", "log.dirs=/data/a,/data/b", "metadata.log.dir=/data/a"}) {}

  void break_directory(broker_id id, const std::string& path) {
    cluster.disk(id).set_fault_hook([path](disk_operation, const std::string& where) -> std::optional<errc> {
      return where == path || where.starts_with(path + '/') ? std::optional(errc::io) : std::nullopt;
    });
  }
  // The partitions that a node keeps in /data/b.
  std::set<int> in_b(broker_id id) {
    std::set<int> there;
    for (int p = 0; p < partitions; ++p) {
      if (cluster.disk(id).exists("/data/b/t-" + std::to_string(p))) there.insert(p);
    }
    return there;
  }
  void fill() {
    for (int p = 0; p < partitions; ++p) write_to_leader("a", p);
  }
  bool is_lost_at(broker_id id, int partition) { return state_at(n2, partition)->lost_replicas.contains(id); }
  std::string all_states() {
    std::string out;
    for (int p = 0; p < partitions; ++p) {
      const auto& s = *state_at(n2, p);
      out += "\n" + std::to_string(p) + ": leader " + std::to_string(s.leader.value()) + ", isr";
      for (const auto id : s.isr) out += " " + std::to_string(id.value());
      for (const auto id : s.lost_replicas) out += ", lost " + std::to_string(id.value());
      for (const auto id : cluster.ids()) out += ", end " + std::to_string(end_at(id, p).value());
    }
    return out;
  }
  bool are_all_whole() {
    for (int p = 0; p < partitions; ++p) {
      if (!is_whole(p) || end_at(n1, p) != end_at(n2, p) || end_at(n3, p) != end_at(n2, p)) return false;
    }
    return true;
  }
};

TEST_P(failed_directories, take_their_replicas_offline_and_no_others) {
  ASSERT_NO_FATAL_FAILURE(begin(partitions));
  fill();
  const auto failing = in_b(n1);
  ASSERT_FALSE(failing.empty());
  ASSERT_LT(failing.size(), static_cast<std::size_t>(partitions));
  break_directory(n1, "/data/b");
  const auto began = cluster.now();
  static_cast<void>(send(n1, "x", -1, {}, *failing.begin()));  // somebody has to touch it
  ASSERT_TRUE(cluster.run_until(
      [&] { return std::all_of(failing.begin(), failing.end(), [this](int p) { return is_lost_at(n1, p); }); }));
  EXPECT_LT(cluster.now() - began, milliseconds(500));
  for (int p = 0; p < partitions; ++p) {
    EXPECT_EQ(state_at(n2, p)->leader == n1, !failing.contains(p)) << p;
    EXPECT_EQ(write_to_leader("b", p), "1") << p;
  }

  protocol::metadata_request asked;
  asked.topics.emplace().emplace_back().name = "t";
  const auto told = client.send<protocol::metadata_response>(n2, 0, 9, asked);
  const auto dirs = client.send<protocol::describe_log_dirs_response>(n1, 0, 4, protocol::describe_log_dirs_request{});
  ASSERT_TRUE(cluster.run_until([&] { return told->arrived && dirs->arrived; }));
  for (const auto& p : told->body.topics.at(0).partitions) {
    const auto offline = failing.contains(p.partition_index.value()) ? std::vector{n1} : std::vector<broker_id>{};
    EXPECT_EQ(p.offline_replicas, offline) << p.partition_index.value();
  }
  ASSERT_EQ(dirs->body.results.size(), 2U);
  EXPECT_EQ(dirs->body.results[0].error_code, error_code::none);
  EXPECT_EQ(dirs->body.results[1].error_code, error_code::kafka_storage_error);
  EXPECT_TRUE(dirs->body.results[1].topics.empty());

  kill(n1);
  cluster.disk(n1).set_fault_hook(nullptr);
  cluster.start(n1);
  ASSERT_TRUE(cluster.run_until([this] { return are_all_whole(); })) << all_states();
  for (int p = 0; p < partitions; ++p) expect_equal(p);
  EXPECT_EQ(in_b(n1), failing) << "nothing was made anew";
}

TEST_P(failed_directories, that_are_removed_are_noticed_though_nobody_uses_them) {
  ASSERT_NO_FATAL_FAILURE(begin(partitions));
  fill();
  const auto failing = in_b(n3);
  ASSERT_TRUE(cluster.disk(n3).remove_all("/data/b"));
  ASSERT_TRUE(cluster.run_until(
      [&] { return std::all_of(failing.begin(), failing.end(), [this](int p) { return is_lost_at(n3, p); }); }));
  // The disk may not be mounted: nothing begins anew in its place.
  kill(n3);
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(n3); }));
  cluster.run_for(std::chrono::seconds(1));
  for (const int p : failing) EXPECT_TRUE(is_lost_at(n3, p)) << p;
  // An operator says that it is lost for good, by formatting another one: everything is fetched again.
  const auto cluster_id = cluster.state(n3).storage().cluster_id();
  kill(n3);
  ASSERT_TRUE(log::log_directory::open(cluster.disk(n3), "/data/b", {cluster_id, n3, {}}, uuid{3, 1}));
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return are_all_whole(); })) << all_states();
  for (int p = 0; p < partitions; ++p) expect_equal(p);
}

TEST_P(failed_directories, are_left_out_at_a_start_and_taken_up_at_the_next) {
  ASSERT_NO_FATAL_FAILURE(begin(partitions));
  fill();
  const auto failing = in_b(n1);
  cluster.run_for(std::chrono::seconds(2));  // what lies there is written down
  kill(n1);
  break_directory(n1, "/data/b");
  cluster.start(n1);
  ASSERT_TRUE(cluster.run_until([&] {
    return cluster.is_ready(n1) &&
           std::all_of(failing.begin(), failing.end(), [this](int p) { return is_lost_at(n1, p); });
  })) << all_states();
  for (int p = 0; p < partitions; ++p) write_to_leader("b", p);
  ASSERT_TRUE(cluster.run_until([&] {
    for (int p = 0; p < partitions; ++p) {
      if (!failing.contains(p) && !is_whole(p)) return false;
    }
    return true;
  }));
  kill(n1);
  cluster.disk(n1).set_fault_hook(nullptr);
  cluster.start(n1);
  ASSERT_TRUE(cluster.run_until([this] { return are_all_whole(); })) << all_states();
  for (int p = 0; p < partitions; ++p) expect_equal(p);
}

TEST_P(failed_directories, keep_what_they_had_while_what_is_new_is_made_elsewhere) {
  ASSERT_NO_FATAL_FAILURE(begin(partitions));
  fill();
  const auto failing = in_b(n1);
  cluster.run_for(std::chrono::seconds(2));
  kill(n1);
  break_directory(n1, "/data/b");
  constexpr int added = 4;
  submit([this](const metadata::image&, random_source&) {
    std::vector<metadata::record> out;
    for (int i = partitions; i < partitions + added; ++i) {
      metadata::partition_state s;
      s.replicas = broker_list{n1, n2, n3};
      s.isr = broker_list{n2, n3};
      s.leader = n2;
      out.emplace_back(metadata::partition_created{topic, partition_id{i}, s});
    }
    return out;
  });
  cluster.start(n1);
  ASSERT_TRUE(cluster.run_until([this] {
    for (int p = partitions; p < partitions + added; ++p) {
      if (!is_whole(p)) return false;
    }
    return cluster.is_ready(n1);
  }));
  ASSERT_TRUE(cluster.run_until(
      [&] { return std::all_of(failing.begin(), failing.end(), [this](int p) { return is_lost_at(n1, p); }); }));
  for (int p = 0; p < partitions; ++p) {
    EXPECT_EQ(is_lost_at(n1, p), failing.contains(p)) << p;
    EXPECT_EQ(cluster.disk(n1).exists("/data/a/t-" + std::to_string(p)), !failing.contains(p)) << p;
  }
}

TEST_P(failed_directories, end_the_node_if_they_have_its_metadata) {
  ASSERT_NO_FATAL_FAILURE(begin(partitions));
  fill();
  ASSERT_TRUE(cluster.disk(n3).remove_all("/data/a"));
  cluster.run_for(std::chrono::seconds(3));
  EXPECT_THAT(cluster.take_failures(n3), ::testing::Contains(::testing::HasSubstr("/data/a was removed or replaced")));
  kill(n3);
}

INSTANTIATE_TEST_SUITE_P(seeds, damaged_replicas, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));
INSTANTIATE_TEST_SUITE_P(seeds, failed_directories, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
