#include "jackdaw/tier/deletion_queue.hpp"

#include <gtest/gtest.h>

#include "support/memory_store.hpp"

namespace jackdaw::tier {
namespace {

struct queued_backup : ::testing::Test {
  testing::memory_store store;
  log_location where{{"root"}, uuid{1, 2}, {}, partition_id{3}, next_chain_name(leader_epoch{1}, "", 7)};

  std::string add_segment(int base, int end) {
    remote_range range{};
    range.root = where.own_root();
    range.base = offset{base};
    range.end = offset{end};
    range.upload_epoch = leader_epoch{1};
    auto key = key_of(where, range, object_kind::log);
    store.objects[key].resize(100);
    return key;
  }
  std::string add_mark(int base, int end) {
    auto key = range_mark_key(where, where.backup_chain, offset{base}, offset{end});
    store.objects[key] = {};
    return key;
  }
  queued_deletion entry(int base, int end) const {
    return {where.topic, metadata::remote_generation{0}, where.partition, where.backup_chain, 0, offset{base},
            offset{end}};
  }
};

TEST(deletion_rule, needs_both_times) {
  EXPECT_TRUE(has_waited(timestamp_ms{5}, timestamp_ms{15}, 10));
  EXPECT_FALSE(has_waited(timestamp_ms{5}, timestamp_ms{14}, 10));
  EXPECT_FALSE(has_waited(timestamp_ms{-1}, timestamp_ms{15}, 0));
  EXPECT_FALSE(has_waited(timestamp_ms{5}, timestamp_ms{-1}, 0));
  EXPECT_FALSE(has_waited(timestamp_ms{5}, timestamp_ms{15}, INT64_MAX));
}

TEST_F(queued_backup, keys_are_parsed_strictly) {
  for (const auto& one : {entry(10, 20), queued_deletion{.topic = where.topic, .size_bytes = 9}}) {
    const auto key = queue_key("root", one);
    EXPECT_TRUE(parse_queue_key("root", key) == one) << key;
    EXPECT_FALSE(parse_queue_key("root", key + ".copy"));
    EXPECT_FALSE(parse_queue_key("other", key));
  }
}

TEST_F(queued_backup, purge_covers_only_earlier_marks_of_its_topic) {
  purge_requests purges;
  purges.add("root", {purge_key("root", where.topic, uuid{5, 5}), 1, timestamp_ms{100}});
  EXPECT_TRUE(purges.covers(where.topic, timestamp_ms{100}));
  EXPECT_FALSE(purges.covers(where.topic, timestamp_ms{101}));
  EXPECT_FALSE(purges.covers(uuid{5, 5}, timestamp_ms{1}));
}

TEST_F(queued_backup, expired_objects_are_queued_once) {
  for (const int base : {0, 10, 20}) add_segment(base, base + 10);
  const backup_removal_rules rules{.own_epoch = leader_epoch{1}, .has_undo_period = true};
  const auto first = plan_backup_removal(store, where, {offset{20}}, rules).value();
  EXPECT_TRUE(first.objects.empty());
  ASSERT_EQ(first.to_queue.size(), 1U);
  EXPECT_EQ(first.to_queue[0].end, offset{20});
  EXPECT_EQ(first.to_queue[0].size_bytes, 200);
  add_mark(0, 20);
  const auto second = plan_backup_removal(store, where, {offset{20}}, rules).value();
  EXPECT_TRUE(second.objects.empty() && second.to_queue.empty());
}

TEST_F(queued_backup, only_the_last_covering_mark_deletes_an_object) {
  const auto first = add_segment(0, 10);
  for (const int base : {10, 20}) add_segment(base, base + 10);
  const auto mark = add_mark(0, 20);
  add_mark(10, 20);
  const std::vector due{entry(0, 20), entry(20, 30)};  // the second has no mark
  const auto removal = plan_range_removal(store, "root", due).value();
  EXPECT_EQ(removal.objects, std::vector{first});
  EXPECT_EQ(removal.expired_marks, std::vector{mark});
}

}  // namespace
}  // namespace jackdaw::tier
