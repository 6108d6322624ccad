#include "jackdaw/migration/import.hpp"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "fault_sweep.hpp"
#include "jackdaw/log/kafka_directories.hpp"
#include "jackdaw/migration/switch_journal.hpp"
#include "jackdaw/protocol/legacy_records.hpp"
#include "support/source_path.hpp"

namespace jackdaw::migration {
namespace {

using testing::file_tree;
using ::testing::HasSubstr;
using testing::live_files;
using testing::read_tree;
using testing::write_tree;

file_tree small_kafka_node() {
  const std::filesystem::path root = jackdaw::testing::source_path("tests/golden/kafka/small");
  file_tree files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root)) {
    if (!entry.is_regular_file()) continue;
    std::ostringstream content;
    content << std::ifstream(entry.path(), std::ios::binary).rdbuf();
    files['/' + entry.path().lexically_relative(root).string()] = content.str();
  }
  return files;
}

class kafka_node : public ::testing::Test {
 protected:
  kafka_node() { write_tree(disk, kafka); }

  static broker_config configured(const std::string& more = {}) {
    const std::string text =
        "process.roles=broker,controller\nnode.id=1\nlog.dirs=/a,/b\ncontroller.listener.names=CONTROLLER\n"
        "listeners=PLAINTEXT://127.0.0.1:1,CONTROLLER://127.0.0.1:2\n"
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n";
    return load_broker_config({"server.properties", text + more, {}, {}}).value().config;
  }

  result<void> convert(log::disk& d) const {
    const auto report = import_from_kafka(d, config, true);
    if (!report) return report.error();
    for (const auto& f : report->found) {
      if (f.level == severity::blocker) return fail(errc::unsupported, f.code + ": " + f.message + ". " + f.fix);
    }
    return {};
  }
  void stage(log::disk& d) const {
    convert(d).value();
    write_tree(d, {{staging_directory("/a") + "/__cluster_metadata-0/quorum-state", "version=0\n"}});
  }
  // The cutover, and the directory sync of the normal start that follows it.
  result<void> start(log::disk& d) const {
    const auto node = locked_node::open(d, config, lock_mode::write);
    if (!node) return node.error();
    if (auto done = cut_over(**node, config); !done) return done;
    return d.sync_directory("/a");
  }
  file_tree import_node() {
    stage(disk);
    start(disk).value();
    return read_tree(disk, "");
  }
  file_tree export_node() {
    const auto node = locked_node::open(disk, config, lock_mode::write).value();
    write_tree(disk, {{staging_directory("/a") + "/__cluster_metadata-0/quorum-state", R"({"leaderId":1})"}});
    run_switch(*node, switch_target::kafka, {{"/a", {}, {{"trimmed-0/partition.metadata", "new"}}}}).value();
    return read_tree(disk, "");
  }
  result<node_inventory> inventory(log::disk& d) const {
    return load_inventory(*locked_node::open(d, config, lock_mode::read).value(), config);
  }
  std::string startup_error(log::disk& d) const {
    const auto usable = log::refuse_kafka_directories(d, node_directories(config));
    return usable ? "" : usable.error().detail;
  }
  void expect_rejected(const std::string& text) {
    const auto before = read_tree(disk, "");
    const auto outcome = convert(disk);
    EXPECT_THAT(outcome ? "" : outcome.error().detail, HasSubstr(text));
    EXPECT_TRUE(read_tree(disk, "") == before);
  }
  void expect_nothing_lost(const file_tree& now) const {
    for (const auto& [path, content] : kafka) {
      const auto backup =
          migration_directory(path.substr(0, 2)) + (path.ends_with("meta.properties") ? "/backup-1" : "/backup-1/old");
      const auto kept = now.find(now.contains(backup + path.substr(2)) ? backup + path.substr(2) : path);
      EXPECT_TRUE(kept != now.end() && kept->second == content) << path;
    }
  }

  file_tree kafka = small_kafka_node();
  broker_config config = configured();
  testing::sim_disk disk{1};
  std::string segment = "/00000000000000000000.log";
  std::string future = "/b/__consumer_offsets-1." + std::string(32, 'a') + "-future";
};

TEST_F(kafka_node, conversion_survives_a_fault_at_each_write) {
  const auto expected = import_from_kafka(disk, config, false).value().inventory;
  EXPECT_EQ(expected.state.size(), 3U);
  const auto check = [&](log::disk& d) {
    EXPECT_TRUE(live_files(read_tree(d, "")) == kafka);
    EXPECT_THAT(startup_error(d), HasSubstr("import-kafka"));
    EXPECT_TRUE(read_node_state(d, config) == node_state::kafka || inventory(d).value() == expected);
  };
  EXPECT_GT(testing::sweep_faults({[&](log::disk& d) { write_tree(d, kafka); },
                                   [&](log::disk& d) { return convert(d); }, check,
                                   [&](log::disk& d) {
                                     check(d);
                                     EXPECT_TRUE(inventory(d) && d.exists(staging_directory("/a")));
                                   }}),
            10);
}

