// The data directories of a process.
#include <gmock/gmock.h>

#include "storage_fixture.hpp"

namespace jackdaw::storage {
namespace {

using ::testing::HasSubstr;

TEST_F(storage_test, the_metadata_directory_takes_no_partitions) {
  const auto s = open();
  ASSERT_NE(s, nullptr) << why;
  EXPECT_EQ(s->directory_count(), 2u);
  for (int i = 0; i < 50; ++i) EXPECT_LT(s->place_partition(), 2u);
  EXPECT_EQ(s->metadata_directory(), "/data/meta");
  EXPECT_FALSE(s->find_directory("/data/meta"));
}

TEST_F(storage_test, new_partitions_go_where_the_fewest_are) {
  ASSERT_NE(open(), nullptr) << why;
  for (const auto* name : {"t-0", "t-1", "t-2"}) ASSERT_TRUE(disk.create_directories(std::string("/data/a/") + name));
  const auto s = open();
  ASSERT_NE(s, nullptr) << why;
  std::string placed;
  for (int i = 0; i < 6; ++i) placed += std::to_string(s->place_partition());
  EXPECT_EQ(placed, "111010") << "first as many as the other has, then by turns";
  s->partition_went(1);
  s->partition_went(1);
  EXPECT_EQ(s->place_partition(), 1u);
  s->set_failed(1);
  EXPECT_EQ(s->place_partition(), 0u);
}

TEST_F(storage_test, several_nodes_that_form_a_cluster_need_an_id_that_all_know) {
  config.controller_quorum_voters = {{broker_id{1}, "a", 1}, {broker_id{2}, "b", 1}};
  EXPECT_EQ(open(), nullptr);
  EXPECT_THAT(why, HasSubstr("CLUSTER_ID"));
  config.settings["jackdaw.cluster.id.of.new"] = "5L6g3nShT-eMCtK--X86sw";
  EXPECT_EQ(open()->cluster_id(), "5L6g3nShT-eMCtK--X86sw");
  config.settings["jackdaw.cluster.id.of.new"] = "4L6g3nShT-eMCtK--X86sw";
  EXPECT_EQ(open()->cluster_id(), "5L6g3nShT-eMCtK--X86sw") << "a directory in use keeps its own";
}

TEST_F(storage_test, the_metadata_directorys_id_is_that_of_its_own_file) {
  const auto s = open();
  ASSERT_NE(s, nullptr) << why;
  EXPECT_THAT(text("/data/meta/meta.properties"), HasSubstr("directory.id=" + to_string(s->metadata_directory_id())));
  EXPECT_NE(s->metadata_directory_id(), s->directory_id(0));
}

TEST_F(storage_test, one_of_log_dirs_may_hold_the_metadata_log_too) {
  config.metadata_log_dir = "/data/b";
  const auto s = open();
  ASSERT_NE(s, nullptr) << why;
  EXPECT_EQ(s->directory_count(), 2u);
  EXPECT_EQ(s->metadata_directory(), "/data/b");
  EXPECT_EQ(s->metadata_directory_id(), s->directory_id(1));
}

TEST_F(storage_test, a_partition_in_the_metadata_directory_stops_the_start) {
  ASSERT_NE(open(), nullptr) << why;
  ASSERT_TRUE(disk.create_directories("/data/meta/orders-3"));
  EXPECT_EQ(open(), nullptr);
  EXPECT_THAT(why, HasSubstr("orders-3"));
  EXPECT_THAT(why, HasSubstr("add the directory to log.dirs"));
}

TEST_F(storage_test, a_broker_without_a_directory_has_not_kept_everything_until_the_cluster_knows) {
  ASSERT_NE(open(), nullptr) << why;
  const auto b = open()->directory_id(1);
  open()->record_registration(broker_epoch{12});
  EXPECT_FALSE(open()->is_one_away());
  disk.set_fault_hook([](testing::disk_operation, const std::string& path) -> std::optional<errc> {
    return path.starts_with("/data/b") ? std::optional(errc::io) : std::nullopt;
  });
  auto s = open();
  ASSERT_NE(s, nullptr) << why;
  EXPECT_TRUE(s->is_one_away());
  EXPECT_FALSE(s->has_directory(b));
  EXPECT_FALSE(s->epochs().previous);
  s.reset();
  disk.set_fault_hook(nullptr);

  shut_down_as(12);
  EXPECT_EQ(open()->epochs().previous, broker_epoch{12});
  shut_down_as(12);
  config.log_dirs = {"/data/a"};
  EXPECT_FALSE(open()->epochs().previous) << "replicas in sync were in the other one";
  EXPECT_FALSE(open()->epochs().previous) << "nobody has told the cluster yet";
  shut_down_as(13);
  EXPECT_EQ(open()->epochs().previous, broker_epoch{13}) << "the cluster has heard of it";
  EXPECT_FALSE(open()->is_given_up(b)) << "it may be back";
}

TEST_F(storage_test, a_partition_with_records_whose_directory_has_gone_is_missed) {
  const log::topic_partition full{"t", partition_id{0}};
  const log::topic_partition empty{"t", partition_id{1}};
  auto s = open();
  s->directory(0).high_watermarks().set(full, topic, offset{5});
  s->directory(0).recovery_points().set(empty, topic, offset{0});
  ASSERT_TRUE(s->close_clean(broker_epoch{4}));
  s = open();
  EXPECT_TRUE(s->has_vanished(full, topic));
  EXPECT_FALSE(s->has_vanished(full, uuid{9, 9})) << "another topic has that name now";
  EXPECT_FALSE(s->has_vanished(empty, topic));
}

// ---- disks that aren't there

TEST_F(storage_test, a_node_without_its_metadata_log_does_not_begin_anew) {
  ASSERT_NE(open(), nullptr) << why;
  ASSERT_TRUE(disk.create_directories("/data/meta/__cluster_metadata-0"));
  ASSERT_TRUE(disk.rename("/data/meta", "/data/away"));
  for (const bool is_empty : {false, true}) {
    if (is_empty) {
      ASSERT_TRUE(disk.create_directories("/data/meta"));
    }
    EXPECT_EQ(open(), nullptr);
    EXPECT_THAT(why, HasSubstr("mount the disk"));
    EXPECT_THAT(why, HasSubstr("storage format --ignore-formatted"));
    EXPECT_FALSE(disk.exists("/data/meta/meta.properties"));
  }
  ASSERT_TRUE(disk.remove_all("/data/meta"));
  ASSERT_TRUE(disk.rename("/data/away", "/data/meta"));
  EXPECT_NE(open(), nullptr) << why;
}

TEST_F(storage_test, a_controller_without_its_metadata_log_does_not_begin_anew_in_another_directory) {
  config.metadata_log_dir = "/data/a";
  ASSERT_NE(open(), nullptr) << why;
  ASSERT_TRUE(disk.create_directories("/data/a/__cluster_metadata-0"));
  ASSERT_TRUE(disk.rename("/data/a", "/data/away"));
  config.metadata_log_dir = config.log_dirs.front();
  EXPECT_EQ(open(), nullptr);
  EXPECT_THAT(why, HasSubstr("mount the disk"));
}

TEST_F(storage_test, the_metadata_log_is_found_wherever_it_is_among_log_dirs) {
  config.metadata_log_dir = "/data/a";
  ASSERT_NE(open(), nullptr) << why;
  ASSERT_TRUE(disk.create_directories("/data/a/__cluster_metadata-0"));
  const std::vector<std::vector<std::string>> orders = {{"/data/b", "/data/a"}, {"/data/new", "/data/a", "/data/b"}};
  for (const auto& order : orders) {
    config.log_dirs = order;
    config.metadata_log_dir = order.front();  // since nobody named one
    const auto s = open();
    ASSERT_NE(s, nullptr) << why;
    EXPECT_EQ(s->metadata_directory(), "/data/a");
    EXPECT_EQ(s->failed_count(), 0u) << "a new disk is taken into use";
  }
  // Whichever is the first, the one with the metadata log is missed.
  ASSERT_TRUE(disk.rename("/data/a", "/data/away"));
  EXPECT_EQ(open(), nullptr);
  EXPECT_THAT(why, HasSubstr("Metadata log not found in any data directory"));
  ASSERT_TRUE(disk.rename("/data/away", "/data/a"));
  config.settings["metadata.log.dir"] = config.metadata_log_dir;
  EXPECT_EQ(open(), nullptr);
  EXPECT_THAT(why, HasSubstr("the metadata log is in /data/a"));
  ASSERT_TRUE(disk.create_directories("/data/b/__cluster_metadata-0"));
  EXPECT_EQ(open(), nullptr);
  EXPECT_THAT(why, HasSubstr("in two data directories"));
}

TEST_F(storage_test, no_new_node_begins_on_mount_points_beside_a_disk_that_cannot_be_read) {
  ASSERT_NE(open(), nullptr) << why;
  for (const std::string path : {"/data/a", "/data/meta"}) ASSERT_TRUE(disk.rename(path, path + "-away"));
  disk.set_fault_hook([](auto, const std::string& path) -> std::optional<errc> {
    return path.starts_with("/data/b") ? std::optional(errc::io) : std::nullopt;
  });
  EXPECT_EQ(open(), nullptr);
  EXPECT_THAT(why, HasSubstr("/data/b cannot be read"));
}

TEST_F(storage_test, an_empty_directory_in_the_place_of_one_that_is_missing_is_not_used) {
  const log::topic_partition there{"t", partition_id{1}};
  ASSERT_NE(open(), nullptr) << why;
  const auto old = open()->directory_id(1);
  ASSERT_TRUE(disk.create_directories("/data/b/t-1"));
  ASSERT_TRUE(disk.rename("/data/b", "/data/away"));
  ASSERT_TRUE(disk.create_directories("/data/b"));
  config.log_dirs.emplace_back("/data/c");
  {
    const auto s = open();
    ASSERT_NE(s, nullptr) << why;
    EXPECT_TRUE(s->is_failed(1));
    EXPECT_FALSE(s->is_failed(2)) << "another place is free for a new disk";
    EXPECT_THAT(s->failed_at_start().at(0).detail, HasSubstr("mount the disk"));
    EXPECT_FALSE(s->is_given_up(old));
    EXPECT_FALSE(disk.exists("/data/b/meta.properties"));
  }
  // An operator says that the old one is lost for good.
  ASSERT_TRUE(log::log_directory::open(disk, "/data/b", {open()->cluster_id(), broker_id{1}, {}}, uuid{1, 1}));
  for (int start = 0; start < 2; ++start) {
    const auto s = open();
    ASSERT_NE(s, nullptr) << why;
    EXPECT_EQ(s->failed_count(), 0u);
    EXPECT_TRUE(s->is_given_up(old));
    EXPECT_FALSE(s->is_one_away());
  }
  ASSERT_TRUE(disk.remove_all("/data/b"));
  ASSERT_TRUE(disk.rename("/data/away", "/data/old"));
  config.log_dirs[1] = "/data/old";
  const auto s = open();
  ASSERT_NE(s, nullptr) << why;
  EXPECT_EQ(s->failed_count(), 0u);
  EXPECT_FALSE(s->is_given_up(old));
  EXPECT_NE(s->find(there), nullptr);
}

// Disks are mounted in any order, and some of them not at all.
TEST_F(storage_test, the_mount_point_of_a_missing_disk_is_never_formatted) {
  config.log_dirs = {"/data/0", "/data/1", "/data/2"};
  ASSERT_NE(open(), nullptr) << why;
  std::vector<std::string> disks;
  for (const auto& path : config.log_dirs) ASSERT_TRUE(disk.rename(path, disks.emplace_back(path + "-unmounted")));
  for (int start = 0; start < 300; ++start) {
    std::vector<std::size_t> places = {0, 1, 2};
    for (std::size_t i = places.size() - 1; i > 0; --i) std::swap(places[i], places[random.below(i + 1)]);
    const auto mounted = 1 + random.below(places.size());
    for (std::size_t i = 0; i < places.size(); ++i) {
      const auto& path = config.log_dirs[places[i]];
      ASSERT_TRUE(i < mounted ? disk.rename(disks[i], path) : disk.create_directories(path));
    }
    auto s = open();
    ASSERT_NE(s, nullptr) << why;
    ASSERT_EQ(s->failed_count(), places.size() - mounted) << "start " << start;
    s.reset();
    for (std::size_t i = 0; i < places.size(); ++i) {
      const auto& path = config.log_dirs[places[i]];
      ASSERT_TRUE(i < mounted ? disk.rename(path, disks[i]) : disk.remove_all(path));
    }
    std::rotate(disks.begin(), disks.begin() + 1, disks.end());
  }
}

// The node began in the mount point of a disk, which was formatted and mounted there later.
TEST_F(storage_test, what_lies_under_a_mount_point_is_not_used_while_the_disk_is_missing) {
  auto s = open();
  ASSERT_NE(s, nullptr) << why;
  const auto below = s->directory_id(1);
  const log::meta_properties formatted{s->cluster_id(), broker_id{1}, uuid{9, 9}};
  s.reset();
  ASSERT_TRUE(disk.rename("/data/b", "/below"));
  ASSERT_TRUE(disk.create_directories("/data/b"));
  ASSERT_TRUE(log::replace_file(disk, "/data/b/meta.properties", as_bytes(formatted.encode()), true));
  s = open();
  ASSERT_NE(s, nullptr) << why;
  EXPECT_TRUE(s->is_given_up(below));
  s.reset();
  ASSERT_TRUE(disk.rename("/data/b", "/unmounted"));
  ASSERT_TRUE(disk.rename("/below", "/data/b"));
  s = open();
  ASSERT_NE(s, nullptr) << why;
  ASSERT_EQ(s->failed_count(), 1u);
  EXPECT_THAT(s->failed_at_start().front().detail, HasSubstr("mount the disk"));
  EXPECT_TRUE(s->is_one_away());
  s.reset();
  // By another path both are there.
  ASSERT_TRUE(disk.rename("/data/b", "/data/c"));
  ASSERT_TRUE(disk.rename("/unmounted", "/data/b"));
  config.log_dirs.emplace_back("/data/c");
  s = open();
  ASSERT_NE(s, nullptr) << why;
  EXPECT_EQ(s->failed_count(), 0u);
}

TEST_F(storage_test, a_new_disk_begins_no_metadata_log_while_the_one_with_the_log_is_left_out) {
  config.metadata_log_dir = "/data/a";
  auto s = open();
  ASSERT_NE(s, nullptr) << why;
  s->record_registration(broker_epoch{5});
  const log::meta_properties formatted{s->cluster_id(), broker_id{1}, uuid{9, 9}};
  s.reset();
  ASSERT_TRUE(disk.create_directories("/data/c"));
  ASSERT_TRUE(log::replace_file(disk, "/data/c/meta.properties", as_bytes(formatted.encode()), true));
  config.log_dirs = {"/data/c", "/data/b"};
  config.metadata_log_dir = "/data/c";
  EXPECT_EQ(open(), nullptr);
  EXPECT_THAT(why, HasSubstr("Metadata log not found: it was in /data/a"));
  config.settings["metadata.log.dir"] = "/data/c";
  EXPECT_NE(open(), nullptr) << why;
}

TEST_F(storage_test, a_directory_without_its_identity_or_with_that_of_another_is_not_used) {
  ASSERT_NE(open(), nullptr) << why;
  ASSERT_TRUE(disk.create_directories("/data/a/t-0"));
  const auto was = text("/data/a/meta.properties");
  const auto id = to_string(open()->directory_id(0));
  ASSERT_TRUE(disk.remove("/data/a/meta.properties"));
  EXPECT_EQ(open(), nullptr);
  for (const auto& line : {std::string("/data/a contains partition t-0"), "directory.id=" + id}) {
    EXPECT_THAT(why, HasSubstr(line));
  }
  ASSERT_TRUE(log::replace_file(disk, "/data/a/meta.properties", as_bytes(text("/data/b/meta.properties")), true));
  EXPECT_EQ(open(), nullptr);
  EXPECT_THAT(why, HasSubstr("one is a copy of the other"));
  ASSERT_TRUE(log::replace_file(disk, "/data/a/meta.properties", as_bytes(was), true));
  EXPECT_NE(open(), nullptr) << why;
}

// Killed between the first formatting and the first entry of the log.
TEST_F(storage_test, a_node_that_ended_before_it_had_a_metadata_log_begins_again) {
  config.metadata_log_dir = "/data/a";
  for (int start = 0; start < 3; ++start) {
    const auto opened = data_directories::open(disk, config, random);
    ASSERT_TRUE(opened) << opened.error().detail;
    EXPECT_EQ((*opened)->metadata_directory(), "/data/a");
  }
  ASSERT_NE(open(), nullptr) << why;  // now it has one
  ASSERT_NE(open(), nullptr) << why;
  ASSERT_TRUE(disk.remove_all("/data/a/__cluster_metadata-0"));
  EXPECT_EQ(open(), nullptr);
}

// A disk controller dies: first one data directory goes, and at the next start the one with the metadata log.
TEST_F(storage_test, directories_that_go_in_turn_begin_no_new_cluster) {
  config.log_dirs = {"/data/a", "/data/b", "/data/c"};
  config.metadata_log_dir = "/data/a";
  auto s = open();
  ASSERT_NE(s, nullptr) << why;
  ASSERT_TRUE(disk.remove_all("/data/c"));
  s.reset();
  for (const auto* path : {"/data/a", "/data/c"}) {
    ASSERT_TRUE(disk.remove_all(path));
    ASSERT_TRUE(disk.create_directories(path));
  }
  EXPECT_EQ(open(), nullptr);
  EXPECT_THAT(why, HasSubstr("/data/b is in use"));
}

TEST_F(storage_test, a_directory_that_is_removed_while_it_is_used_is_noticed) {
  for (const std::string gone : {"/data/a", "/data/b", "/data/meta", "/data"}) {
    auto s = open();
    ASSERT_NE(s, nullptr) << why;
    EXPECT_TRUE(s->check_directories({0, 1}).empty());
    ASSERT_TRUE(disk.remove_all(gone));
    const auto failures = s->check_directories({});
    ASSERT_EQ(failures.size(), gone == "/data" ? 3U : 1U) << gone;
    EXPECT_TRUE(failures[0].is_gone);
    EXPECT_EQ(failures[0].why.code, errc::io);
    EXPECT_THAT(failures[0].why.detail, HasSubstr("was removed or replaced"));
    s.reset();
    ASSERT_TRUE(disk.remove_all("/data"));
  }
}

}  // namespace
}  // namespace jackdaw::storage
