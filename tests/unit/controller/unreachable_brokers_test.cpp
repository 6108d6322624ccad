// Which leaderships an unreachable broker loses before it is fenced.
#include "jackdaw/controller/silent_brokers.hpp"
#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

class unreachable_broker : public ::testing::Test {
 protected:
  static constexpr broker_id b1{1}, b2{2}, b3{3};

  unreachable_broker() {
    c_.brokers(3);
    for (const int id : {1, 2, 3}) c_.restart(id, true).unfence(id);
    c_.topic("a", 1, {b1, b2, b3}).topic("b", 1, {b1, b2, b3}).topic("followed", 1, {b2, b1, b3});
  }
  void set_policy(metadata::fast_failover_policy policy) {
    auto known = *c_.image().find_broker(b1);
    registration request;
    request.fast_failover = std::move(policy);
    update_registration(known, request);
    c_.apply(std::vector<metadata::record>{known});
  }
  void cut_off(broker_id id) {
    c_.apply(leave_out_broker(c_.image(), id));
    c_.walk();
  }
  std::string state_of(const std::string& topic) const { return text(c_.state(topic)); }

  walking_cluster c_;
};

TEST_F(unreachable_broker, keeps_only_the_leaderships_of_excluded_topics) {
  set_policy({2, true, {c_.id_of("a"), c_.id_of("followed")}});
  set_policy({1, true, {}});  // a delayed request
  cut_off(b1);
  EXPECT_EQ(state_of("a"), "leader 1 isr 1,2,3");
  EXPECT_EQ(state_of("b"), "leader 2 isr 2,3");
  EXPECT_EQ(state_of("followed"), "leader 2 isr 2,3");
}

TEST_F(unreachable_broker, without_a_policy_leads_until_it_is_fenced) {
  cut_off(b1);
  cut_off(b2);
  EXPECT_EQ(state_of("a"), "leader 1 isr 1,3");
  c_.fence(1);
  EXPECT_EQ(state_of("a"), "leader 3 isr 3");
  c_.unfence(1);
  EXPECT_FALSE(c_.image().find_broker(b1)->fenced);
}

TEST_F(unreachable_broker, hands_over_in_a_controlled_shutdown) {
  cut_off(b1);
  c_.apply(begin_shutdown(c_.image(), b1, c_.epoch_of(1)).records);
  c_.walk();
  EXPECT_EQ(state_of("a"), "leader 2 isr 2,3");
}

TEST_F(unreachable_broker, is_skipped_by_automatic_leader_rebalancing) {
  auto state = c_.state("followed");
  state.leader = b1;
  c_.apply(std::vector<metadata::record>{metadata::partition_changed{c_.id_of("followed"), partition_id{0}, state}});
  EXPECT_EQ(balance_leaders(c_.image(), c_.config_, {}).records.size(), 1U);
  cut_off(b1);
  EXPECT_TRUE(balance_leaders(c_.image(), c_.config_, {}).records.empty());
}

}  // namespace
}  // namespace jackdaw::controller
