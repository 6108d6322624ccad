// The part of the coordinator's state that a broker with a partial copy of the metadata log receives.
#include "jackdaw/coordinator/views/state_transfer.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "jackdaw/protocol/coordinator_partition.hpp"

namespace jackdaw::coordinator {
namespace {

class state_transfer_test : public ::testing::Test {
 protected:
  void commit(const std::string& group, std::int64_t at, const std::string& topic = "t") {
    metadata::committed_offset o;
    o.topic = topic;
    o.partition = partition_id{0};
    o.offset = offset{at};
    source.replay(metadata::offsets_committed{group, {o}});
  }
  void store_transaction(const std::string& id,
                         metadata::transaction_state state = metadata::transaction_state::empty) {
    metadata::transaction_stored t;
    t.transactional_id = id;
    t.state = state;
    source.replay(t);
  }
  changed_names transfer(const state_filter& filter, const group_table* base = nullptr) {
    auto changed = replay_state(encode_state({source, *image}, filter, base), copy);
    EXPECT_TRUE(changed.has_value());
    return changed ? *changed : changed_names();
  }

  metadata::image_ptr image = metadata::image::empty();
  group_table source;
  group_table copy;
};

TEST_F(state_transfer_test, updates_contain_exactly_the_changed_names) {
  const state_filter all{.include_groups = true, .include_transactions = true};
  for (int i = 0; i < 5000; ++i) commit(std::to_string(i), i);
  store_transaction("0");
  EXPECT_GT(encode_state({source, *image}, all, nullptr).size(), 1U);
  transfer(all);
  for (int round = 0; round < 50; ++round) {
    const auto base = source.share();
    std::set<std::string> groups;
    for (int i = 0; i < round; ++i) {
      // Changes, additions and removals, which rotate the tree.
      const auto name = std::to_string((round * 977 + i * 131) % 6000);
      if (i % 3 == 0 && source.find(name) != nullptr) {
        source.replay(metadata::group_removed{name, false});
      } else {
        commit(name, round, "other");
      }
      groups.insert(name);
    }
    source.replay(metadata::transaction_removed{std::to_string(round)});
    store_transaction(std::to_string(round + 1));
    const auto changed = transfer(all, &base);
    EXPECT_EQ(changed.groups, groups);
    EXPECT_EQ(changed.transactions, (std::set{std::to_string(round), std::to_string(round + 1)}));
    ASSERT_TRUE(copy == source) << round;
  }
}

TEST_F(state_transfer_test, updates_omit_unchanged_offsets) {
  const state_filter all{.include_groups = true};
  for (int i = 0; i < 1000; ++i) commit("wide", i, std::to_string(i));
  transfer(all);
  auto base = source.share();
  commit("wide", 5000, "7");
  commit("wide", 1, "new");
  EXPECT_LT(encode_state({source, *image}, all, &base).at(0).size(), 200U);
  transfer(all, &base);
  EXPECT_TRUE(copy == source);

  base = source.share();
  commit("wide", 5001, "7");
  source.replay(metadata::offsets_removed{"wide", {{"8", partition_id{0}}}, std::nullopt});
  transfer(all, &base);
  EXPECT_TRUE(copy == source);
}

TEST_F(state_transfer_test, one_large_group_is_split_into_bounded_pages) {
  for (int i = 0; i < 500; ++i) {
    metadata::committed_offset o;
    o.topic = "t";
    o.partition = partition_id{i};
    o.offset = offset{i};
    o.metadata = std::to_string(i) + std::string(4000, 'm');
    source.replay(metadata::offsets_committed{"wide", {o}});
  }
  const auto pages = encode_state({source, *image}, {.include_offsets = true}, nullptr);
  EXPECT_GT(pages.size(), 1U);
  // A page ends after the record that fills it, and a record has up to 256 offsets.
  for (const auto& page : pages) EXPECT_LT(page.size(), 512U * 1024 + 256 * 4100);
  ASSERT_TRUE(replay_state(pages, copy).has_value());
  EXPECT_TRUE(copy == source);
}

TEST_F(state_transfer_test, selects_committable_transactions) {
  store_transaction("idle");
  store_transaction("open", metadata::transaction_state::ongoing);
  store_transaction("prepared", metadata::transaction_state::prepare_commit);
  store_transaction("aborting", metadata::transaction_state::prepare_abort);
  EXPECT_EQ(transfer({.include_transactions = true, .only_committable = true}).transactions,
            (std::set<std::string>{"aborting", "open", "prepared"}));
}

TEST_F(state_transfer_test, selects_the_groups_of_one_partition) {
  for (int i = 0; i < 20; ++i) commit(std::to_string(i), i);
  transfer({.include_groups = true, .partition = partition_id{1}, .partition_count = 3});
  for (const auto& [name, entry] : source.groups())
    EXPECT_EQ(copy.find(name) != nullptr, protocol::coordinator_partition(name, 3) == partition_id{1}) << name;
}

TEST_F(state_transfer_test, selects_offsets_by_topic) {
  commit("both", 1);
  commit("both", 2, "other");
  commit("unrelated", 3, "other");
  EXPECT_EQ(transfer({.include_offsets = true, .topic = "t"}).groups, std::set<std::string>{"both"});
  ASSERT_NE(copy.find("both"), nullptr);
  ASSERT_EQ(copy.find("both")->offsets().size(), 1U);
  EXPECT_EQ(copy.find("both")->offsets().begin().value().offset, offset{1});
}

}  // namespace
}  // namespace jackdaw::coordinator
