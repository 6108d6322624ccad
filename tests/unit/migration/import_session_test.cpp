#include "import_cluster.hpp"
#include "jackdaw/base/random.hpp"

namespace jackdaw::migration::import_test {
namespace {

TEST_F(import_cluster, selects_the_highest_epoch_and_the_longest_eligible_copy) {
  nodes[2].convert(120, 12);
  nodes[4].convert(110, 99, 2);
  start({1, 2, 3, 4});
  run();
  expect_imported({1, 2, 3, 4}, "110@node4 12@node2 voters 1 2 3");
}

TEST_F(import_cluster, every_node_reports_the_missing_nodes) {
  start({4});
  run();
  expect_waiting({4}, "Controller node:2: no response");
  start({3});
  run();
  expect_waiting({3, 4}, "no report from nodes 1, 2");
  nodes[4].session.reset();
  start({1, 2});
  run();
  expect_waiting({1, 2, 3}, "no report from node 4");
}

TEST_F(import_cluster, takes_the_voters_from_the_most_complete_log) {
  for (auto& [id, n] : nodes) {
    n.options.static_voters.clear();
    n.options.bootstrap_servers = {voter(1).at};
    n.options.self.voters = {voter(1), voter(2)};
  }
  nodes[3].convert(150, 10);
  nodes[3].options.self.voters = {voter(3), voter(2)};
  start({1, 2, 3, 4});
  run();
  expect_imported({1, 2, 3, 4}, "150@node3 10@node2 voters 2 3");
}

TEST_F(import_cluster, does_not_cut_over_to_a_node_that_started_empty) {
  nodes[1].has_cut_over = true;
  start({2, 3, 4});
  run();
  expect_waiting({2, 3, 4}, "node:1: it has started without Kafka's metadata");
}

TEST_F(import_cluster, skipped_node_that_is_ahead_joins_only_with_consent) {
  nodes[1].convert(100, 11);
  for (const int id : {2, 3}) nodes[id].options.skipped = {broker_id{1}};
  start({2, 3, 4});
  run();
  expect_imported({2, 3, 4}, "100@node2 10@node2 voters 1 2 3");
  start({1});
  run();
  EXPECT_FALSE(nodes[1].has_cut_over);
  EXPECT_NE(nodes[1].failure.find("records in __consumer_offsets-0"), std::string::npos);
  nodes[1].options.skipped = {broker_id{1}};
  start({1});
  run();
  expect_imported({1}, "");
  EXPECT_EQ(nodes[1].manifest, nodes[2].manifest);
  EXPECT_NE(nodes[1].warnings, "");
}

TEST_F(import_cluster, waits_while_voters_select_different_coordinators) {
  nodes[2].options.skipped = {broker_id{1}};
  start({1, 2, 3, 4});
  run();
  expect_waiting({1, 2, 3, 4}, "different import coordinators");
}

TEST_F(import_cluster, requires_a_majority_of_voters) {
  nodes[1].options.skipped = {broker_id{2}, broker_id{3}};
  start({1, 4});
  run();
  expect_waiting({1, 4}, "only 1 of 3 voters");
}

TEST_F(import_cluster, reformatted_voters_do_not_count_toward_the_majority) {
  for (const int id : {2, 3}) nodes[id].convert(0, 0, -1);
  start({1, 2, 3, 4});
  run();
  expect_waiting({1, 2, 3, 4}, "only 1 of 3 voters");
}

TEST_F(import_cluster, requires_an_eligible_copy) {
  nodes[1].options.skipped = nodes[1].eligible = {broker_id{4}};
  start({1, 2, 3});
  run();
  expect_waiting({1, 2, 3}, "in-sync copy of __consumer_offsets-0");
  start({4});
  run();
  expect_imported({1, 2, 3}, "100@node1 10@node4 voters 1 2 3");
}

TEST_F(import_cluster, reports_blockers_of_the_selected_metadata) {
  nodes[1].found = {{severity::blocker, "remote_segments", "Topic t has remote segments.", "Delete it."}};
  start({1, 2, 3, 4});
  run();
  expect_waiting({1, 2, 3, 4}, "Topic t has remote segments");
}

TEST_F(import_cluster, rejects_another_cluster_and_a_duplicate_node_id) {
  nodes[3].options.self.inventory.cluster_id = "other";
  start({1, 3});
  run();
  expect_waiting({3}, "belongs to cluster cluster");
  nodes[4].options.self.inventory.node = broker_id{1};
  start({4});
  run();
  expect_waiting({4}, "also has node.id 1");
}

TEST_F(import_cluster, discards_a_staged_snapshot_after_kafka_ran_on_other_nodes) {
  start({1, 2, 3, 4});
  for (int round = 0; round < 80 && nodes[1].manifest.empty(); ++round) run(1);
  ASSERT_NE(nodes[1].manifest, "");
  nodes[2].convert(200, 20, 2);
  nodes[3].convert(190, 21, 2);
  start({2, 3});
  run();
  expect_imported({1, 2, 3, 4}, "200@node2 21@node3 voters 1 2 3");
}

TEST_F(import_cluster, never_joins_an_earlier_import_of_a_minority) {
  start({1, 2, 3, 4});
  run();
  // Node 3 missed the export. The ends of an exported log cannot be compared with those of the first import.
  for (const int id : {1, 2, 4}) {
    nodes[id].has_cut_over = false;
    nodes[id].convert(id == 1 ? 200 : 50, 5);
    nodes[id].options.skipped = {broker_id{id}};
  }
  start({1, 2, 4});
  run();
  expect_waiting({1, 2, 4}, "node:3: it has no quorum");
  for (const int id : {1, 2}) nodes[id].options.skipped = {broker_id{3}};
  nodes[3].has_cut_over = false;
  start({1, 2});
  run();
  expect_imported({1, 2}, "200@node1 5@node1 voters 1 2 3");
}

TEST_F(import_cluster, restarts_and_lost_responses_never_mix_snapshots) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    SCOPED_TRACE(seed);
    random_source random(seed);
    for (auto& [id, n] : nodes) {
      n.has_cut_over = false;
      n.convert(100 + id, 10 + id);
    }
    start({1, 2, 3, 4});
    for (int i = 0; i < 300; ++i) {
      const int id = 1 + static_cast<int>(random.below(4));
      if (random.below(25) == 0) start({id});
      step(nodes[id], random.below(5) == 0);
    }
    run();
    expect_imported({1, 2, 3, 4}, "104@node4 13@node3 voters 1 2 3");
  }
}

}  // namespace
}  // namespace jackdaw::migration::import_test
