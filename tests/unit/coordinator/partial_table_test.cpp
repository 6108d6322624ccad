// The group table of a node with a partial copy of the metadata log.
#include <gtest/gtest.h>

#include "jackdaw/coordinator/group_table.hpp"
#include "jackdaw/coordinator/runtime/session_report.hpp"
#include "jackdaw/metadata/group_changes.hpp"

namespace jackdaw::coordinator {
namespace {

class partial_table : public ::testing::Test {
 protected:
  static metadata::committed_offset some_offset() {
    return {"t", uuid{1, 1}, partition_id{0}, offset{5}, leader_epoch{3}, "", timestamp_ms{1}};
  }
  template <class Change>
  static metadata::record changed(const std::string& group, const Change& change) {
    return metadata::group_changed{
        std::make_shared<const metadata::group_change>(metadata::group_change{group, change})};
  }
  static std::vector<metadata::record> history() {
    metadata::group_stored classic;
    classic.group = "classic";
    classic.members.emplace_back().member_id = "m";
    metadata::consumer_group_change consumers;
    consumers.members.emplace_back().member_id = "m";
    metadata::share_group_change shares;
    shares.group.members.emplace_back().member_id = "m";
    metadata::transaction_stored transaction;
    transaction.transactional_id = "tx";
    return {classic,
            metadata::offsets_committed{"classic", {some_offset()}},
            changed("consumer", consumers),
            transaction,
            metadata::offsets_pending{"consumer", producer_id{7}, {some_offset()}},
            changed("share", shares),
            metadata::offsets_committed{"standalone", {some_offset()}}};
  }

  partial_table() {
    for (const auto& r : history()) full_.replay(r);
  }

  group_table full_;
};

TEST_F(partial_table, has_members_but_no_offsets_or_transactions) {
  const auto partial = full_.partial_copy();
  EXPECT_TRUE(partial.is_partial());
  EXPECT_FALSE(full_.is_partial());
  EXPECT_EQ(partial.groups().size(), 3U);
  EXPECT_EQ(partial.occupied().size(), 3U);
  for (const auto& [name, entry] : partial.groups())
    EXPECT_TRUE(entry->offsets().empty() && entry->pending().empty()) << name;
  EXPECT_TRUE(partial.transactions().all().empty());
}

TEST_F(partial_table, is_the_same_whenever_the_node_became_partial) {
  const auto records = history();
  for (std::size_t from = 0; from < records.size(); ++from) {
    group_table table;
    for (std::size_t i = 0; i < records.size(); ++i) {
      if (i == from) table = table.partial_copy();
      EXPECT_TRUE(table.replay(records[i]));
    }
    EXPECT_TRUE(table == full_.partial_copy()) << from;
  }
}

// A new leader sends whole entries until it knows that the copy is partial.
TEST_F(partial_table, ignores_an_unchanged_offset_that_it_lacks) {
  auto partial = full_.partial_copy();
  auto unchanged = some_offset();
  unchanged.is_unchanged = true;
  EXPECT_TRUE(partial.replay_committed(metadata::offsets_committed{"classic", {unchanged}}));
  EXPECT_TRUE(partial.take_broken().empty());
  EXPECT_TRUE(partial == full_.partial_copy());
}

TEST_F(partial_table, session_reports_reach_a_partial_copy) {
  session_report report{std::chrono::seconds(3), {}};
  report.changes[member_key("classic", "m")] = std::chrono::seconds(9);
  auto payload = payload_of(report);
  EXPECT_FALSE(metadata::partial_copy_of(payload));
  const auto records = metadata::encode(history(), metadata::offset_encoding::packed);
  payload.insert(payload.end(), records.begin(), records.end());
  metadata::attach_events(payload, as_bytes("events"));
  const auto partial = metadata::partial_copy_of(payload);
  ASSERT_TRUE(partial);
  EXPECT_TRUE(session_report_in(*partial) == report);
}

}  // namespace
}  // namespace jackdaw::coordinator