TEST_F(kafka_node, cutover_survives_a_fault_at_each_write) {
  stage(disk);
  const auto staged = read_tree(disk, "");
  const auto expected = live_files(import_node());
  EXPECT_FALSE(disk.exists("/b/__consumer_offsets-0"));
  EXPECT_EQ(expected.at("/a/replication-offset-checkpoint"), "0\n1\ntrimmed 0 20\n");
  const auto after_fault = [&](log::disk& d) {
    const auto now = read_tree(d, "");
    if (live_files(now) == kafka) return;
    expect_nothing_lost(now);
    if (live_files(now) == expected) return;
    EXPECT_FALSE(log::meta_properties::decode(now.at("/a/meta.properties")));
    EXPECT_THAT(startup_error(d), HasSubstr("Start jackdawd"));
    EXPECT_EQ(import_from_kafka(d, config, true).value().outcome, import_outcome::cutover_pending);
    EXPECT_FALSE(remove_backup(d, config, true) || discard_import(d, config, true));
  };
  EXPECT_GT(testing::sweep_faults({[&](log::disk& d) { write_tree(d, staged); }, [&](log::disk& d) { return start(d); },
                                   after_fault,
                                   [&](log::disk& d) {
                                     const auto now = read_tree(d, "");
                                     expect_nothing_lost(now);
                                     EXPECT_TRUE(live_files(now) == expected);
                                   }}),
            50);
}

TEST_F(kafka_node, backup_removal_survives_a_fault_at_each_write) {
  import_node();
  export_node();
  EXPECT_THAT(remove_backup(disk, config, true).error().detail, HasSubstr("Start Kafka"));
  write_tree(disk, {{"/a/__cluster_metadata-0/00000000000000000009-0000000009.checkpoint", ""}});
  const auto exported = read_tree(disk, "");
  const auto remove = [&](log::disk& d) {
    const auto report = remove_backup(d, config, true);
    return report ? result<void>() : report.error();
  };
  const auto after_fault = [&](log::disk& d) {
    const auto now = read_tree(d, "");
    EXPECT_TRUE(live_files(now) == live_files(exported));
    EXPECT_EQ(check_revertible(*locked_node::open(d, config, lock_mode::read).value()).has_value(), now == exported);
  };
  EXPECT_GT(testing::sweep_faults({[&](log::disk& d) { write_tree(d, exported); }, remove, after_fault,
                                   [&](log::disk& d) { EXPECT_TRUE(read_tree(d, "") == live_files(exported)); }}),
            20);
}

TEST_F(kafka_node, a_revert_restores_every_file_and_keeps_earlier_backups) {
  const auto imported = import_node();
  export_node();
  EXPECT_EQ(read_node_state(disk, config), node_state::exported);
  EXPECT_THAT(startup_error(disk), HasSubstr("--undo"));
  revert_switch(*locked_node::open(disk, config, lock_mode::write).value()).value();
  EXPECT_TRUE(read_tree(disk, "") == imported);
}

TEST_F(kafka_node, an_interrupted_cutover_needs_all_directories_but_not_their_paths) {
  stage(disk);
  disk.set_fault_hook([](testing::disk_operation what, const std::string& path) {
    return what == testing::disk_operation::rename && path.starts_with("/b") ? std::optional(errc::io) : std::nullopt;
  });
  EXPECT_THAT(start(disk).error().detail, HasSubstr("start jackdawd again"));
  disk.set_fault_hook({});
  config = configured("log.dirs=/a");
  EXPECT_THAT(start(disk).error().detail, HasSubstr("only 1 of the migration's 2"));
  disk.rename("/b", "/c").value();
  config = configured("log.dirs=/c,/a");
  start(disk).value();
  EXPECT_FALSE(disk.exists("/c/__consumer_offsets-0"));
}

TEST_F(kafka_node, repeated_commands_change_nothing) {
  stage(disk);
  const auto staged = read_tree(disk, "");
  EXPECT_TRUE(convert(disk) && remove_backup(disk, config, true) && discard_import(disk, config, false).value());
  EXPECT_TRUE(read_tree(disk, "") == staged);
  EXPECT_TRUE(discard_import(disk, config, true).value());
  EXPECT_FALSE(discard_import(disk, config, true).value());
  EXPECT_TRUE(read_tree(disk, "") == kafka);
  const auto imported = import_node();
  EXPECT_EQ(import_from_kafka(disk, config, true).value().outcome, import_outcome::already_imported);
  EXPECT_TRUE(read_tree(disk, "") == imported);
}

TEST_F(kafka_node, a_stale_or_corrupt_conversion_is_rejected_until_it_is_repeated) {
  for (const auto& path : {"/a/__cluster_metadata-0" + segment, "/b/__consumer_offsets-0" + segment}) {
    stage(disk);
    write_tree(disk, {{path, kafka.at(path) + '\0'}});
    EXPECT_EQ(start(disk).error().code, errc::fenced);
    write_tree(disk, kafka);
  }
  const auto path = migration_directory("/a") + "/conversion";
  for (std::uint64_t at = 0; at < disk.file_size(path).value(); at += 199) {
    convert(disk).value();
    disk.flip_bit(path, at, 0);
    EXPECT_THAT(inventory(disk).error().detail, HasSubstr("--execute` again"));
  }
}

