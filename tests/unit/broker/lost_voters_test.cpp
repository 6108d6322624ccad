// Voters of the metadata log that have lost what they knew: all of their disk, or some entries.
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

class lost_voters : public replication_test {
 protected:
  const raft::voter* voter(broker_id at, broker_id who) {
    const auto* raft = cluster.state(at).metadata->raft();
    return raft == nullptr ? nullptr : raft->voters().find(who);
  }
  bool is_known(broker_id at, broker_id who) {
    const auto* v = voter(at, who);
    return v != nullptr && !v->directory.is_zero();
  }
  // All know the disks of all, and a topic.
  void begin() {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_TRUE(cluster.run_until([this] { return is_known(n1, n1) && is_known(n1, n2) && is_known(n1, n3); }));
    ASSERT_NO_FATAL_FAILURE(make_topic(1));
    cluster.run_for(std::chrono::seconds(1));
  }
  void start(broker_id id) {
    cluster.start(id);
    ASSERT_TRUE(cluster.run_until([&] { return cluster.is_ready(id); }));
  }
  // Its place is another one's than `old`, and it follows the others.
  bool is_voter_anew(broker_id who, const uuid& old) {
    const auto* v = voter(n1, who);
    return v != nullptr && v->directory != old && voter(who, who) != nullptr && *voter(who, who) == *v &&
           cluster.state(who).metadata->raft()->role() == raft::node_role::follower;
  }
  void damage(broker_id id, std::string_view text) {
    const std::string path = "/data/__cluster_metadata-0/00000000000000000000.log";
    const auto content = cluster.disk(id).content(path);
    const auto at = std::string_view(reinterpret_cast<const char*>(content.data()), content.size()).find(text);
    ASSERT_NE(at, std::string_view::npos);
    cluster.disk(id).flip_bit(path, at, 0);
  }
  bool has_said(broker_id id, std::string_view what) {
    const auto& said = cluster.said(id);
    return std::any_of(said.begin(), said.end(), [&](const auto& s) { return s.find(what) != std::string::npos; });
  }
};

TEST_P(lost_voters, with_a_new_disk_take_their_old_place_without_being_asked) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto old = voter(n1, n3)->directory;
  kill(n3);
  ASSERT_TRUE(cluster.disk(n3).remove_all("/data"));
  ASSERT_NO_FATAL_FAILURE(start(n3));
  EXPECT_TRUE(is_voter_anew(n3, old)) << "it is ready when the next one may be stopped";
  EXPECT_NE(cluster.state(n3).metadata->committed()->find_topic("t"), nullptr);
  kill(n2);
  decide([](auto&) {});
}

TEST_P(lost_voters, majority_waits_and_an_edited_quorum_state_still_opens) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto old = voter(n1, n2)->directory;
  for (const auto id : {n1, n2, n3}) kill(id);
  for (const auto id : {n2, n3}) {
    ASSERT_TRUE(cluster.disk(id).remove_all("/data"));
    cluster.start(id);
  }
  cluster.run_for(std::chrono::seconds(10));
  EXPECT_TRUE(has_said(n2, "no response from node 1 at node1:9093")) << ::testing::PrintToString(cluster.said(n2));
  cluster.start(n1);
  cluster.run_for(std::chrono::seconds(10));
  const auto line = "directory.id=" + to_string(old);
  EXPECT_TRUE(has_said(n1, "Metadata quorum lost"));
  for (const auto id : {n1, n2, n3}) {
    EXPECT_FALSE(cluster.is_ready(id));
    EXPECT_TRUE(has_said(id, "jackdaw quorum recover")) << id.value();
  }
  kill(n2);
  const std::string path = "/data/__cluster_metadata-0/quorum-state";
  ASSERT_TRUE(log::replace_file(cluster.disk(n2), path, as_bytes(line), true));
  for (const auto id : {n2, n1, n3}) {
    if (id == n2) cluster.start(id);
    ASSERT_TRUE(cluster.run_until([&] { return cluster.is_ready(id); })) << id.value();
    EXPECT_NE(cluster.state(id).metadata->committed()->find_topic("t"), nullptr);
  }
}

TEST_P(lost_voters, stopped_voter_is_not_reported_as_lost) {
  ASSERT_NO_FATAL_FAILURE(begin());
  for (const auto id : {n2, n3}) kill(id);
  ASSERT_TRUE(cluster.disk(n3).remove_all("/data"));
  cluster.start(n3);
  cluster.run_for(std::chrono::seconds(20));
  EXPECT_TRUE(has_said(n1, "no recent response from node 2"));
  EXPECT_FALSE(has_said(n1, "Metadata quorum lost"));
}

TEST_P(lost_voters, whose_log_is_damaged_vote_no_more_for_what_they_had_acknowledged) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto old = voter(n1, n3)->directory;
  kill(n3);
  ASSERT_NO_FATAL_FAILURE(damage(n3, "PLAINTEXT"));
  ASSERT_NO_FATAL_FAILURE(start(n3));
  EXPECT_TRUE(has_said(n3, "Metadata log entries lost"));
  ASSERT_TRUE(cluster.run_until([&] { return is_voter_anew(n3, old); }));
  EXPECT_NE(cluster.state(n3).metadata->committed()->find_topic("t"), nullptr);
  kill(n3);
  ASSERT_NO_FATAL_FAILURE(start(n3));
  cluster.run_for(std::chrono::seconds(3));
  EXPECT_TRUE(is_voter_anew(n3, old)) << "it is known by the same disk from then on";
}

INSTANTIATE_TEST_SUITE_P(seeds, lost_voters, ::testing::Range(std::uint64_t{1}, replication_seeds() + 1));

}  // namespace
}  // namespace jackdaw::testing
