#include "jackdaw/migration/export.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "export/saved_copy.hpp"
#include "export_fixture.hpp"
#include "fault_sweep.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/migration/layout.hpp"

namespace jackdaw::migration::exporting {
namespace {

using jackdaw::testing::file_tree;
using jackdaw::testing::live_files;
using jackdaw::testing::read_tree;
using jackdaw::testing::write_tree;

// Node 1, with two data directories. A saved copy stands in for its metadata log.
class export_files : public ::testing::Test {
 protected:
  export_files() {
    config.log_dirs = {"/n/a", "/n/b"};
    config.metadata_log_dir = "/n/a";
    config.settings["log.dirs"] = "/n/a,/n/b";
    for (std::size_t i = 0; i < 2; ++i) {
      before[config.log_dirs[i] + "/meta.properties"] =
          log::meta_properties{"cluster", b1, uuid{9, i + 1}, uuid{9, 1}}.encode();
      before[config.log_dirs[i] + "/.kafka_cleanshutdown"] = R"({"version":0,"brokerEpoch":1})";
    }
    before["/n/b/orders-0/partition.metadata"] = log::encode_partition_metadata(orders_id);
    before["/n/b/orders-0/00000000000000000100.log"] = "records";
    before["/n/b/__consumer_offsets-0/00000000000000000000.log"] = "a stale view";
    before["/n/b/replication-offset-checkpoint"] = "0\n2\norders 0 107\n__consumer_offsets 0 55\n";
    store(stopped_cluster({1, 2, 3}));
  }

  void store(const stored_cluster& stored) {
    before["/n/a/__cluster_metadata-0/state"] = as_text(encode_saved_copy(stored.copy, timestamp_ms{1}));
    write_tree(disk, before);
  }

  static result<stored_cluster> read(log::disk& d, const broker_config& /*config*/, const std::string& directory) {
    auto saved = decode_saved_copy(log::read_whole(d, directory + "/state").value()).value();
    const auto index = saved.copy.image->position().index;
    return stored_cluster{std::move(saved.copy), true, index, {}, {}};
  }

  result<export_report> run(log::disk& d, bool execute = true) const {
    return export_to_kafka(d, config, {read, timestamp_ms{1000}, execute});
  }

  // Without meta.properties, which numbers the backups.
  static file_tree visible(log::disk& d) {
    auto files = live_files(read_tree(d, "/n"));
    files.erase("/n/a/meta.properties");
    return files;
  }

  // After any fault, the node has all of one program's files, or neither program starts.
  void sweep(bool starts_exported, node_state goal) {
    std::map<node_state, file_tree> expected{{node_state::jackdaw, visible(disk)}};
    ASSERT_TRUE(run(disk).value().is_executed);
    expected[node_state::exported] = visible(disk);
    jackdaw::testing::fault_scenario scenario;
    scenario.prepare = [&](log::disk& d) {
      write_tree(d, before);
      if (starts_exported) run(d).value();
    };
    scenario.run = [&](log::disk& d) {
      const auto status = [](const auto& done) { return done ? result<void>() : result<void>(done.error()); };
      return goal == node_state::exported ? status(run(d)) : status(undo_export(d, config, true));
    };
    scenario.after_fault = [&](log::disk& d) {
      const auto state = read_node_state(d, config);
      if (state == node_state::exporting || state == node_state::reverting) return;
      EXPECT_EQ(visible(d), expected[state]);
    };
    scenario.after_rerun = [&](log::disk& d) {
      EXPECT_EQ(read_node_state(d, config), goal);
      EXPECT_EQ(visible(d), expected[goal]);
      EXPECT_TRUE(undo_export(d, config, true));
      EXPECT_EQ(live_files(read_tree(d, "/n")), before);
    };
    EXPECT_GT(jackdaw::testing::sweep_faults(scenario), 20);
  }

