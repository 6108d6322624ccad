// What a leader says of its followers (AlterPartition).
#include "jackdaw/controller/partitions.hpp"
#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

using protocol::alter_partition_request;
using protocol::error_code;

class alter_partitions : public ::testing::Test {
 protected:
  alter_partitions() {
    c_.brokers(4).topic("t", 2, {broker_id(1), broker_id(2), broker_id(3)});
    asked_.broker_id = broker_id(1);
    asked_.broker_epoch = c_.epoch_of(1);
  }

  // A row of the request, with the epochs that hold now.
  alter_partition_request::partition_data& ask(std::initializer_list<std::int32_t> isr, std::int32_t p = 0) {
    if (asked_.topics.empty()) asked_.topics.emplace_back().topic_id = c_.id_of("t");
    auto& row = asked_.topics[0].partitions.emplace_back();
    row.partition_index = partition_id(p);
    row.leader_epoch = c_.state("t", p).leader_epoch;
    row.partition_epoch = c_.state("t", p).partition_epoch.value();
    for (const int id : isr) {
      auto& b = row.new_isr_with_epochs.emplace_back();
      b.broker_id = broker_id(id);
      if (c_.image().find_broker(broker_id(id)) != nullptr) b.broker_epoch = c_.epoch_of(id);
    }
    return row;
  }
  protocol::alter_partition_response decide() {
    auto decided = alter_partition(c_.image(), asked_, c_.config_);
    records_ = decided.records.size();
    c_.apply(decided.records);
    asked_.topics.clear();
    return std::move(decided.reply);
  }
  error_code code() { return decide().topics.at(0).partitions.at(0).error_code; }
  std::string now(std::int32_t p = 0) const { return text(c_.state("t", p)); }

  walking_cluster c_;
  alter_partition_request asked_;
  std::size_t records_ = 0;
};

TEST_F(alter_partitions, a_follower_leaves_and_comes_back) {
  ask({1, 3});
  const auto got = decide();
  EXPECT_EQ(got.error_code, error_code::none);
  ASSERT_EQ(got.topics.size(), 1U);
  EXPECT_EQ(got.topics[0].topic_id, c_.id_of("t"));
  const auto& row = got.topics[0].partitions.at(0);
  EXPECT_EQ(row.error_code, error_code::none);
  EXPECT_EQ(row.leader_id, broker_id(1));
  EXPECT_EQ(row.leader_epoch, leader_epoch(0));
  EXPECT_EQ(row.isr, broker_ids({1, 3}));
  EXPECT_EQ(row.partition_epoch, 1);
  EXPECT_EQ(row.leader_recovery_state, 0);
  EXPECT_EQ(now(), "leader 1 isr 1,3");
  EXPECT_EQ(c_.state("t").leader_epoch, leader_epoch(0));
  ask({1, 3, 2});
  EXPECT_EQ(code(), error_code::none);
  EXPECT_EQ(now(), "leader 1 isr 1,3,2");
}

TEST_F(alter_partitions, version_2_names_brokers_without_epochs) {
  auto& row = ask({});
  row.new_isr = broker_ids({1, 2});
  EXPECT_EQ(code(), error_code::none);
  EXPECT_EQ(now(), "leader 1 isr 1,2");
}

TEST_F(alter_partitions, what_is_so_already_is_answered_and_not_recorded) {
  ask({1, 2, 3});
  const auto got = decide();
  EXPECT_EQ(records_, 0U);
  EXPECT_EQ(got.topics[0].partitions[0].error_code, error_code::none);
  EXPECT_EQ(got.topics[0].partitions[0].isr, broker_ids({1, 2, 3}));
  EXPECT_EQ(got.topics[0].partitions[0].partition_epoch, 0);
}

TEST_F(alter_partitions, an_old_process_of_the_broker_changes_nothing) {
  ask({1});
  asked_.broker_epoch = broker_epoch(1);
  auto got = decide();
  EXPECT_EQ(got.error_code, error_code::stale_broker_epoch);
  EXPECT_TRUE(got.topics.empty());
  EXPECT_EQ(records_, 0U);
  asked_.broker_id = broker_id(9);
  EXPECT_EQ(decide().error_code, error_code::stale_broker_epoch);
}

TEST_F(alter_partitions, unknown_things_are_named) {
  ask({1});
  asked_.topics[0].topic_id = uuid{3, 3};
  EXPECT_EQ(code(), error_code::unknown_topic_id);
  ask({1}).partition_index = partition_id(7);
  EXPECT_EQ(code(), error_code::unknown_topic_or_partition);
}

TEST_F(alter_partitions, epochs_must_be_those_of_now) {
  auto s = c_.state("t");
  s.leader_epoch = leader_epoch(5);
  s.partition_epoch = metadata::partition_epoch(9);
  c_.change("t", s);
  ask({1}).leader_epoch = leader_epoch(4);
  EXPECT_EQ(code(), error_code::fenced_leader_epoch);
  ask({1}).leader_epoch = leader_epoch(6);
  EXPECT_EQ(code(), error_code::not_controller) << "somebody newer decides";
  ask({1}).partition_epoch = 10;
  EXPECT_EQ(code(), error_code::not_controller);
  ask({1}).partition_epoch = 8;
  EXPECT_EQ(code(), error_code::invalid_update_version);
  EXPECT_EQ(c_.state("t"), s);
}

TEST_F(alter_partitions, only_the_leader_is_heard) {
  asked_.broker_id = broker_id(2);
  asked_.broker_epoch = c_.epoch_of(2);
  ask({2});
  EXPECT_EQ(code(), error_code::invalid_request);
}

