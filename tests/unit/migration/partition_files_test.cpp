#include "jackdaw/migration/partition_files.hpp"

#include <gmock/gmock.h>

#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "unit/log/log_fixture.hpp"

namespace jackdaw::migration {
namespace {

using ::testing::ElementsAre;
using ::testing::UnorderedElementsAre;

class partition_plans : public log::log_fixture {
 protected:
  void write(const std::string& path, std::string_view content = {}) {
    ASSERT_TRUE(disk.create_directories(log::parent_directory(path)));
    ASSERT_TRUE(log::replace_file(disk, path, as_bytes(content), true));
  }
  // Topic "t" with two partitions.
  auto cluster(const uuid& assigned = {}) const {
    metadata::image_builder builder(metadata::image::empty());
    builder.apply(metadata::topic_created{"t", topic}).value();
    metadata::partition_state state;
    state.replicas = state.isr = {self};
    if (!assigned.is_zero()) state.directories.set(self, assigned);
    for (const int p : {0, 1}) builder.apply(metadata::partition_created{topic, partition_id{p}, state}).value();
    return builder.finish({}).after;
  }
  partition_plan export_plan(const uuid& assigned = {}) {
    return plan_partition_export(disk, directories, *cluster(assigned), self).value();
  }
  static std::string written(const directory_changes& changes, const std::string& name) {
    const auto at = std::ranges::find(changes.written, name, &directory_changes::new_file::name);
    return at == changes.written.end() ? "(none)" : at->content;
  }
  static std::vector<std::string> codes(const findings& all) {
    std::vector<std::string> out;
    for (const auto& f : all) out.push_back(f.code + (f.level == severity::blocker ? "!" : ""));
    return out;
  }

  std::vector<std::string> directories{"/data", "/more"};
  broker_id self{1};
  std::string unique = std::string(32, 'a');
};

TEST_F(partition_plans, import_reports_obstacles_without_writing) {
  write("/data/old-0/00000000000000000000.log");
  write("/data/old-0/00000000000000000005.log", "records");
  write("/more/t-0." + unique + "-future/partition.metadata");
  write("/more/gone-0." + unique + "-stray/partition.metadata");
  const auto writes = disk.operations(log::disk_operation::write);
  EXPECT_THAT(codes(plan_partition_import(disk, directories).value().found),
              ElementsAre("missing_topic_id", "stray_partitions"));
  EXPECT_EQ(disk.operations(log::disk_operation::write), writes);
  ASSERT_TRUE(disk.remove_all("/data"));
  EXPECT_THAT(codes(plan_partition_import(disk, directories).value().found),
              ElementsAre("future_without_source!", "stray_partitions"));
}

TEST_F(partition_plans, cutover_drops_internal_entries_and_stale_side_files) {
  put(2);
  ASSERT_TRUE(log->roll(now));
  write("/data/__consumer_offsets-0/partition.metadata");
  write("/data/replication-offset-checkpoint", "0\n3\n__consumer_offsets 0 9\ngone 0 4\nt 0 2\n");
  write("/data/recovery-point-offset-checkpoint");
  write("/data/data-directories");
  write("/data/.lock", "registered.as=9\n");
  const auto changes = partition_cutover_changes(disk, directories).value().front();
  EXPECT_THAT(changes.retired, ElementsAre("data-directories"));
  EXPECT_EQ(written(changes, "replication-offset-checkpoint"), "0\n1\nt 0 2\n");
  EXPECT_EQ(written(changes, "recovery-point-offset-checkpoint"), "0\n0\n");
  EXPECT_EQ(written(changes, "imported-logs"), "t-0 " + to_string(topic) + " 2\n");
  ASSERT_TRUE(clear_lock_notes(disk, directories));
  EXPECT_EQ(size_of("/data/.lock"), 0u);
  write("/data/log-start-offset-checkpoint", "0\n2\nt 0 1\n");
  EXPECT_FALSE(plan_partition_import(disk, directories));
}

TEST_F(partition_plans, export_moves_side_files_into_the_checkpoints) {
  write("/data/log-start-offset-checkpoint", "0\n1\nt 0 900\n");
  write("/data/log-start-offset-checkpoint-topics", "0\n1\nt " + to_string(uuid{7, 7}) + '\n');
  write("/data/t-0/handed-over", "0\n3\n20\n10\n0\n");
  write("/data/t-0/recovery-limit", "12");
  write("/data/t-0/5-6.cut");
  write("/data/t-1/partition.metadata", "versi");
  const auto changes = export_plan().changes.front();
  EXPECT_THAT(changes.retired,
              UnorderedElementsAre("log-start-offset-checkpoint-topics", "t-0/handed-over", "t-0/recovery-limit"));
  EXPECT_EQ(written(changes, "log-start-offset-checkpoint"), "0\n1\nt 0 3\n");
  EXPECT_EQ(written(changes, "recovery-point-offset-checkpoint"), "0\n1\nt 0 12\n");
  EXPECT_EQ(written(changes, "replication-offset-checkpoint"), "0\n1\nt 0 10\n");
  EXPECT_EQ(written(changes, "t-1/partition.metadata"), log::encode_partition_metadata(topic));
}

TEST_F(partition_plans, export_keeps_one_copy_of_a_partition) {
  put(2);
  write("/more/t-0/partition.metadata", log::encode_partition_metadata(topic));
  EXPECT_THAT(export_plan().changes.back().retired, ElementsAre("t-0"));
  write("/more/t-0/moved-here");
  EXPECT_THAT(export_plan().changes.front().retired, ElementsAre("t-0"));
  const uuid assigned{5, 5};
  write("/data/meta.properties", log::meta_properties{"cluster", self, assigned}.encode());
  EXPECT_THAT(export_plan(assigned).changes.back().retired, ElementsAre("t-0"));
}

TEST_F(partition_plans, export_retires_only_its_own_directories) {
  const std::vector<std::string> own{"a-0.x-delete", "b-0.older-copy.5-orphan", "t-0." + unique + "-future"};
  for (const auto& name : own) write("/more/" + name + "/partition.metadata");
  write("/more/lost+found/1");
  const auto plan = export_plan();
  EXPECT_EQ(plan.changes.back().retired, own);
  EXPECT_THAT(codes(plan.found), ElementsAre("foreign_directories", "orphaned_logs", "directory_moves"));
  write("/data/lost+found/1");
  EXPECT_TRUE(has_blockers(export_plan().found));
}

TEST_F(partition_plans, export_recovers_logs_after_an_unclean_shutdown) {
  ASSERT_TRUE(append(log::make_batch(3, "v", 1000, log::from_producer(7, 0, 0))).ok());
  log.reset();
  write("/data/t-0/00000000000000000001.log");  // a failed roll; Kafka would end the log here
  write("/data/t-0/sync-failed");
  EXPECT_TRUE(recover_partitions(disk, directories, *cluster(), now).value().empty());
  disk.crash(log::crash_kind::worst);
  EXPECT_FALSE(has_file("00000000000000000001.log"));
  EXPECT_TRUE(has_file("00000000000000000003.snapshot"));
  write("/data/replication-offset-checkpoint", "0\n1\nt 0 4\n");
  EXPECT_THAT(codes(recover_partitions(disk, directories, *cluster(), now).value()), ElementsAre("lost_records"));
  open(false, true);
  EXPECT_THAT(values(read_all()), ElementsAre("v0", "v1", "v2"));
  EXPECT_EQ(log->producer_count(), 1u);
}

}  // namespace
}  // namespace jackdaw::migration
