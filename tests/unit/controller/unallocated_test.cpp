// Partitions that have never accepted a record.
#include "jackdaw/controller/partitions.hpp"
#include "jackdaw/controller/topics.hpp"
#include "jackdaw/metadata/compact_records.hpp"
#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

class unallocated : public ::testing::Test {
 protected:
  unallocated() {
    c_.apply(records_of_new_cluster("abc", c_.config_)).brokers(4);
    c_.config_.lazy_partitions_threshold = 0;
  }

  // Returns whether the topic's only partition is unallocated.
  bool create(const std::string& name = "t") {
    protocol::create_topics_request request;
    auto& t = request.topics.emplace_back();
    t.name = name;
    t.num_partitions = -1;
    t.replication_factor = -1;
    t.assignments.emplace_back().partition_index = partition_id{0};
    t.assignments[0].broker_ids = broker_ids({1, 2, 3});
    c_.apply(create_topics(c_.image(), request, c_.config_, random_).records);
    return c_.state(name).is_unallocated;
  }
  protocol::error_code allocate() {
    const auto state = c_.state("t");
    protocol::alter_partition_request request;
    request.broker_id = state.leader;
    request.broker_epoch = c_.epoch_of(state.leader.value());
    request.topics.emplace_back().topic_id = c_.id_of("t");
    auto& p = request.topics[0].partitions.emplace_back();
    p.partition_index = partition_id{0};
    p.leader_epoch = state.leader_epoch;
    p.partition_epoch = state.partition_epoch.value();
    p.new_isr.assign(state.isr.begin(), state.isr.end());
    const auto decided = alter_partition(c_.image(), request, c_.config_);
    c_.apply(decided.records);
    return decided.reply.topics.at(0).partitions.at(0).error_code;
  }
  void reassign(std::initializer_list<std::int32_t> target) {
    protocol::alter_partition_reassignments_request request;
    request.topics.emplace_back().name = "t";
    auto& p = request.topics[0].partitions.emplace_back();
    p.partition_index = partition_id{0};
    p.replicas = broker_ids(target);
    c_.apply(alter_reassignments(c_.image(), request, c_.config_).records);
  }
  void report_directory(std::int32_t id, const uuid& directory) {
    protocol::assign_replicas_to_dirs_request request;
    request.broker_id = broker_id{id};
    request.broker_epoch = c_.epoch_of(id);
    request.directories.emplace_back().id = directory;
    auto& t = request.directories[0].topics.emplace_back();
    t.topic_id = c_.id_of("t");
    t.partitions.emplace_back().partition_index = partition_id{0};
    c_.apply(assign_replicas(c_.image(), request, c_.config_).records);
  }
  void fence_without_walk(std::int32_t id) {
    c_.apply(fence_broker(c_.image(), broker_id{id}, c_.epoch_of(id)).records);
  }
  std::string now() const { return text(c_.state("t")); }

  walking_cluster c_;
  random_source random_{1};
};

TEST_F(unallocated, allocation_is_deferred_above_the_threshold) {
  c_.config_.lazy_partitions_threshold = 1;
  EXPECT_FALSE(create("first"));
  EXPECT_TRUE(create("second"));
  EXPECT_FALSE(create("__consumer_offsets"));
  c_.config_.lazy_partitions_threshold = -1;
  EXPECT_FALSE(create("third"));
}

TEST_F(unallocated, added_partitions_are_unallocated) {
  c_.topic("t");
  protocol::create_partitions_request request;
  auto& t = request.topics.emplace_back();
  t.name = "t";
  t.count = 2;
  t.assignments.reset();
  c_.apply(create_partitions(c_.image(), request, random_, nullptr, 1).records);
  EXPECT_FALSE(c_.state("t", 0).is_unallocated);
  EXPECT_TRUE(c_.state("t", 1).is_unallocated);
}

TEST_F(unallocated, any_active_replica_is_in_sync_even_with_a_new_disk) {
  create();
  c_.fence(1);
  EXPECT_EQ(now(), "leader 2 isr 2,3");
  c_.fence(2).fence(3);
  EXPECT_EQ(now(), "leader -1");
  c_.restart(1, false, 2).unfence(1);
  EXPECT_EQ(now(), "leader 1 isr 1");
  c_.unfence(3);
  EXPECT_EQ(allocate(), protocol::error_code::none);
  EXPECT_EQ(now(), "leader 1 isr 1,3");
  EXPECT_EQ(c_.state("t").directories.of(broker_id{1}), (uuid{9, 2}));
}

TEST_F(unallocated, allocation_keeps_the_leader_epoch_and_protects_against_lost_disks) {
  create();
  fence_without_walk(3);
  EXPECT_EQ(allocate(), protocol::error_code::none);
  EXPECT_EQ(now(), "leader 1 isr 1,2");
  EXPECT_EQ(c_.state("t").leader_epoch, leader_epoch{0});
  c_.fence(2).fence(1).restart(1, false, 2).unfence(1).unfence(3);
  EXPECT_EQ(c_.state("t").leader, broker_id{});
}

TEST_F(unallocated, allocation_below_min_isr_keeps_the_inactive_replicas_eligible) {
  create();
  c_.config(metadata::config_resource::topic, "t", "min.insync.replicas", "2");
  c_.fence(2).fence(3);
  EXPECT_EQ(allocate(), protocol::error_code::none);
  c_.fence(1).unfence(3);
  EXPECT_EQ(c_.state("t").leader, broker_id{3});
}

TEST_F(unallocated, fenced_leader_cannot_allocate) {
  create();
  fence_without_walk(1);
  EXPECT_EQ(allocate(), protocol::error_code::ineligible_replica);
  EXPECT_TRUE(c_.state("t").is_unallocated);
}

TEST_F(unallocated, reassignment_completes_when_the_new_replicas_are_active) {
  create();
  reassign({4, 2, 3});
  EXPECT_EQ(now(), "leader 4 isr 4,2,3");
  c_.fence(1);
  reassign({1, 2, 3});
  EXPECT_EQ(ids(c_.state("t").adding_replicas), std::vector{1});
  c_.unfence(1);
  EXPECT_EQ(ids(c_.state("t").replicas), (std::vector{1, 2, 3}));
  EXPECT_TRUE(c_.state("t").is_unallocated);
}

TEST_F(unallocated, replica_that_reports_a_log_becomes_the_leader) {
  create();
  report_directory(2, metadata::lost_directory);
  EXPECT_EQ(now(), "leader 1 isr 1,2,3");
  report_directory(3, uuid{9, 1});
  EXPECT_EQ(now(), "leader 3 isr 3");
  EXPECT_FALSE(c_.state("t").is_unallocated);
}

}  // namespace
}  // namespace jackdaw::controller
