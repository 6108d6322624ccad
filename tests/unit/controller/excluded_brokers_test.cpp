#include "jackdaw/controller/excluded_brokers.hpp"

#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

class excluded_broker : public ::testing::Test {
 protected:
  static constexpr broker_id b1{1}, b2{2}, b3{3}, b4{4};

  excluded_broker() {
    c_.brokers(4);
    for (const int id : {1, 2, 3, 4}) c_.restart(id, true).unfence(id);
    c_.topic("led", 1, {b1, b2, b3}).topic("followed", 1, {b2, b1, b3}).topic("pair", 1, {b1, b2});
    set_policy({1, true, {}});
  }
  void set_policy(metadata::fast_failover_policy policy) {
    auto known = registration_of(b1);
    known.fast_failover = std::move(policy);
    c_.apply(std::vector<metadata::record>{known});
  }
  void report(broker_id follower, std::initializer_list<broker_id> leaders, bool is_late = true) {
    for (const broker_id leader : leaders) reports_.add({leader, follower, c_.epoch_of(follower.value()), is_late}, {});
    update();
  }
  void update(const std::set<broker_id>& unresponsive = {}, bool may_readmit = true) {
    c_.apply(update_exclusions(c_.image(), reports_, may_readmit, unresponsive));
    c_.walk();
  }
  const metadata::broker_registered& registration_of(broker_id id) const { return *c_.image().find_broker(id); }
  std::string state_of(const std::string& topic) const { return text(c_.state(topic)); }

  walking_cluster c_;
  slow_follower_reports reports_;
};

TEST_F(excluded_broker, needs_two_leaders) {
  report(b1, {b2, b2, b1});
  EXPECT_EQ(state_of("led"), "leader 1 isr 1,2,3");
  report(b1, {b3});
  EXPECT_EQ(registration_of(b1).excluded_by, (metadata::broker_list{b2, b3}));
  EXPECT_EQ(state_of("led"), "leader 2 isr 2,3");
  EXPECT_EQ(state_of("followed"), "leader 2 isr 2,3");
}

TEST_F(excluded_broker, a_probation_keeps_an_exclusion_but_starts_none) {
  report(b1, {b2}, false);
  report(b1, {b3});
  EXPECT_EQ(state_of("led"), "leader 1 isr 1,2,3");
  report(b1, {b2});
  report(b1, {b2, b3}, false);
  EXPECT_EQ(state_of("led"), "leader 2 isr 2,3");
}

TEST_F(excluded_broker, stays_where_the_isr_needs_it_and_leads_as_the_last_choice) {
  report(b1, {b3, b4});
  EXPECT_EQ(state_of("pair"), "leader 2 isr 1,2");
  EXPECT_TRUE(balance_leaders(c_.image(), c_.config_, {}).records.empty());
  c_.fence(2);
  EXPECT_EQ(state_of("pair"), "leader 1 isr 1");
}

TEST_F(excluded_broker, keeps_leading_topics_with_acks_1_writes) {
  set_policy({2, true, {c_.id_of("led")}});
  report(b1, {b2, b3});
  update({b1});
  EXPECT_EQ(state_of("led"), "leader 1 isr 1,2,3");
  EXPECT_FALSE(registration_of(b1).is_omitted());
}

TEST_F(excluded_broker, is_the_only_one) {
  report(b2, {b3, b4});
  report(b1, {b2, b3, b4});
  EXPECT_FALSE(registration_of(b1).is_excluded());
  EXPECT_TRUE(registration_of(b2).is_excluded());
}

TEST_F(excluded_broker, is_omitted_only_if_it_does_not_respond) {
  report(b1, {b2, b3});
  update();
  EXPECT_FALSE(registration_of(b1).is_omitted());
  update({b1, b4});
  EXPECT_TRUE(registration_of(b1).is_omitted());
  EXPECT_FALSE(registration_of(b4).is_omitted());
  update();
  EXPECT_FALSE(registration_of(b1).is_omitted());
}

TEST_F(excluded_broker, is_readmitted_when_the_reports_end) {
  report(b1, {b2, b3});
  update({b1});
  reports_.expire(time_point{slow_follower_reports::lifetime});
  update({b1}, false);
  EXPECT_TRUE(registration_of(b1).is_excluded());
  update();
  EXPECT_FALSE(registration_of(b1).is_excluded());
  EXPECT_FALSE(registration_of(b1).is_omitted());
}

TEST_F(excluded_broker, is_not_excluded_for_reports_about_its_previous_process) {
  report(b1, {b2, b3});
  c_.fence(1).restart(1, true).unfence(1);
  update();
  EXPECT_FALSE(registration_of(b1).is_excluded());
}

}  // namespace
}  // namespace jackdaw::controller
