// The decisions for the logs of partition t-0, without a disk. Each log's path is a letter.
#include "reconciliation_rules.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>

#include "jackdaw/base/quorum_recovery.hpp"

namespace jackdaw::storage {
namespace {

struct reconciliation_rules : ::testing::Test {
  static constexpr uuid current{5, 6}, deleted{7, 7}, unknown{8, 8}, first_disk{1, 1}, second_disk{2, 2};
  static constexpr leader_epoch recovered_epoch{1'000'000};

  struct assignment {
    int broker = 1;  // this broker is 1
    bool is_unallocated = false;
    leader_epoch epoch{0};
    uuid directory{};
  };
  struct files {
    std::optional<uuid> id = current;
    int end = 0;
    leader_epoch epoch{0};
    int high_watermark = 0;  // of the current topic
    bool has_moved = false;
    bool awaits_upload = false;
    const char* reason = nullptr;
  };
  struct row {
    const char* expected;
    assignment state;
    std::optional<files> selected{};  // a
    std::optional<files> other{};     // b: an orphan if it has a reason
  };

  static metadata::image_ptr image_of(const assignment& state) {
    metadata::image_builder builder(metadata::image::empty());
    metadata::partition_created p;
    p.topic = current;
    p.partition = partition_id{0};
    p.state.leader = broker_id{state.broker};
    p.state.replicas = p.state.isr = metadata::broker_list{p.state.leader};
    p.state.leader_epoch = state.epoch;
    p.state.is_unallocated = state.is_unallocated;
    if (!state.directory.is_zero()) p.state.directories.set(p.state.leader, state.directory);
    EXPECT_TRUE(builder.apply(metadata::topic_created{"t", current}) && builder.apply(p));
    return builder.finish({raft_index{1}, raft_term{1}}).after;
  }
  static surveyed_log log_of(const files& f, std::size_t directory, const cluster_view& cluster) {
    surveyed_log one{{"t", partition_id{0}}, directory == 0 ? "a" : "b", {.directory = directory, .clean = true}};
    one.found.high_watermark = {offset{f.high_watermark}, current};
    one.directory_id = directory == 0 ? first_disk : second_disk;
    one.topic_id = f.id;
    one.has_move_marker = f.has_moved;
    one.awaits_upload = f.awaits_upload;
    if (f.reason != nullptr) one.orphan_reason = f.reason;
    if (f.id && cluster.needs_last_batch(*f.id, partition_id{0})) one.last_epoch = f.epoch, one.log_end = offset{f.end};
    return one;
  }
  static std::string text_of(const reconciliation_plan& plan) {
    constexpr std::array actions{"remove", "upload", "remove-source", "unmark", "quarantine", "restore"};
    std::string text;
    for (const auto& c : plan.changes) {
      const bool has_reason = c.action == log_action::quarantine;
      text += fmt::format(" {}:{}", c.path, has_reason ? log::name_of(c.reason) : actions.at(std::size_t(c.action)));
    }
    for (const auto& [name, found] : plan.selected) text += !found ? " unused" : found->directory == 0 ? " a" : " b";
    text += std::string(plan.vanished.empty() ? "" : " vanished") + (plan.unexpected.empty() ? "" : " unexpected");
    return text.empty() ? "keep" : text.substr(1);
  }
  static void expect(const std::vector<row>& rows) {
    for (const auto& r : rows) {
      const auto image = image_of(r.state);
      const cluster_view cluster(*image, {{"t", deleted}}, broker_id{1});
      reconciliation_facts facts;
      if (r.selected) facts.logs.emplace(log::topic_partition{"t", partition_id{0}}, log_of(*r.selected, 0, cluster));
      if (r.other) {
        auto& list = r.other->reason ? facts.orphans : r.other->id == r.selected->id ? facts.copies : facts.namesakes;
        list.push_back(log_of(*r.other, 1, cluster));
      }
      EXPECT_EQ(text_of(decide_reconciliation(facts, cluster)), r.expected) << "row " << &r - rows.data();
    }
  }
};

TEST_F(reconciliation_rules, one_log) {
  ASSERT_EQ(recovery_generation(recovered_epoch), 1);
  expect({
      {"keep", {}, files{}},
      {"a:remove unused", {.broker = 2}, files{}},
      {"a:remove unused", {}, files{.id = deleted}},
      {"a:upload unused", {}, files{.id = deleted, .awaits_upload = true}},
      {"a:remove unused vanished", {}, files{.id = deleted, .high_watermark = 5}},
      {"a:unknown-topic unused", {}, files{.id = unknown}},
      {"a:no-topic-id unused", {}, files{.id = std::nullopt}},
      {"a:no-topic-id unused vanished", {}, files{.id = std::nullopt, .high_watermark = 5}},
      {"a:quorum-recovery unused", {.broker = 2, .epoch = recovered_epoch}, files{.end = 5}},
      {"a:remove unused", {.broker = 2, .epoch = recovered_epoch}, files{.end = 5, .epoch = recovered_epoch}},
      {"a:quorum-recovery unused", {.broker = 2, .is_unallocated = true}, files{.end = 5}},
      {"a:quorum-recovery unused", {.is_unallocated = true}, files{}},
      {"unexpected", {.is_unallocated = true}, files{.end = 5}},
  });
}

TEST_F(reconciliation_rules, logs_of_two_topics) {
  expect({
      {"b:remove", {}, files{}, files{.id = deleted}},
      {"a:remove b", {}, files{.id = deleted}, files{}},
      {"a:unknown-topic b", {}, files{.id = unknown}, files{}},
      {"b:quorum-recovery a:remove unused", {.broker = 2, .epoch = recovered_epoch}, files{.id = deleted}, files{}},
      {"b:remove a:unknown-topic unused", {}, files{.id = unknown}, files{.id = deleted}},
  });
}

TEST_F(reconciliation_rules, two_copies) {
  expect({
      {"b:older-copy", {.directory = first_disk}, files{}, files{}},
      {"a:older-copy b", {.directory = second_disk}, files{.has_moved = true}, files{}},
      {"b:remove-source a:unmark", {.directory = first_disk}, files{.has_moved = true}, files{}},
      {"b:remove-source a:unmark", {.directory = metadata::moving_directory}, files{.has_moved = true}, files{}},
      {"b:older-copy a:unmark", {}, files{.has_moved = true}, files{}},
  });
}

TEST_F(reconciliation_rules, orphans) {
  constexpr auto* restorable = "unknown-topic";
  expect({
      {"b:restore", {}, {}, files{.reason = restorable}},
      {"keep", {}, files{}, files{.reason = restorable}},
      {"keep", {.broker = 2}, {}, files{.reason = restorable}},
      {"keep", {}, {}, files{.id = unknown, .reason = restorable}},
      {"keep", {}, {}, files{.reason = "older-copy"}},
      {"keep", {}, {}, files{.reason = "failback"}},
      {"a:remove b:restore unused", {}, files{.id = deleted}, files{.reason = restorable}},
      {"b:restore unexpected", {.is_unallocated = true}, {}, files{.end = 5, .reason = restorable}},
      {"b:quorum-recovery unused", {.is_unallocated = true}, {}, files{.reason = restorable}},
  });
}

TEST_F(reconciliation_rules, quarantines_a_future_log_only_if_its_partition_is_unknown) {
  const auto image = image_of({});
  const auto plan = decide_reconciliation({.futures = {{log::topic_partition{"t", partition_id{0}}, 0, "a"},
                                                       {log::topic_partition{"t", partition_id{1}}, 0, "b"},
                                                       {std::nullopt, 0, "c"}}},
                                          {*image, {}, broker_id{1}});
  EXPECT_EQ(text_of(plan), "b:unfinished-copy");
  EXPECT_EQ(plan.futures.size(), 2u);
}

TEST_F(reconciliation_rules, selects_a_duplicate_by_move_marker_then_epoch_then_log_end_offset) {
  using enum duplicate_kind;
  const auto copy = [](std::optional<uuid> id, bool has_moved, int epoch, int end) {
    return duplicate_log{id, has_moved, {leader_epoch{epoch}, offset{end}}};
  };
  const auto selected = copy(current, false, 2, 10);
  EXPECT_EQ(decide_duplicate(selected, copy(unknown, true, 3, 20)), other_topic);
  EXPECT_EQ(decide_duplicate(selected, copy(current, true, 1, 5)), newer_copy);
  EXPECT_EQ(decide_duplicate(copy(current, true, 1, 5), selected), older_copy);
  EXPECT_EQ(decide_duplicate(selected, copy(current, false, 3, 5)), newer_copy);
  EXPECT_EQ(decide_duplicate(selected, copy(std::nullopt, false, 2, 11)), newer_copy);
  EXPECT_EQ(decide_duplicate(selected, selected), older_copy);
}

TEST_F(reconciliation_rules, keeps_the_checkpoints_of_replicas_and_orphans) {
  const log::topic_partition name{"t", partition_id{0}};
  const auto is_deleted = [&](uuid id, int broker, const std::set<log::topic_partition>& orphans = {}) {
    return !decide_obsolete_checkpoints({{name, {offset{5}, id}}}, orphans, *image_of({broker}), broker_id{1}).empty();
  };
  EXPECT_FALSE(is_deleted(current, 1));
  EXPECT_FALSE(is_deleted(uuid{}, 1));
  EXPECT_TRUE(is_deleted(current, 2));
  EXPECT_TRUE(is_deleted(unknown, 1));
  EXPECT_FALSE(is_deleted(unknown, 1, {name}));
}

}  // namespace
}  // namespace jackdaw::storage
