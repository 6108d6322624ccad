// Nodes of releases before the previous one are rejected, and cannot stop an upgraded cluster.
#include "forwarding_fixture.hpp"
#include "jackdaw/controller/features.hpp"
#include "quorum/release_check.hpp"

namespace jackdaw::testing {
namespace {

std::vector<metadata::feature_support> features_of_0_3_0() {
  auto features = controller::features_of_registration();
  std::erase_if(features, [](const auto& f) { return f.name == controller::handover_feature; });
  return features;
}

class unsupported_release : public forwarding {
 protected:
  static bool names_the_fix(const std::string& text) {
    return text.find("A rolling upgrade requires 0.5.0 on every node") != std::string::npos;
  }
  auto logged_rejections(broker_id id) { return std::ranges::count_if(cluster.said(id), names_the_fix); }
  bool is_fenced(broker_id id) {
    return leader() && cluster.state(*leader()).metadata->committed()->find_broker(id)->fenced;
  }
  void restart_as(broker_id id, std::string release) {
    cluster.kill(id, crash_kind::process);
    cluster.set_old_release(id, std::move(release));
    cluster.run_for(std::chrono::seconds(1));
    cluster.start(id);
  }
  void expect_exit_in_cluster_of(const std::string& release) {
    for (const auto id : cluster.ids()) cluster.set_old_release(id, release);
    restart_as(far, "");
    std::vector<std::string> failures;
    ASSERT_TRUE(cluster.run_until([&] {
      failures = cluster.take_failures(far);
      return !failures.empty();
    }));
    EXPECT_TRUE(names_the_fix(failures.front())) << failures.front();
    EXPECT_FALSE(cluster.is_ready(far));

    restart_as(far, release);
    EXPECT_TRUE(cluster.run_until([this] { return cluster.is_ready(far); }));
  }
};

TEST_F(unsupported_release, follower_is_fenced_until_it_is_upgraded) {
  const auto controller_id = *leader();
  cluster.set_old_release(far, "0.2.0");
  ASSERT_TRUE(cluster.run_until([this] { return is_fenced(far); }));
  EXPECT_FALSE(cluster.run_until([this] { return !is_fenced(far); }, std::chrono::seconds(5)));
  EXPECT_EQ(logged_rejections(controller_id), 1);

  // The old broker must learn that it is fenced, or it would keep serving clients.
  std::optional<broker::broker_answer> response;
  cluster.state(controller_id)
      .metadata->registrar()
      .on_request(broker::heartbeat_request{far, broker_epoch{}, raft_index{}},
                  [&response](const broker::broker_answer& r) { response = r; });
  ASSERT_TRUE(cluster.run_until([&] { return response.has_value(); }));
  EXPECT_NE(response->error, error_code::unsupported_version);
  EXPECT_TRUE(response->is_fenced);

  cluster.kill(far, crash_kind::process);
  cluster.set_old_release(far, "");
  cluster.start(far);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(far); }));
  EXPECT_FALSE(is_fenced(far));
}

TEST_F(unsupported_release, leader_is_replaced_and_stops_no_running_node) {
  const auto old_leader = *leader();
  cluster.set_old_release(old_leader, "0.2.0");
  ASSERT_TRUE(cluster.run_until([&] { return leader() && leader() != old_leader; }));
  for (const auto id : {far, near}) {
    EXPECT_EQ(logged_rejections(id), 1);
    EXPECT_TRUE(cluster.take_failures(id).empty());
  }
}

TEST_F(unsupported_release, node_exits_in_a_0_2_0_cluster_and_can_be_rolled_back) {
  expect_exit_in_cluster_of("0.2.0");
}

TEST_F(unsupported_release, node_exits_in_a_0_4_0_cluster_and_can_be_rolled_back) {
  expect_exit_in_cluster_of("0.4.0");
}

TEST_F(unsupported_release, node_of_0_4_0_cannot_register_and_logs_the_fix) {
  restart_as(far, "0.4.0");
  EXPECT_FALSE(cluster.run_until([this] { return cluster.is_ready(far); }, std::chrono::seconds(15)));
  EXPECT_EQ(logged_rejections(far), 1);
  EXPECT_EQ(logged_rejections(*leader()), 1);
  for (const auto id : {*leader(), near}) EXPECT_TRUE(cluster.take_failures(id).empty());
}