TEST_F(kafka_node, rejects_wrong_directories_without_changes) {
  write_tree(disk, {{"/foreign/meta.properties", "version=1\nnode.id=1\ncluster.id=other\n"},
                    {"/zk/meta.properties", "version=0\nbroker.id=1\n"},
                    {"/copy/meta.properties", kafka.at("/b/meta.properties")}});
  const std::pair<const char*, const char*> cases[] = {{"node.id=2", "Node ID mismatch"},
                                                       {"log.dirs=/a,/b,/unmounted", "Mount its disk"},
                                                       {"log.dirs=/a,/b,/foreign", "Cluster ID mismatch"},
                                                       {"log.dirs=/a,/b,/copy", "Duplicate data directory"},
                                                       {"log.dirs=/zk", "ZooKeeper mode"},
                                                       {"log.dirs=/a", "missing_directory"},
                                                       {"log.dirs=/b", "Metadata log not found"},
                                                       {"metadata.log.dir=/b", "Set metadata.log.dir"}};
  for (const auto& [setting, text] : cases) {
    config = configured(setting);
    expect_rejected(text);
    EXPECT_THAT(startup_error(disk), HasSubstr("import-kafka"));
  }
  config = configured();
  disk.set_capacity_bytes(1 << 20);
  expect_rejected("disk_space");
  config.is_broker = false;
  expect_rejected("role_mismatch");
}

TEST_F(kafka_node, old_message_formats_are_converted_only_if_the_import_proceeds) {
  const std::vector<std::byte> value(4 << 20);
  protocol::legacy_message message;
  message.offset = offset{0};
  message.value = bytes_view(value);
  std::vector<std::byte> content;
  protocol::append_legacy_message(message, content);
  const auto path = "/b/old-0" + segment;
  const auto required = import_from_kafka(disk, config, false).value().required_bytes;
  write_tree(disk, {{path, std::string(as_text(content))}});
  EXPECT_GT(import_from_kafka(disk, config, false).value().required_bytes, required + value.size());
  disk.set_capacity_bytes(required + 2 * value.size());
  expect_rejected("disk_space");
  EXPECT_TRUE(disk.content(path) == content);
  disk.set_capacity_bytes(1 << 30);
  const auto imported = import_node();
  EXPECT_EQ(imported.at(path).at(protocol::batch_field::magic), 2);
}

TEST_F(kafka_node, is_recognized_without_quorum_state) {
  disk.remove("/a/__cluster_metadata-0/quorum-state").value();
  EXPECT_EQ(read_node_state(disk, config), node_state::kafka);
}

TEST_F(kafka_node, corruption_blocks_unless_another_broker_can_have_the_log) {
  write_tree(disk, {{"/b/__consumer_offsets-7" + segment, kafka.at("/b/__consumer_offsets-0" + segment)}});
  disk.flip_bit("/b/__consumer_offsets-7" + segment, 70, 0);
  convert(disk).value();
  EXPECT_EQ(inventory(disk).value().state.size(), 3U);
  disk.flip_bit("/b/__consumer_offsets-0" + segment, 70, 0);
  expect_rejected("corrupt_internal_topic");
  write_tree(disk, {{"/b/__consumer_offsets-0" + segment, ""}});
  expect_rejected("below its recovery point 5");
  disk.flip_bit("/a/__cluster_metadata-0" + segment, 15000, 0);
  expect_rejected("corrupt_metadata");
}

TEST_F(kafka_node, a_future_replica_is_ignored_and_moved_to_the_backup) {
  const auto expected = import_from_kafka(disk, config, false).value().inventory;
  disk.rename("/a/__consumer_offsets-1", future).value();
  expect_rejected("incomplete future replica");
  write_tree(disk, kafka);
  write_tree(disk, {{future + segment, ""}});
  EXPECT_TRUE(import_from_kafka(disk, config, false).value().inventory == expected);
  EXPECT_TRUE(import_node().contains(migration_directory("/b") + "/backup-1/old" + future.substr(2) + segment));
}

TEST_F(kafka_node, a_node_that_never_ran_and_has_no_directory_id_gets_one) {
  write_tree(disk, {{"/a/meta.properties", "version=1\nnode.id=1\ncluster.id=U9UF9tMl_6IVPdWeae3dbA\n"}});
  disk.remove_all("/a/__cluster_metadata-0").value();
  write_tree(disk, {{"/a/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
                     kafka.at("/a/bootstrap.checkpoint")}});
  expect_rejected("empty_metadata");
  disk.remove_all("/a/trimmed-0").value();
  const auto id = import_from_kafka(disk, config, false).value().inventory.metadata_directory;
  EXPECT_FALSE(id.is_zero());
  EXPECT_EQ(log::meta_properties::decode(import_node().at("/a/meta.properties")).value().directory_id, id);
}

}  // namespace
}  // namespace jackdaw::migration
