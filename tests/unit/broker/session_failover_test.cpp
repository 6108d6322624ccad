// Group sessions of 45 seconds while the active controller keeps changing.
#include "quorum_outage_fixture.hpp"

namespace jackdaw::testing {
namespace {

class sessions_across_failovers : public groups_without_quorum {
 protected:
  void crash_controller() {
    const auto active = cluster.state(home, 1).controller.id;
    ASSERT_NE(active, broker_id{});
    cluster.kill(active, crash_kind::process);
    cluster.run_for(seconds(1));
    cluster.start(active);
  }
  void keep_crashing(int times) {
    for (int i = 0; i < times; ++i) {
      crash_controller();
      cluster.run_for(seconds(4));
    }
  }
};

TEST_F(sessions_across_failovers, dead_members_expire) {
  keep_crashing(12);
  expect_heartbeats(error_code::unknown_member_id, seconds(1));
}

TEST_F(sessions_across_failovers, a_late_heartbeat_renews_the_session) {
  for (int round = 0; round < 2; ++round) {
    keep_crashing(8);
    expect_heartbeats(error_code::none, std::chrono::milliseconds(1));
  }
}

TEST_F(sessions_across_failovers, a_local_heartbeat_renews_the_session) {
  cluster.run_for(seconds(35));
  stop_majority();
  expect_heartbeats(error_code::none, seconds(1));
  restart_majority();
  cluster.run_for(seconds(25));
  expect_heartbeats(error_code::none, seconds(1));
}

}  // namespace
}  // namespace jackdaw::testing
