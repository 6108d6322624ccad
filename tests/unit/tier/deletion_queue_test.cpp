#include "jackdaw/tier/deletion_queue.hpp"

#include <gtest/gtest.h>

#include "jackdaw/tier/backup_removal.hpp"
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

TEST(deletion_rule, needs_both_times_and_the_longer_period) {
  using enum deletion_wait;
  const auto is_due = [](std::int64_t now, deletion_wait wait, std::int64_t since, std::int64_t grace_ms = 0) {
    return deletion_schedule{{now}, 10, grace_ms}.is_due(wait, {since});
  };
  EXPECT_TRUE(is_due(15, undo, 5, 100));
  EXPECT_FALSE(is_due(14, undo, 5));
  EXPECT_FALSE(is_due(14, grace, 5));
  EXPECT_FALSE(is_due(104, grace, 5, 100));
  EXPECT_TRUE(is_due(105, grace, 5, 100));
  EXPECT_FALSE(is_due(15, undo, -1));
  EXPECT_FALSE(is_due(-1, undo, 5));
  EXPECT_FALSE(is_due(15, grace, 5, INT64_MAX));
  EXPECT_TRUE(deletion_schedule{}.is_due(undo, {-1}));
  EXPECT_FALSE(deletion_schedule{}.is_due(grace, {5}));
  EXPECT_FALSE(deletion_schedule{.is_suspended = true}.is_due(undo, {5}, {5}));
}

TEST_F(queued_backup, keys_are_parsed_strictly) {
  for (const auto& one : {entry(10, 20), queued_deletion{.topic = where.topic, .size_bytes = 9},
                          queued_deletion{.topic = where.topic, .wait = deletion_wait::grace},
                          queued_deletion::of_backup("old", where.topic)}) {
    const auto key = queue_key("root", one);
    EXPECT_TRUE(parse_queue_key("root", key) == one) << key;
    EXPECT_FALSE(parse_queue_key("root", key + ".copy"));
    EXPECT_FALSE(parse_queue_key("other", key));
  }
}

TEST_F(queued_backup, purge_covers_only_earlier_marks_of_its_topic) {
  store.now = timestamp_ms{100};
  ASSERT_TRUE(put_bytes(store, purge_key("root", where.topic, uuid{5, 5}), {}));
  const auto purges = purge_requests::list(store, "root").value();
  const deletion_schedule schedule{.grace_ms = 1000};
  EXPECT_TRUE(schedule.is_due(deletion_wait::grace, {100}, purges.latest(where.topic)));
  EXPECT_FALSE(schedule.is_due(deletion_wait::grace, {101}, purges.latest(where.topic)));
  EXPECT_FALSE(schedule.is_due(deletion_wait::grace, {1}, purges.latest(uuid{5, 5})));
}

TEST_F(queued_backup, expired_objects_are_queued_once) {
  for (const int base : {0, 10, 20}) add_segment(base, base + 10);
  const backup_removal_rules rules{.own_epoch = leader_epoch{1}, .has_undo_period = true};
  const auto first = plan_backup_removal(store, where, {offset{20}}, rules).value();
  EXPECT_TRUE(first.objects.empty());
  ASSERT_EQ(first.to_mark.size(), 1U);
  EXPECT_EQ(first.to_mark[0].end, offset{20});
  EXPECT_EQ(first.to_mark[0].size_bytes, 200);
  add_mark(0, 20);
  const auto second = plan_backup_removal(store, where, {offset{20}}, rules).value();
  EXPECT_TRUE(second.objects.empty() && second.to_mark.empty());
  ASSERT_EQ(second.to_queue.size(), 1U) << "a mark without an entry";
  EXPECT_EQ(second.to_queue[0].wait, deletion_wait::grace);
  EXPECT_EQ(second.to_queue[0].size_bytes, 200);
  ASSERT_TRUE(enqueue_deletion(store, "root", first.to_mark[0]));
  EXPECT_TRUE(plan_backup_removal(store, where, {offset{20}}, rules).value().to_queue.empty());
}

TEST_F(queued_backup, only_the_last_covering_mark_deletes_an_object) {
  const auto first = add_segment(0, 10);
  for (const int base : {10, 20}) add_segment(base, base + 10);
  const auto mark = add_mark(0, 20);
  add_mark(10, 20);
  const std::vector due{entry(0, 20), entry(20, 30)};  // the second has no mark
  const auto removal = plan_range_removal(store, "root", due).value();
  EXPECT_EQ(removal.objects, std::vector{first});
  EXPECT_EQ(removal.marks, std::vector{mark});
}

}  // namespace
}  // namespace jackdaw::tier
