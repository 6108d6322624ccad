#include "jackdaw/controller/auto_balance.hpp"

#include <functional>

#include "balance_support.hpp"
#include "partition_change.hpp"
#include "placement.hpp"

namespace jackdaw::controller {
namespace {

class auto_balance : public ::testing::Test, public operated_cluster {
 protected:
  using phase = balance_status::phase;
  static constexpr std::int32_t partitions = 60;

  auto_balance() {
    enable("true");
    brokers(3).topic("t", partitions);
    random_source random(1);
    std::int32_t p = 0;
    for (const auto& replicas : place_replicas(brokers_for_placement(image()), partitions, 3, random).replicas)
      change("t", first_state(image(), replicas, 0), p++);
  }

  void enable(const std::string& value) {
    config(metadata::config_resource::broker, "", std::string(auto_balance_key), value);
  }
  void join(std::int32_t id) { restart(id, false).unfence(id); }

  balance_step step() {
    auto next = balancer_.next(image(), config_);
    apply(apply_balance_step(image(), config_, next));
    if (next.status) status_ = *next.status;
    EXPECT_LE(moving(), 5);
    return next;
  }
  // Every replica joins its ISR.
  void replicate() {
    for (std::int32_t p = 0; p < partitions; ++p) {
      cluster_rules rules(image(), config_);
      auto wanted = state("t", p);
      wanted.isr = wanted.replicas;
      copies_ += wanted.adding_replicas.size();
      if (const auto next = next_state(rules, *image().find_topic("t"), state("t", p), wanted)) change("t", *next, p);
    }
  }
  void converge(bool with_failovers = false) {
    for (int i = 0; !step().is_idle; ++i) {
      ASSERT_LT(i, 200);
      replicate();
      if (with_failovers) balancer_ = {};
    }
  }

  int count(const std::function<bool(const metadata::partition_state&)>& matches) const {
    int n = 0;
    for (std::int32_t p = 0; p < partitions; ++p) n += matches(state("t", p)) ? 1 : 0;
    return n;
  }
  int moving() const {
    return count([](const auto& s) { return s.is_balancing; });
  }
  int holds(std::int32_t id) const {
    return count([id](const auto& s) { return s.replicas.contains(broker_id(id)); });
  }
  int leads(std::int32_t id) const {
    return count([id](const auto& s) { return s.leader == broker_id(id); });
  }