TEST_F(unsupported_release, rollback_to_0_5_0_and_rolling_upgrade_reject_no_node) {
  for (const auto* release : {"0.5.0", ""}) {
    for (const auto id : cluster.ids()) {
      restart_as(id, release);
      ASSERT_TRUE(cluster.run_until([&] { return cluster.is_ready(id); }));
      cluster.run_for(std::chrono::seconds(6));
      for (const auto node : cluster.ids()) EXPECT_EQ(logged_rejections(node), 0);
    }
  }
}

TEST_F(unsupported_release, registration_is_rejected_with_the_fix) {
  auto& state = cluster.state(*leader());
  broker::registration_request request;
  request.cluster_id = state.server().cluster_id;
  request.registration.id = broker_id{4};
  request.registration.incarnation = uuid{77, 78};
  request.registration.features = features_of_0_3_0();
  broker::broker_answer response;
  state.metadata->registrar().on_request(request, [&response](const broker::broker_answer& r) { response = r; });
  cluster.run_for(std::chrono::seconds(1));
  EXPECT_EQ(response.error, error_code::unsupported_version);
  EXPECT_TRUE(names_the_fix(response.why)) << response.why;
  EXPECT_EQ(state.metadata->committed()->find_broker(broker_id{4}), nullptr);
}

TEST(release_check, accepts_the_previous_release_without_a_protocol_number) {
  using enum broker::release_check::verdict;
  metadata::broker_registered stored{broker_id{1}, broker_epoch{1}, uuid{1, 1}, {}, {}};
  stored.features = controller::features_of_registration();
  raft::message append{stored.id, broker_id{2}, raft_term{5}, raft::append_request{}};
  append.leader_time = time_point{};
  broker::release_check releases;
  EXPECT_EQ(releases.check({stored.id, stored.incarnation, 0, &stored}, &append, append.term), accept);
  EXPECT_EQ(releases.check({stored.id, stored.incarnation}, &append, append.term), accept) << "a dedicated controller";
}

TEST(release_check, an_outdated_registration_rejects_only_its_own_process) {
  using enum broker::release_check::verdict;
  metadata::broker_registered stored{broker_id{1}, broker_epoch{1}, uuid{1, 1}, {}, {}};
  stored.features = features_of_0_3_0();
  broker::release_check releases;
  EXPECT_EQ(releases.check({stored.id, stored.incarnation, 0, &stored}, nullptr, raft_term{5}), reject);
  EXPECT_EQ(releases.check({stored.id, uuid{2, 2}, 0, &stored}, nullptr, raft_term{5}), accept);
}

TEST(release_check, only_a_node_without_a_supported_peer_awaits_a_probe) {
  using enum broker::release_check::verdict;
  raft::message append{broker_id{1}, broker_id{2}, raft_term{5}, raft::append_request{}};
  append.leader_time = time_point{};
  broker::release_check releases;
  const auto check = [&](broker::probe_result probe) {
    return releases.check({append.from, uuid{1, 1}, 0, nullptr, probe}, &append, append.term);
  };
  EXPECT_EQ(check(broker::probe_result::pending), await_probe);
  EXPECT_EQ(check(broker::probe_result::unknown), accept);
  EXPECT_EQ(check(broker::probe_result::pending), accept);
  EXPECT_EQ(check(broker::probe_result::outdated), reject);
}

TEST(release_check, old_leader_stops_a_starting_node_only_after_a_commit_in_its_term) {
  using enum broker::release_check::verdict;
  broker::release_check releases;
  const uuid old_process{1, 1};
  const auto check = [&](const uuid& process, raft::message_body body, raft_term own_term) {
    const raft::message m{broker_id{1}, broker_id{2}, raft_term{5}, std::move(body)};
    return releases.check({m.from, process}, &m, own_term);
  };
  const auto append = [](int commit, int last) {
    return raft::append_request{{}, raft_index{commit}, {}, {}, raft_index{last}};
  };
  EXPECT_EQ(check(old_process, raft::vote_request{}, raft_term{4}), accept);
  EXPECT_EQ(check(old_process, append(9, 10), raft_term{5}), reject);
  EXPECT_EQ(check(old_process, raft::vote_request{}, raft_term{5}), reject);
  EXPECT_EQ(check(uuid{2, 2}, raft::vote_request{}, raft_term{5}), accept) << "the node was restarted";
  EXPECT_EQ(check(old_process, append(10, 12), raft_term{6}), reject) << "the leader was replaced";
  EXPECT_EQ(check(old_process, append(10, 12), raft_term{5}), unsupported_cluster);
}

}  // namespace
}  // namespace jackdaw::testing
