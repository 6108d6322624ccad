// What was found in the data directories, and what the cluster's state says.
#include <gmock/gmock.h>

#include "storage_fixture.hpp"

namespace jackdaw::storage {
namespace {

using ::testing::ElementsAre;

class reconciled_storage : public storage_test {
 protected:
  reconciled_storage() { config.log_dirs = {"/data"}, config.metadata_log_dir = "/data"; }
  static metadata::image_ptr image_with(const std::vector<std::pair<std::string, uuid>>& topics, broker_id replica,
                                        bool is_unallocated = false) {
    metadata::image_builder builder(metadata::image::empty());
    for (const auto& [name, id] : topics) {
      EXPECT_TRUE(builder.apply(metadata::topic_created{name, id}));
      metadata::partition_created p;
      p.topic = id;
      p.partition = partition_id{0};
      p.state.replicas = p.state.isr = metadata::broker_list{replica};
      p.state.leader = replica;
      p.state.is_unallocated = is_unallocated;
      EXPECT_TRUE(builder.apply(p));
    }
    return builder.finish({raft_index{1}, raft_term{1}}).after;
  }
  void make(const std::string& directory, std::optional<uuid> id) {
    if (!disk.exists("/data/meta.properties")) {
      ASSERT_NE(open(), nullptr) << why;
    }
    ASSERT_TRUE(disk.create_directories("/data/" + directory));
    if (!id) return;
    const auto text = "version: 0\ntopic_id: " + to_string(*id) + "\n";
    ASSERT_TRUE(log::replace_file(disk, "/data/" + directory + "/partition.metadata", as_bytes(text), true));
  }
  reconciliation reconcile(data_directories& s, const metadata::image& image,
                           const std::set<metadata::topic_name_and_id>& deleted = {}) {
    return s.reconcile(image, deleted, broker_id{1}, {1000}, uuid{3, 3});
  }
  std::vector<std::string> partitions() {
    std::vector<std::string> names;
    for (const auto& entry : disk.list("/data").value()) {
      if (entry.is_directory && entry.name != "__cluster_metadata-0") names.push_back(entry.name);
    }
    return names;
  }
  uuid other{7, 7};
};

TEST_F(reconciled_storage, a_log_that_the_state_does_not_know_is_set_aside_and_comes_back_with_the_state) {
  make("t-0", topic);
  make("u-0", std::nullopt);
  auto s = open();
  const auto outcome = reconcile(*s, *metadata::image::empty());
  EXPECT_THAT(partitions(), ElementsAre("t-0.unknown-topic.1000-orphan", "u-0.no-topic-id.1000-orphan"));
  EXPECT_EQ(outcome.set_aside.size(), 2u);
  EXPECT_EQ(s->find({"t", partition_id{0}}), nullptr);
  s.reset();
  s = open();
  EXPECT_EQ(reconcile(*s, *image_with({{"t", topic}}, broker_id{1})).came_back.size(), 1u);
  EXPECT_THAT(partitions(), ElementsAre("t-0", "u-0.no-topic-id.1000-orphan"));
  EXPECT_NE(s->find({"t", partition_id{0}}), nullptr);
  EXPECT_TRUE(s->remove_orphans_before({1000}, {1001}).empty());
  EXPECT_EQ(s->remove_orphans_before({1001}, {1002}).size(), 1u);
  EXPECT_THAT(partitions(), ElementsAre("t-0"));
}

TEST_F(reconciled_storage, quarantines_the_log_of_an_unallocated_partition_that_was_reassigned) {
  make("t-0", topic);
  reconcile(*open(), *image_with({{"t", topic}}, broker_id{2}, true));
  EXPECT_THAT(partitions(), ElementsAre("t-0.quorum-recovery.1000-orphan"));
}

TEST_F(reconciled_storage, the_log_of_an_earlier_topic_does_not_claim_an_unallocated_partition) {
  make("t-0", other);
  const auto s = open();
  reconcile(*s, *image_with({{"t", topic}}, broker_id{1}, true));
  EXPECT_THAT(partitions(), ElementsAre("t-0.unknown-topic.1000-orphan"));
  EXPECT_TRUE(s->unexpected_logs().empty());
}

// The machine had no clock when it began.
TEST_F(reconciled_storage, an_orphan_ages_from_the_first_look_with_a_right_clock_on) {
  make("t-0", topic);
  auto s = open();
  reconcile(*s, *metadata::image::empty());
  constexpr timestamp_ms now{1'800'000'000'000};
  EXPECT_TRUE(s->remove_orphans_before({now.value - 5000}, now).empty());
  EXPECT_THAT(partitions(), ElementsAre("t-0.unknown-topic.1800000000000-orphan"));
  EXPECT_EQ(s->remove_orphans_before({now.value + 1}, {now.value + 5001}).size(), 1u);
}

// One of the data directories was away while a topic was deleted and made again.
TEST_F(reconciled_storage, of_two_logs_with_one_name_the_topic_id_says_which_counts) {
  config.log_dirs = {"/data", "/more"};
  for (const bool is_first : {true, false}) {
    ASSERT_TRUE(disk.remove_all("/data"));
    ASSERT_TRUE(disk.remove_all("/more"));
    make("t-0", is_first ? topic : other);
    ASSERT_TRUE(disk.create_directories("/more"));
    ASSERT_TRUE(disk.rename("/data/t-0", "/more/t-0"));
    make("t-0", is_first ? other : topic);
    const auto s = open();
    ASSERT_NE(s, nullptr) << why;
    const auto outcome = reconcile(*s, *image_with({{"t", topic}}, broker_id{1}), {{"t", other}});
    EXPECT_EQ(outcome.removed.size(), 1u);
    EXPECT_EQ(s->find({"t", partition_id{0}})->directory, is_first ? 1u : 0u);
    EXPECT_TRUE(disk.exists(is_first ? "/more/t-0" : "/data/t-0"));
    EXPECT_FALSE(disk.exists(is_first ? "/data/t-0" : "/more/t-0"));
  }
}

// A log that is opened with a checkpointed log start offset deletes the offset from its own directory.
TEST_F(reconciled_storage, every_copy_of_a_partition_keeps_its_handed_over_log_start_offset) {
  config.log_dirs = {"/data", "/more"};
  for (const bool is_same_topic : {true, false}) {
    ASSERT_TRUE(disk.remove_all("/data"));
    ASSERT_TRUE(disk.remove_all("/more"));
    // t-0 supplies the topic ID of the checkpoint in /more, so the offset of t-1 moves to the log's directory.
    make("t-0", other);
    make("t-1", topic);
    for (const std::string name : {"t-0", "t-1"}) ASSERT_TRUE(disk.rename("/data/" + name, "/more/" + name));
    ASSERT_TRUE(log::replace_file(disk, "/more/t-1/00000000000000000007.log", {}, true));
    const std::string entries = "0\n1\nt 1 7\n";
    ASSERT_TRUE(log::replace_file(disk, "/more/log-start-offset-checkpoint", as_bytes(entries), true));
    // The broker prefers this log until it has read the metadata.
    make("t-1", is_same_topic ? topic : other);
    ASSERT_TRUE(log::replace_file(disk, std::string("/data/t-1") + log::moved_here_marker, {}, true));
    const auto s = open();
    ASSERT_NE(s, nullptr) << why;
    const log::topic_partition tp{"t", partition_id{1}};
    ASSERT_EQ(s->find(tp)->directory, 0u);

    metadata::image_builder builder(image_with({{"t", topic}}, broker_id{1}));
    metadata::partition_created p;
    p.topic = topic;
    p.partition = tp.partition;
    p.state.replicas = p.state.isr = metadata::broker_list{broker_id{1}};
    p.state.leader = broker_id{1};
    p.state.directories.set(broker_id{1}, s->directory_id(1));
    ASSERT_TRUE(builder.apply(p));
    reconcile(*s, *builder.finish({raft_index{2}, raft_term{1}}).after, {{"t", other}});
    ASSERT_EQ(s->find(tp)->directory, 1u) << is_same_topic;
    EXPECT_EQ(s->find(tp)->log_start_offset.value, log::checkpointed{}.value) << is_same_topic;
    EXPECT_THAT(text("/more/t-1/handed-over"), ::testing::StartsWith("0\n7\n")) << is_same_topic;
  }
}

TEST_F(reconciled_storage, a_log_goes_only_if_the_state_says_so_of_its_topic_id) {
  make("t-0", topic);
  auto s = open();
  EXPECT_TRUE(reconcile(*s, *image_with({{"t", topic}}, broker_id{1}), {{"t", other}}).removed.empty());
  EXPECT_THAT(partitions(), ElementsAre("t-0")) << "another topic of that name was deleted";
  EXPECT_EQ(reconcile(*s, *image_with({{"t", topic}}, broker_id{2})).removed.size(), 1u) << "others have it now";
  s->finish_deletions();
  make("t-0", topic);
  s.reset();
  s = open();
  const auto outcome = reconcile(*s, *image_with({{"t", other}}, broker_id{1}), {{"t", topic}});
  EXPECT_EQ(outcome.removed.size(), 1u);
  EXPECT_EQ(s->find({"t", partition_id{0}}), nullptr) << "the new topic's log is yet to be made";
  s->finish_deletions();
  EXPECT_TRUE(partitions().empty());
}

TEST_F(reconciled_storage, checkpoints_keep_only_what_this_broker_has_and_what_orphans_need) {
  make("orphan-0", topic);
  make("moved-0", other);
  const uuid here{8, 8};
  make("here-0", here);
  // After a crash, a start beyond the log's end is removed as another topic's.
  for (const std::string name : {"orphan-0", "moved-0", "here-0"})
    ASSERT_TRUE(log::replace_file(disk, "/data/" + name + "/00000000000000000007.log", {}, true));
  const std::string rows = "0\n4\ngone 0 7\nhere 0 7\nmoved 0 7\norphan 0 7\n";
  ASSERT_TRUE(log::replace_file(disk, "/data/log-start-offset-checkpoint", as_bytes(rows), true));
  for (int starts = 0; starts < 2; ++starts) {
    auto s = open();
    metadata::image_builder both(image_with({{"here", here}}, broker_id{1}));
    ASSERT_TRUE(both.apply(metadata::topic_created{"moved", other}));
    const auto image = both.finish({raft_index{2}, raft_term{1}}).after;
    const auto outcome = reconcile(*s, *image, {{"moved", other}});
    s->forget_checkpoints(*image, broker_id{1}, outcome);
    ASSERT_TRUE(s->close_clean(broker_epoch{1}));
    EXPECT_EQ(text("/data/log-start-offset-checkpoint"), "0\n3\nhere 0 7\norphan 0 7\n#crc32c 0 2930760319\n")
        << starts;
  }
}

TEST_F(reconciled_storage, a_log_has_vanished_if_that_of_a_deleted_topic_has_taken_its_place) {
  const log::topic_partition name{"t", partition_id{0}};
  for (const bool had_records : {false, true}) {
    make("t-0", other);
    auto s = open();
    if (had_records) s->directory(0).high_watermarks().set(name, topic, offset{5});
    ASSERT_TRUE(s->directory(0).high_watermarks().write_now(disk));
    s.reset();
    s = open();
    reconcile(*s, *image_with({{"t", topic}}, broker_id{1}), {{"t", other}});
    EXPECT_EQ(s->find(name), nullptr);
    EXPECT_EQ(s->has_vanished(name, topic), had_records);
    ASSERT_TRUE(disk.remove_all(s->directory(0).deleted_path(name, uuid{3, 3})));
  }
}

TEST_F(reconciled_storage, the_checkpoint_of_an_earlier_topic_hides_no_vanished_log) {
  const log::topic_partition name{"t", partition_id{0}};
  config.log_dirs.emplace_back("/more");
  auto s = open();
  s->directory(0).high_watermarks().set(name, other, offset{5});
  s->directory(1).high_watermarks().set(name, topic, offset{5});
  ASSERT_TRUE(s->close_clean(broker_epoch{4}));
  s = open();
  const auto image = image_with({{"t", topic}}, broker_id{1});
  s->forget_checkpoints(*image, broker_id{1}, reconcile(*s, *image));
  EXPECT_TRUE(s->has_vanished(name, topic));
  EXPECT_FALSE(s->has_vanished(name, other));
}

TEST_F(reconciled_storage, a_replica_may_be_in_an_offline_directory_that_a_lost_list_does_not_have) {
  config.log_dirs.emplace_back("/more");
  shut_down_as(12);
  ASSERT_TRUE(disk.remove("/data/data-directories"));
  ASSERT_TRUE(disk.rename("/more", "/unmounted"));
  const auto s = open();
  reconcile(*s, *image_with({{"t", topic}}, broker_id{1}));
  EXPECT_TRUE(s->may_be_away(topic, partition_id{0}));
  EXPECT_FALSE(s->epochs().previous);
}

TEST_F(reconciled_storage, reads_the_segments_only_of_orphans_that_it_can_restore) {
  const auto segment_reads = [&](const std::string& orphan, broker_id replica) {
    make(orphan, topic);
    EXPECT_TRUE(
        log::replace_file(disk, "/data/" + orphan + "/00000000000000000000.log", as_bytes(std::string(99, 'x')), true));
    int reads = 0;
    disk.set_fault_hook([&reads](testing::disk_operation what, const std::string& path) -> std::optional<errc> {
      if (what == testing::disk_operation::read && path.ends_with(".log")) ++reads;
      return std::nullopt;
    });
    metadata::image_builder builder(metadata::image::empty());
    metadata::partition_created p;
    p.topic = topic;
    p.partition = partition_id{0};
    p.state.leader = replica;
    p.state.replicas = p.state.isr = metadata::broker_list{replica};
    p.state.leader_epoch = leader_epoch{1'000'000};  // after a quorum recovery
    p.state.is_unallocated = true;
    EXPECT_TRUE(builder.apply(metadata::topic_created{"t", topic}) && builder.apply(p));
    reconcile(*open(), *builder.finish({raft_index{1}, raft_term{1}}).after);
    disk.set_fault_hook({});
    return reads;
  };
  EXPECT_EQ(segment_reads("t-0.quorum-recovery.1-orphan", broker_id{1}), 0);
  EXPECT_EQ(segment_reads("t-0.unknown-topic.2-orphan", broker_id{2}), 0);
  EXPECT_GT(segment_reads("t-0.unknown-topic.3-orphan", broker_id{1}), 0);
}

}  // namespace
}  // namespace jackdaw::storage
