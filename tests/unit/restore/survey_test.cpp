#include <fmt/core.h>

#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "source_cluster.hpp"

namespace jackdaw::restore {
namespace {

using tier::object_kind;

class restore_survey : public source_cluster {
 public:
  // "START: RANGES (BYTES)", followed by the missing offsets.
  std::string point() {
    const auto found = run_survey().value().partitions.at({orders, p0});
    EXPECT_TRUE(metadata::changed_log(nullptr, metadata::record_of(orders, p0, found.log)).value() == found.log);
    auto text = fmt::format("{}:", found.log.start.value());
    for (const auto& range : found.log.ranges) text += fmt::format(" {}-{}", range.base.value(), range.end.value());
    text += fmt::format(" ({})", found.log.size_bytes());
    for (const auto& span : found.missing) text += fmt::format(" !{}-{}", span.base.value(), span.end.value());
    return text;
  }
  void commit_manifest() {
    children = {upload(0, 10), upload(10, 20), upload(20, 30)};
    manifest = tier::store_manifest(store, where, children, leader_epoch{0}, {}).value();
    commit(manifest);
  }

  std::vector<tier::remote_range> children;
  tier::remote_range manifest;
};

TEST_F(restore_survey, rolls_forward_without_reading_records_or_writing) {
  EXPECT_EQ(point(), "0: (0)");
  commit_manifest();
  upload(30, 40);
  upload(40, 50, 1);
  store.fault = [](testing::store_call call, const std::string& key) {
    EXPECT_TRUE(call == testing::store_call::list || (call == testing::store_call::get && !key.ends_with(".log")));
    return std::nullopt;
  };
  EXPECT_EQ(point(), "0: 0-30 30-40 40-50 (50)");
}

TEST_F(restore_survey, ignores_uploads_of_deposed_leaders) {
  commit(upload(0, 10));
  upload(0, 15);
  upload(10, 90, 1);
  upload(10, 20, 2);
  const auto committed = upload(10, 20, 3);
  upload(20, 30, 4, 3);
  EXPECT_EQ(point(), "0: 0-10 10-20 20-30 (30)");
  lose(committed);
  EXPECT_EQ(point(), "0: 0-10 10-20 20-30 (21) !10-20");
}

TEST_F(restore_survey, ignores_segments_of_another_history) {
  commit(upload(0, 10, 5));
  upload(10, 20, 3, 3);
  upload(20, 30, 3, 3);
  EXPECT_EQ(point(), "0: 0-10 (10)");
}

TEST_F(restore_survey, keeps_both_sides_of_a_hole) {
  upload(0, 10);
  object(upload(10, 20), object_kind::log).pop_back();
  upload(20, 30);
  EXPECT_EQ(point(), "0: 0-10 10-20 20-30 (21) !10-20");
  EXPECT_EQ(tier::discover_in_roots(store, where, {}, {where.own_root()}).value().contiguous_from(offset{0}).size(),
            1U);
}

TEST_F(restore_survey, skips_what_expired_after_the_snapshot) {
  commit_manifest();
  lose(children[0]);
  EXPECT_EQ(point(), "10: 0-30 (20) !0-10");
  upload(30, 40, 0, 0, 25);
  EXPECT_EQ(point(), "25: 0-30 30-40 (20)");
  upload(70, 80, 0, -1, 70);
  EXPECT_EQ(point(), "70: 70-80 (10)");
  store.objects.clear();
  EXPECT_EQ(point(), "30: (0) !0-30");
}

TEST_F(restore_survey, a_start_mark_explains_missing_objects_but_drops_none) {
  commit_manifest();
  lose(children[0]);
  lose(children[1]);
  store.objects[tier::start_mark_key(where, {offset{10}})] = {};
  EXPECT_EQ(point(), "20: 0-30 (10) !10-20");
  store.objects[tier::start_mark_key(where, {offset{90}})] = {};
  EXPECT_EQ(point(), "20: 0-30 (10)");
  lose(children[2]);
  EXPECT_EQ(point(), "90: (0)") << "offsets that expired after the snapshot are not reused";
}

TEST_F(restore_survey, a_start_mark_does_not_explain_offsets_reused_after_a_quorum_recovery) {
  constexpr auto recovered = static_cast<int>(recovery_epoch_step);
  store.objects[tier::start_mark_key(where, {offset{90}, 0})] = {};
  const auto first = upload(0, 10, recovered);
  const auto second = upload(10, 20, recovered, recovered);
  lose(first);
  EXPECT_EQ(point(), "10: 10-20 (10) !0-10");
  commit(first);
  store.objects.erase(tier::key_of(where, first, object_kind::index));
  store.objects.erase(tier::key_of(where, second, object_kind::index));
  store.objects.erase(tier::key_of(where, first, object_kind::log));
  store.objects.erase(tier::key_of(where, second, object_kind::log));
  EXPECT_EQ(point(), "10: (0) !0-10") << "only the snapshot shows the recovery";
  store.objects[tier::start_mark_key(where, {offset{10}, 1})] = {};
  EXPECT_EQ(point(), "10: (0)");
}

TEST_F(restore_survey, a_start_mark_from_before_a_quorum_recovery_does_not_extend_the_log) {
  const auto expired = upload(0, 10);
  commit(expired);
  lose(expired);
  store.objects[tier::start_mark_key(where, {offset{90}, 0})] = {};
  auto recovered = *next_image()->find_partition(orders, p0);
  recovered.leader_epoch = leader_epoch{static_cast<int>(recovery_epoch_step)};
  ++recovered.partition_epoch;
  add(metadata::partition_changed{orders, p0, recovered});
  EXPECT_EQ(point(), "10: (0)") << "a checkpoint with later offsets is incomplete";
  store.objects[tier::start_mark_key(where, {offset{50}, 1})] = {};
  EXPECT_EQ(point(), "50: (0)");
}

TEST_F(restore_survey, reports_a_hole_inside_a_manifest) {
  commit_manifest();
  lose(children[1]);
  EXPECT_EQ(point(), "0: 0-30 (30) !10-20");
}

TEST_F(restore_survey, replaces_a_corrupt_manifest) {
  commit_manifest();
  object(manifest, object_kind::manifest).back() ^= std::byte{1};
  EXPECT_EQ(point(), "0: 0-10 10-20 20-30 (30)");
}

TEST_F(restore_survey, ends_at_the_last_valid_replica_state) {
  commit_manifest();
  object(children[2], object_kind::index).back() ^= std::byte{1};
  EXPECT_EQ(point(), "0: 0-10 10-20 (20) !20-30");
}

TEST_F(restore_survey, reports_a_corrupt_last_upload) {
  upload(0, 10);
  object(upload(10, 20), object_kind::index).front() ^= std::byte{1};
  EXPECT_EQ(point(), "0: 0-10 (10) !10-20");
}

TEST_F(restore_survey, ignores_later_uploads_to_inherited_roots) {
  commit(upload(0, 10));
  upload(10, 50);
  add(metadata::remote_root_added{"new"});
  where.roots.emplace_back("new");
  EXPECT_EQ(point(), "0: 0-10 (10)");
  upload(10, 20, 2'000'000);
  EXPECT_EQ(point(), "0: 0-10 10-20 (20)");
}

TEST_F(restore_survey, reports_unknown_partitions_and_topics_unless_deleted) {
  where.partition = partition_id{12};
  upload(0, 10);
  for (const auto topic : {uuid{0, 1}, uuid{8, 8}, uuid{9, 9}}) {
    where.topic = topic;
    upload(0, 10);
  }
  add(metadata::remote_deletion_changed{uuid{8, 8}});
  const auto found = run_survey().value();
  EXPECT_EQ(found.partitions.size(), 12U);
  EXPECT_EQ(found.unknown.size(), 3U);
  EXPECT_EQ(found.unknown.at(uuid{9, 9}).topic_name, "orders");
}

TEST_F(restore_survey, lists_many_partitions_with_few_requests) {
  store.page_size = 1000;
  const auto state = *builder.current().find_partition(orders, p0);
  for (int p = 0; p < 500; ++p) {
    where.partition = partition_id{p};
    if (p >= 12) add(metadata::partition_created{orders, where.partition, state});
    upload(0, p + 1);
  }
  const auto found = run_survey().value();
  EXPECT_LT(store.calls[testing::store_call::list], 50);
  for (int p = 0; p < 500; ++p) EXPECT_EQ(found.partitions.at({orders, partition_id{p}}).log.end.value(), p + 1);
}

TEST_F(restore_survey, finds_the_same_objects_by_directory) {
  for (const auto topic : {orders, uuid{0, 1}, uuid{9, 9}}) {
    where.topic = topic;
    for (int p = 0; p < 14; ++p) {
      where.partition = partition_id{p};
      upload(0, p + 1);
    }
  }
  const auto expected = run_survey().value();
  store.has_start_after = false;
  const auto found = run_survey().value();
  for (int p = 0; p < 12; ++p) EXPECT_EQ(found.partitions.at({orders, partition_id{p}}).log.end.value(), p + 1);
  EXPECT_EQ(found.unknown.size(), 3U);
  for (const auto& [topic, objects] : expected.unknown)
    EXPECT_EQ(found.unknown.at(topic).size_bytes, objects.size_bytes);
}

TEST_F(restore_survey, fails_if_any_request_fails) {
  commit_manifest();
  upload(30, 40);
  int calls = 0;
  int failing = -1;
  store.fault = [&](testing::store_call, const std::string&) {
    return calls++ == failing ? std::optional(fail(errc::timed_out, "injected")) : std::nullopt;
  };
  ASSERT_TRUE(run_survey());
  for (failing = calls - 1; failing >= 0; --failing) {
    calls = 0;
    EXPECT_FALSE(run_survey()) << failing;
  }
}

}  // namespace
}  // namespace jackdaw::restore
