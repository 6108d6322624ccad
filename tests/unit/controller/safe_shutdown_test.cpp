// When a broker reports lag to its readiness probe, and when it may begin a controlled shutdown.
#include "jackdaw/controller/safe_shutdown.hpp"

#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

class safe_shutdown : public ::testing::Test {
 protected:
  using action = shutdown_gate::action;

  safe_shutdown() {
    c_.brokers(3).topic("t", 3, list_of({1, 2, 3}));
    c_.apply({metadata::config_changed{metadata::config_resource::topic, "t", "min.insync.replicas", "2"}});
  }
  static metadata::broker_list list_of(std::initializer_list<std::int32_t> ids) {
    return metadata::broker_list(std::span<const broker_id>(broker_ids(ids)));
  }
  void set_isr(std::int32_t partition, std::initializer_list<std::int32_t> ids) {
    auto state = c_.state("t", partition);
    state.isr = list_of(ids);
    state.leader = state.isr[0];
    state.leader_epoch = leader_epoch{state.leader_epoch.value() + 1};
    c_.change("t", state, partition);
  }
  std::string unready() const {
    std::string ids;
    for (const std::int32_t id : {1, 2, 3}) {
      if (should_report_lag(c_.image(), broker_id{id})) ids += std::to_string(id);
    }
    return ids;
  }
  static shutdown_gate gate_of(std::int32_t id) { return {broker_id{id}, time_point{}, std::chrono::seconds(300)}; }
  action poll(shutdown_gate& gate, int second, bool has_controller = true) const {
    return gate.poll(c_.image(), c_.config_, has_controller, time_point{} + std::chrono::seconds(second));
  }

  walking_cluster c_;
};

TEST_F(safe_shutdown, one_broker_stays_ready_when_all_lag) {
  EXPECT_EQ(unready(), "");
  set_isr(0, {2, 3});
  EXPECT_EQ(unready(), "1");
  set_isr(1, {1, 3});
  EXPECT_EQ(unready(), "12");
  set_isr(2, {1, 2});
  EXPECT_EQ(unready(), "23");
}

TEST_F(safe_shutdown, waits_for_a_lagging_replica_until_the_timeout) {
  set_isr(1, {1, 2});
  auto gate = gate_of(1);
  EXPECT_EQ(poll(gate, 299), action::wait);
  EXPECT_EQ(gate.blocking_partition(), "t-1");
  EXPECT_EQ(poll(gate, 300), action::give_up);
}

TEST_F(safe_shutdown, waits_briefly_if_no_replica_can_catch_up) {
  set_isr(1, {1, 2});
  auto without_controller = gate_of(1);
  EXPECT_EQ(poll(without_controller, 30, false), action::give_up);
  c_.fence(3);
  auto gate = gate_of(1);
  EXPECT_EQ(poll(gate, 29), action::wait);
  EXPECT_EQ(poll(gate, 30), action::give_up);
}

TEST_F(safe_shutdown, two_waiting_brokers_do_not_leave_together) {
  set_isr(0, {1, 2});
  auto first = gate_of(1);
  auto second = gate_of(2);
  EXPECT_EQ(poll(second, 4), action::wait);
  set_isr(0, {1, 2, 3});
  EXPECT_EQ(poll(first, 5), action::proceed);
  EXPECT_EQ(poll(second, 5), action::wait);
  c_.fence(1);
  EXPECT_EQ(poll(second, 6), action::wait);
}

}  // namespace
}  // namespace jackdaw::controller