  jackdaw::testing::sim_disk disk{1};
  broker_config config = node_config(1);
  file_tree before;
};

TEST_F(export_files, survives_a_fault_at_each_write) { sweep(false, node_state::exported); }
TEST_F(export_files, undo_survives_a_fault_at_each_write) { sweep(true, node_state::jackdaw); }

TEST_F(export_files, checkpoints_cover_the_exported_state) {
  ASSERT_TRUE(run(disk).value().is_executed);
  EXPECT_EQ(visible(disk)["/n/b/replication-offset-checkpoint"], "0\n2\norders 0 107\n__consumer_offsets 0 1\n");
  EXPECT_THAT(visible(disk)["/n/b/__consumer_offsets-0/00000000000000000000.log"], ::testing::HasSubstr("billing"));
  EXPECT_EQ(visible(disk)["/n/b/__consumer_offsets-0/leader-epoch-checkpoint"], "0\n1\n1001 0\n");
}

TEST_F(export_files, a_dry_run_and_a_nearly_full_disk_change_nothing) {
  EXPECT_EQ(blocker_codes(run(disk, false).value().found), "");
  disk.set_capacity_bytes(100'000);
  EXPECT_EQ(blocker_codes(run(disk).value().found), "disk_space disk_space");
  EXPECT_EQ(read_tree(disk, "/n"), before);
}

TEST_F(export_files, rejects_a_possible_leader_after_a_power_failure) {
  disk.remove("/n/b/.kafka_cleanshutdown").value();
  export_options options{read, timestamp_ms{1000}};
  EXPECT_EQ(blocker_codes(export_to_kafka(disk, config, options).value().found), "unclean_shutdown");
  options.allow_unclean_shutdown = true;
  EXPECT_EQ(blocker_codes(export_to_kafka(disk, config, options).value().found), "");
}

TEST_F(export_files, rejects_a_missing_authorizer_and_one_that_denies_the_nodes) {
  auto stored = stopped_cluster({1, 2, 3});
  apply_at(stored, 3, 5001, {metadata::acl_changed{}});
  store(stored);
  EXPECT_EQ(blocker_codes(run(disk, false).value().found), "missing_authorizer");
  config.is_authorization_enforced = true;
  EXPECT_EQ(blocker_codes(run(disk, false).value().found), "controller_access");
  config.super_users = "User:ANONYMOUS";
  EXPECT_EQ(blocker_codes(run(disk, false).value().found), "");
}

TEST_F(export_files, rejects_records_that_are_only_in_tiered_storage) {
  auto stored = stopped_cluster({1, 2, 3});
  metadata::remote_log_changed remote{orders_id, p0};
  remote.ranges = {{offset{0}, offset{105}}};
  apply_at(stored, 3, 5001, {metadata::remote_root_added{"root"}, metadata::remote_topic_changed{orders_id}, remote});
  store(stored);
  EXPECT_EQ(blocker_codes(run(disk).value().found), "remote_segments");
  EXPECT_EQ(read_tree(disk, "/n"), before);
  apply_at(stored, 3, 5002, {metadata::remote_log_changed{orders_id, p0, offset{100}}});
  store(stored);
  EXPECT_TRUE(run(disk).value().is_executed);
}

TEST_F(export_files, rejects_mirror_topics_until_they_are_promoted) {
  auto stored = stopped_cluster({1, 2, 3});
  metadata::mirror_topic mirror;
  apply_at(stored, 3, 5001, {metadata::mirror_changed{orders_id, std::make_shared<metadata::mirror_topic>(mirror)}});
  store(stored);
  EXPECT_EQ(blocker_codes(run(disk).value().found), "mirror_topics");
  EXPECT_EQ(read_tree(disk, "/n"), before);
  mirror.state = metadata::mirror_state::promoted;
  apply_at(stored, 3, 5002, {metadata::mirror_changed{orders_id, std::make_shared<metadata::mirror_topic>(mirror)}});
  store(stored);
  EXPECT_TRUE(run(disk).value().is_executed);
}

TEST_F(export_files, cannot_be_undone_or_repeated_after_kafka_elected_a_leader) {
  ASSERT_TRUE(run(disk).value().is_executed);
  const std::string path = "/n/a/__cluster_metadata-0/00000000000000000000.log";
  auto batch = log::read_whole(disk, path).value();
  batch.resize(12 + load_be<std::uint32_t>(&batch[8]));
  store_be<std::int32_t>(&batch[12], 7 << 28);  // the leader epoch
  write_tree(disk, {{path, std::string(as_text(batch))}});
  EXPECT_THAT(undo_export(disk, config, true).error().detail, ::testing::HasSubstr("Kafka has run"));
  EXPECT_THAT(run(disk).error().detail, ::testing::HasSubstr("Kafka has run"));
}

}  // namespace
}  // namespace jackdaw::migration::exporting
