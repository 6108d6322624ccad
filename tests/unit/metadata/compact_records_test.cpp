// Compact partition records, shared states and the partition sets of a delta.
#include "jackdaw/metadata/compact_records.hpp"

#include <gtest/gtest.h>

#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::metadata {
namespace {

class compact_partitions : public ::testing::Test {
 protected:
  static constexpr uuid id{1, 1};

  compact_partitions() { builder_.apply(topic_created{"t", id}).value(); }
  static partition_state led_by(std::int32_t leader, bool is_unallocated = true) {
    partition_state state;
    state.replicas = state.isr = {broker_id{0}, broker_id{1}, broker_id{2}};
    state.leader = broker_id{leader};
    state.is_unallocated = is_unallocated;
    return state;
  }
  void create(std::int32_t count) {
    partitions_writer writer;
    for (std::int32_t p = 0; p < count; ++p) writer.add(id, partition_id{p}, led_by(p % 3));
    builder_.apply(writer.take()).value();
    builder_.finish({});
  }

  image_builder builder_{image::empty()};
};

TEST_F(compact_partitions, snapshot_takes_a_byte_per_partition_and_splits_large_topics) {
  create(260'000);
  std::vector<record> records;
  builder_.current().for_each_record([&](record r) { records.push_back(std::move(r)); });
  EXPECT_EQ(records.size(), 3U);
  const auto bytes = encode(records);
  EXPECT_LT(bytes.size(), 261'000U);
  const auto restored = image_from_snapshot({}, decode(bytes).value()).value();
  EXPECT_TRUE(*restored == builder_.current());
  EXPECT_EQ(restored->find_partition(id, partition_id{0}), restored->find_partition(id, partition_id{255'000}));
}

TEST_F(compact_partitions, delta_lists_allocated_partitions_separately) {
  create(200);
  builder_.apply(partitions_stored{{led_by(-1), led_by(-1, false)}, {{id, {0, -62, 1, 1, -134, 0}}}}).value();
  const auto change = builder_.finish({});
  const auto numbers = [](const partition_set& set) {
    std::vector<std::int32_t> all;
    for (const auto& [topic_id, p] : set) all.push_back(p.value());
    return all;
  };
  EXPECT_EQ(numbers(change.partitions), (std::vector{0, 63, 64, 199}));
  EXPECT_EQ(numbers(change.allocated_partitions), (std::vector{63, 64}));
  EXPECT_EQ(change.after->find_topic(id)->allocated_count(), 2);
  EXPECT_EQ(change.after->leaderless_count(), 2U);
  builder_.apply(topic_deleted{id}).value();
  EXPECT_EQ(builder_.current().leaderless_count(), 0U);
}

TEST_F(compact_partitions, corrupt_record_changes_nothing) {
  create(2);
  const std::vector<partitions_stored::topic_slots> invalid{
      {id, {1}}, {id, {-3, 0}}, {id, {INT32_MIN, 0}}, {uuid{2, 2}, {0}}};
  for (const auto& entry : invalid) {
    const auto applied = builder_.apply(partitions_stored{{led_by(2)}, {{id, {0}}, entry}});
    ASSERT_FALSE(applied);
    EXPECT_EQ(applied.error().code, errc::corrupt);
    EXPECT_EQ(*builder_.current().find_partition(id, partition_id{0}), led_by(0));
  }
}

TEST_F(compact_partitions, pool_releases_unused_states) {
  state_pool pool;
  const auto kept = pool.intern(led_by(0));
  auto state = led_by(1);
  state.directories.set(broker_id{1}, uuid{5, 5});
  pool.intern(state);
  auto copy = led_by(1);
  copy.directories.set(broker_id{1}, uuid{5, 5});
  for (std::int32_t leader = 2; leader < 1000; ++leader) pool.intern(led_by(leader));
  EXPECT_EQ(pool.intern(led_by(0)), kept);
  // Copies of a state share its directory list, which shows which of the two the pool holds.
  EXPECT_EQ(pool.intern(copy)->state.directories.all().data(), copy.directories.all().data());
}

}  // namespace
}  // namespace jackdaw::metadata