TEST_F(alter_partitions, an_isr_is_some_of_the_replicas_with_the_leader) {
  ask({});
  EXPECT_EQ(code(), error_code::invalid_request);
  ask({2, 3});
  EXPECT_EQ(code(), error_code::invalid_request);
  ask({1, 4});
  EXPECT_EQ(code(), error_code::invalid_request);
  ask({1, 2, 2});
  EXPECT_EQ(code(), error_code::invalid_request);
}

TEST_F(alter_partitions, who_is_away_or_another_process_can_not_join) {
  c_.fence(2);
  ask({1, 3, 2});
  EXPECT_EQ(code(), error_code::ineligible_replica);
  c_.unfence(2);
  auto& row = ask({1, 3, 2});
  row.new_isr_with_epochs[2].broker_epoch = broker_epoch(1);
  EXPECT_EQ(code(), error_code::ineligible_replica);
  auto& unchecked = ask({1, 3, 2});
  unchecked.new_isr_with_epochs[2].broker_epoch = broker_epoch{};
  EXPECT_EQ(code(), error_code::none);
  c_.apply(begin_shutdown(c_.image(), broker_id(2), c_.epoch_of(2)).records);
  ask({1, 2});
  EXPECT_EQ(code(), error_code::ineligible_replica);
}

TEST_F(alter_partitions, a_leader_says_that_it_recovered) {
  auto s = c_.state("t");
  s.isr = {broker_id(1)};
  s.leader_recovering = true;
  c_.change("t", s);
  auto& still = ask({1, 2});
  still.leader_recovery_state = 1;
  EXPECT_EQ(code(), error_code::invalid_request) << "nobody is in sync with it yet";
  ask({1}).leader_recovery_state = 1;
  EXPECT_EQ(code(), error_code::none);
  EXPECT_EQ(records_, 0U);
  ask({1}).leader_recovery_state = 2;
  EXPECT_EQ(code(), error_code::invalid_request);
  ask({1});
  EXPECT_EQ(code(), error_code::none);
  EXPECT_EQ(now(), "leader 1 isr 1");
  ask({1}).leader_recovery_state = 1;
  EXPECT_EQ(code(), error_code::invalid_request) << "there is no way back";
}

TEST_F(alter_partitions, a_move_ends_when_all_who_join_are_in_sync) {
  auto s = c_.state("t");
  s.replicas = {broker_id(1), broker_id(4), broker_id(2), broker_id(3)};
  s.adding_replicas = {broker_id(4)};
  s.removing_replicas = {broker_id(2), broker_id(3)};
  c_.change("t", s);
  ask({1, 2, 3, 4});
  EXPECT_EQ(code(), error_code::none);
  EXPECT_EQ(now(), "leader 1 isr 1,4");
  EXPECT_EQ(ids(c_.state("t").replicas), (std::vector{1, 4}));
  EXPECT_EQ(c_.state("t").leader_epoch, leader_epoch(1)) << "who left must learn of it";
  EXPECT_EQ(records_, 1U);
}

TEST_F(alter_partitions, a_leader_that_has_to_go_by_a_move_is_told) {
  auto s = c_.state("t");
  s.replicas = {broker_id(4), broker_id(1), broker_id(2), broker_id(3)};
  s.adding_replicas = {broker_id(4)};
  s.removing_replicas = {broker_id(1), broker_id(2), broker_id(3)};
  c_.change("t", s);
  ask({1, 2, 3, 4});
  const auto got = decide();
  EXPECT_EQ(got.topics[0].partitions[0].error_code, error_code::new_leader_elected);
  EXPECT_EQ(now(), "leader 4 isr 4");
  EXPECT_TRUE(c_.state("t").adding_replicas.empty());
}

TEST_F(alter_partitions, who_leaves_a_small_isr_is_eligible) {
  c_.eligible_replicas().config(metadata::config_resource::topic, "t", "min.insync.replicas", "2");
  ask({1});
  EXPECT_EQ(code(), error_code::none);
  EXPECT_EQ(now(), "leader 1 isr 1 elr 2,3");
  ask({1, 3});
  EXPECT_EQ(code(), error_code::none);
  EXPECT_EQ(now(), "leader 1 isr 1,3");
}

TEST_F(alter_partitions, who_joins_a_leader_that_stops_leads) {
  auto s = c_.state("t");
  s.isr = {broker_id(1)};
  c_.change("t", s).apply(begin_shutdown(c_.image(), broker_id(1), c_.epoch_of(1)).records);
  ask({1, 3});
  EXPECT_EQ(code(), error_code::new_leader_elected);
  EXPECT_EQ(now(), "leader 3 isr 1,3");
  c_.walk();
  EXPECT_EQ(now(), "leader 3 isr 3");
}

TEST_F(alter_partitions, a_partition_named_twice_is_decided_once) {
  ask({1, 2});
  ask({1, 3});
  ask({1}, 1);
  const auto got = decide();
  const auto& rows = got.topics[0].partitions;
  EXPECT_EQ(rows[0].error_code, error_code::none);
  EXPECT_EQ(rows[1].error_code, error_code::invalid_update_version);
  EXPECT_EQ(rows[2].error_code, error_code::none);
  EXPECT_EQ(records_, 2U);
  EXPECT_EQ(now(), "leader 1 isr 1,2");
}

}  // namespace
}  // namespace jackdaw::controller
