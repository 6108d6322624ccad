#include "jackdaw/restore/topic_plan.hpp"

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/tier/archive_copy.hpp"
#include "jackdaw/tier/checkpoint.hpp"
#include "source_cluster.hpp"

namespace jackdaw::restore {
namespace {

class topic_restore_plan : public source_cluster {
 public:
  topic_restore_plan() { add(metadata::feature_level_set{"jackdaw.metadata.version", 4}); }

  // "orders-0" is uploaded up to `end`.
  void checkpoint_at(std::int64_t time, int end) {
    store.now = timestamp_ms{time};
    ASSERT_TRUE(take_snapshot(next_image()));
    const tier::log_sample sample{orders,      p0,          leader_epoch{0}, offset{0},
                                  offset{end}, offset{end}, offset{0},       offset{end}};
    const auto key = tier::checkpoint_key(load_snapshot(store, "root").value().key);
    ASSERT_TRUE(tier::store_checkpoint(store, key, {tier::checkpoint_id{entries}, {sample}}));
  }
  // For a segment that upload() has made, whose records have no modification time.
  tier::remote_range dated(const tier::remote_range& range) {
    store.modified[tier::key_of(where, range, tier::object_kind::log)] = store.now;
    return range;
  }
  result<topic_plan> plan_at(std::int64_t time, std::string_view name = "orders") {
    return plan_topic(store, where.roots, name, timestamp_ms{time}, [](std::size_t count, const auto& job) {
      for (std::size_t i = 0; i < count; ++i) job(i);
    });
  }
};

TEST_F(topic_restore_plan, restores_the_topic_that_had_the_name_at_that_time) {
  store.now = timestamp_ms{10};
  commit(dated(upload(0, 10, 7)));
  add(metadata::config_changed{metadata::config_resource::topic, "orders", "retention.ms", "-1"});
  add(metadata::config_changed{metadata::config_resource::topic, "orders", "jackdaw.deletion.protection", "false"});
  others = {metadata::offsets_committed{"billing", {{"orders", orders, p0, offset{4}, {}, "", {}}}}};
  checkpoint_at(100, 10);
  add(metadata::topic_deleted{orders});
  add(metadata::topic_created{"orders", uuid{3, 3}});
  others.clear();
  checkpoint_at(200, 0);

  const auto planned = plan_at(150).value();
  ASSERT_EQ(planned.partitions.size(), 12U);
  EXPECT_EQ(planned.partitions[0].tail.end.value(), 10);
  EXPECT_EQ(planned.partitions[0].size_bytes(), 10);
  EXPECT_EQ(planned.first_epoch.value(), 8);
  EXPECT_EQ(planned.configs.at("retention.ms"), "-1");
  EXPECT_EQ(planned.configs.at("jackdaw.deletion.protection"), "true");
  ASSERT_EQ(planned.offsets.size(), 1U);
  EXPECT_EQ(planned.offsets[0].committed.value(), 4);
  EXPECT_TRUE(planned.losses.empty());
  ASSERT_TRUE(tier::store_tail_plan(store, "plan", planned.partitions[0].tail));
  EXPECT_TRUE(tier::load_tail_plan(store, "plan").value() == planned.partitions[0].tail);

  EXPECT_NE(plan_at(50).error().detail.find("jackdaw.remote.storage.undo.ms"), std::string::npos);
  EXPECT_EQ(plan_at(150, "absent").error().code, errc::not_found);
}

TEST_F(topic_restore_plan, reports_deleted_objects_and_topics_without_any) {
  store.now = timestamp_ms{10};
  const auto first = dated(upload(0, 10));
  commit(first);
  commit(dated(upload(10, 20)));
  checkpoint_at(100, 20);
  lose(first);
  const auto planned = plan_at(150).value();
  EXPECT_EQ(planned.partitions[0].start().value(), 10);
  EXPECT_EQ(planned.losses,
            std::vector<std::string>{"The objects of offsets 0 to 9 of orders-0 are deleted or corrupt"});
  EXPECT_EQ(plan_at(150, "local").value().losses.size(), 1U);
}

TEST_F(topic_restore_plan, a_copy_starts_at_the_log_start_offset_and_verifies_its_chunks) {
  tier::segment_index index;
  index.range = {offset{0}, offset{6}, 0, where.own_root(), leader_epoch{0}, leader_epoch{0}};
  index.range.size_bytes = 6;
  const auto records = as_bytes(std::string_view("aabbcc"));
  for (const std::uint32_t at : {0U, 2U, 4U})
    index.chunks.push_back({offset{std::int64_t{at} + 2}, at, 2, crc32c(records.subspan(at, 2))});
  object(index.range, tier::object_kind::log).assign(records.begin(), records.end());
  const auto source = tier::store_index(store, where, index, {}).value();
  const tier::source_archive archive{where, offset{3}, {{source}}};
  const tier::archive_copy copy{{{"root"}, local, {}, p0}, "copy", offset{3}, {}, leader_epoch{1}, {}};

  const auto range = copy.run(store, archive, source).value();
  EXPECT_EQ(as_text(store.objects.at(tier::key_of(copy.to, range, tier::object_kind::log))), "bbcc");
  EXPECT_EQ(tier::load_index(store, copy.to, range).value().range.base.value(), 3);
  object(source, tier::object_kind::log).back() = std::byte{0};
  EXPECT_EQ(copy.run(store, archive, source).error().code, errc::corrupt);
}

}  // namespace
}  // namespace jackdaw::restore