  balancer balancer_;
  balance_status status_;
  std::size_t copies_ = 0;
};

TEST_F(auto_balance, gives_new_brokers_their_share_with_the_fewest_copies) {
  join(4);
  step();
  join(5);
  converge();
  for (std::int32_t id = 1; id <= 5; ++id) {
    EXPECT_EQ(holds(id), 36) << id;
    EXPECT_NEAR(leads(id), 12, 1) << id;
  }
  EXPECT_EQ(copies_, 72U);
  EXPECT_EQ(status_, (balance_status{phase::completed, broker_ids({4, 5})}));
}

TEST_F(auto_balance, converges_with_a_failover_after_every_step) {
  join(4);
  converge(true);
  EXPECT_EQ(copies_, 45U);
  EXPECT_EQ(leads(4), 15);
}

TEST_F(auto_balance, steps_stay_small_with_100000_partitions) {
  brokers(29);
  for (std::int32_t i = 0; i < 1000; ++i)
    topic("t" + std::to_string(i), 100,
          {broker_id(1 + i % 29), broker_id(1 + (i + 1) % 29), broker_id(1 + (i + 2) % 29)});
  join(30);
  const auto first = step();
  EXPECT_EQ(first.actions.size(), 5U);
  EXPECT_GE(first.remaining, image().partition_count() * 3 / 30);  // some partitions only change their leader
}

TEST_F(auto_balance, keeps_one_replica_per_rack) {
  broker(1, "a").broker(2, "b").broker(3, "c");
  join(4);
  auto registered = *image().find_broker(broker_id(4));
  registered.rack = "a";
  apply({registered});
  converge();
  EXPECT_EQ((std::vector{holds(1), holds(2), holds(3), holds(4)}), (std::vector{30, 60, 60, 30}));
  EXPECT_EQ(leads(4), 15);
}

TEST_F(auto_balance, waits_until_enabled) {
  enable("false");
  join(4);
  converge();
  EXPECT_EQ(holds(4), 0);
  enable("true");
  converge();
  EXPECT_EQ(holds(4), 45);
}

TEST_F(auto_balance, pauses_until_the_cluster_is_healthy) {
  fence(2);
  join(4);
  step();
  EXPECT_EQ(status_.reason, "broker 2 is offline");
  EXPECT_FALSE(step().status);
  unfence(2);
  step();
  EXPECT_EQ(status_.reason, "partitions are under-replicated");
  EXPECT_EQ(holds(4), 0);
  converge();
  EXPECT_EQ(holds(4), 45);
}

TEST_F(auto_balance, pauses_for_a_manual_reassignment) {
  join(4);
  reassign("t", 0, broker_ids({1, 2, 4}));
  step();
  EXPECT_EQ(status_.reason, "a manual reassignment is in progress");
  EXPECT_EQ(moving(), 0);
  converge();
  EXPECT_EQ(holds(4), 45);
}

TEST_F(auto_balance, cancels_moves_onto_a_fenced_broker_and_resumes) {
  join(4);
  step();
  fence(4);
  step();
  EXPECT_EQ(holds(4) + moving(), 0);
  EXPECT_EQ(status_.reason, "broker 4 is offline");
  EXPECT_TRUE(step().is_idle);
  join(4);
  converge();
  EXPECT_EQ(holds(4), 45);
}

TEST_F(auto_balance, cancels_moves_onto_a_cordoned_broker) {
  join(4);
  step();
  cordon("4");
  converge();
  EXPECT_EQ(holds(4), 0);
  EXPECT_EQ(status_.reason, "broker 4 is cordoned");
}

TEST_F(auto_balance, cancelled_move_keeps_the_preferred_leader) {
  change("t", first_state(image(), {broker_id(1), broker_id(2), broker_id(3)}, 0));
  join(4);
  balance_step move;
  move.actions.push_back({balance_action::kind::reassign,
                          id_of("t"),
                          partition_id(0),
                          state("t").partition_epoch,
                          {broker_id(4), broker_id(2), broker_id(3)}});
  apply(apply_balance_step(image(), config_, move));
  ASSERT_EQ(moving(), 1);
  fence(4);
  step();
  EXPECT_EQ(ids(state("t").replicas), (std::vector{1, 2, 3}));
}

TEST_F(auto_balance, stops_when_an_operator_cancels_its_moves) {
  join(4);
  for (const auto& action : step().actions) reassign("t", action.partition.value(), std::nullopt);
  converge();
  EXPECT_EQ(holds(4), 0);
  EXPECT_EQ(status_.is, phase::stopped);
}

TEST_F(auto_balance, refills_an_emptied_broker_only_when_it_is_uncordoned) {
  join(4);
  converge();
  for (std::int32_t p = 0; p < partitions; ++p) reassign("t", p, broker_ids({1, 2, 3}));
  replicate();
  fence(4);
  join(4);
  converge();
  EXPECT_EQ(holds(4), 0);
  cordon("4");
  cordon("4", "");
  converge();
  EXPECT_EQ(holds(4), 45);
}

TEST_F(auto_balance, gives_a_drained_broker_no_leadership) {
  for (std::int32_t p = 0; p < partitions; ++p)
    change("t", first_state(image(), {broker_id(1 + p % 2), broker_id(3), broker_id(2 - p % 2)}, 0), p);
  join(4);
  converge();
  EXPECT_EQ(leads(3), 0);
  EXPECT_NEAR(leads(4), 20, 1);
}

TEST_F(auto_balance, drops_a_step_that_has_become_stale) {
  join(4);
  const auto stale = balancer_.next(image(), config_);
  ASSERT_FALSE(stale.actions.empty());
  cordon("4");
  EXPECT_TRUE(apply_balance_step(image(), config_, stale).empty());
  cordon("4", "");
  apply({metadata::topic_deleted{id_of("t")}});
  EXPECT_TRUE(apply_balance_step(image(), config_, stale).empty());
  EXPECT_EQ(balancer_.next(image(), config_).balanced, broker_ids({4}));
}

}  // namespace
}  // namespace jackdaw::controller
