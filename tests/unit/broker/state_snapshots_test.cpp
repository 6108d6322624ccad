// When snapshots of the metadata log are taken, and how long they stay.
#include <numeric>

#include "broker_fixture.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

const std::string metadata_log = "/data/__cluster_metadata-0";

std::vector<std::string> snapshots_on(sim_disk& disk) {
  std::vector<std::string> names;
  for (const auto& e : *disk.list(metadata_log)) {
    if (e.name.ends_with(".checkpoint")) names.push_back(e.name);
  }
  return names;
}

struct snapshots_of_a_node : broker_test {};

TEST_F(snapshots_of_a_node, write_no_more_than_the_log_however_large_the_state_gets) {
  test_broker b(1, {"metadata.log.max.record.bytes.between.snapshots=2000"});
  std::vector<std::size_t> sizes;
  b.disk->set_rename_watch([&](const std::string& from, const std::string& to) {
    if (to.ends_with(".checkpoint")) sizes.push_back(b.disk->content(from).size());
  });
  const auto logged = [&b] {
    const auto bytes = b.disk->content(metadata_log + "/00000000000000000000.log");
    const auto last = std::find_if(bytes.rbegin(), bytes.rend(), [](std::byte at) { return at != std::byte{0}; });
    return static_cast<std::size_t>(bytes.rend() - last);
  };
  for (int restarts = 0; restarts < 2; ++restarts) {
    for (int i = 0; i < 200; ++i)
      ASSERT_EQ(create_topic(b, "t" + std::to_string(restarts * 200 + i), 3), error_code::none);
    b.stop();
    b.start();
  }
  ASSERT_GT(sizes.size(), 4u);
  EXPECT_GT(sizes.back(), 20'000u);
  const auto written = std::accumulate(sizes.begin(), sizes.end(), std::size_t{0});
  EXPECT_LT(written, logged() + sizes.back());
  b.disk->set_rename_watch(nullptr);
}

class snapshots_for_others : public replication_test {
 protected:
  snapshots_for_others() : replication_test({"metadata.log.max.record.bytes.between.snapshots=2000"}) {}
  void log_much(broker_id leader, int entries = 40) {
    const auto before = cluster.state(leader).metadata->raft()->snapshot().position.index;
    for (int i = 0; cluster.state(leader).metadata->raft()->snapshot().position.index < before + entries; ++i) {
      ASSERT_LT(i, 1000);
      submit([i](const metadata::image&, random_source&) {
        return std::vector<metadata::record>{metadata::config_changed{metadata::config_resource::topic, "t",
                                                                      "retention.ms", std::to_string(1'000'000 + i)}};
      });
    }
  }
};

TEST_P(snapshots_for_others, one_stays_until_a_slow_follower_has_it_or_is_gone) {
  start_all();
  make_topic(1);
  const auto leader = controller().value();
  const auto late = leader == n3 ? n2 : n3;
  for (const bool is_gone : {false, true}) {
    const auto sent = [&] { return cluster.state(leader).metadata->raft()->followers().at(late); };
    // The leader retains entries for a follower that has not reached a later snapshot since its last transfer.
    for (int i = 0; i < 20 && sent().is_catching_up; ++i) log_much(leader);
    kill(late);
    log_much(leader);
    cluster.start(late);
    ASSERT_TRUE(cluster.run_until([&] {
      const auto& metadata = cluster.state(late).metadata;
      return metadata && metadata->raft() != nullptr && sent().state == raft::progress::mode::snapshot;
    }));
    cluster.pause(late);
    const auto begun = sent().snapshot.position.index;
    if (is_gone) cluster.run_for(std::chrono::seconds(30));
    log_much(leader, 20);  // within the four snapshot intervals that the leader retains for a transfer
    cluster.run_for(std::chrono::milliseconds(100));
    EXPECT_EQ(snapshots_on(cluster.disk(leader)).size(), is_gone ? 1u : 2u);
    EXPECT_EQ(sent().snapshot.position.index == begun, !is_gone);
    cluster.go_on(late);
    EXPECT_TRUE(cluster.run_until(
        [&] { return cluster.state(late).image->position().index >= cluster.state(leader).image->position().index; }));
    log_much(leader);
    cluster.run_for(std::chrono::milliseconds(100));
    EXPECT_EQ(snapshots_on(cluster.disk(leader)).size(), 1u) << "it has it";
  }
}

INSTANTIATE_TEST_SUITE_P(seeds, snapshots_for_others, ::testing::Range<std::uint64_t>(1, 4));

}  // namespace
}  // namespace jackdaw::testing
