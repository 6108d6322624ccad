#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/protocol/messages/group_metadata_key.hpp"
#include "jackdaw/protocol/messages/share_group_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_group_state_partition_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_snapshot_key.hpp"
#include "jackdaw/protocol/messages/share_snapshot_value.hpp"
#include "jackdaw/protocol/messages/share_update_value.hpp"
#include "state_fixture.hpp"

namespace jackdaw::migration {
namespace {

class migrated_share_groups : public state_fixture {
 protected:
  migrated_share_groups() {
    group_record(coordinator::record_kind::share_group,
                 coordinator::value_of(protocol::share_group_metadata_value{6, 0, {}}));
  }
  void group_record(coordinator::record_kind type, std::optional<bytes_view> value) {
    append(state_topic::offsets, coordinator::key_of(type, protocol::group_metadata_key{"g"}), value);
  }
  static std::vector<std::byte> key(std::int16_t type) {
    return coordinator::prefixed(type, protocol::share_snapshot_key{"g", orders, partition_id{0}}, 0);
  }
  void snapshot(int start) {
    protocol::share_snapshot_value value;
    value.state_epoch = 900;
    value.start_offset = offset{start};
    value.state_batches.push_back({offset{10}, offset{19}, 0, 1, {}});
    append(state_topic::shares, key(0), coordinator::value_of(value));
  }
  void acknowledge(int start, const std::vector<std::pair<int, int>>& ranges) {
    protocol::share_update_value value;
    value.start_offset = offset{start};
    for (const auto& [first, last] : ranges) value.state_batches.push_back({offset{first}, offset{last}, 2, 2, {}});
    append(state_topic::shares, key(1), coordinator::value_of(value));
  }
  const coordinator::stored_share_group* group() const {
    return coordinator::stored_as<coordinator::stored_share_group>(table.find("g"));
  }
  std::string progress() {
    import_logs();
    if (group() == nullptr || group()->partitions().empty()) return "none";
    const auto& p = *group()->partitions().begin().value();
    auto text = fmt::format("start={} complete={}", p.start.value(), p.complete_count);
    for (const auto& b : p.batches)
      text += fmt::format(" {}-{}:{}", b.first.value(), b.last.value(), static_cast<int>(b.state));
    return text;
  }
};

TEST_F(migrated_share_groups, updates_change_the_last_snapshot) {
  acknowledge(3, {{30, 31}});  // its snapshot was pruned
  snapshot(10);
  acknowledge(-1, {{17, 21}, {14, 14}, {18, 18}});
  EXPECT_EQ(progress(), "start=10 complete=6 10-13:0 14-14:2 15-16:0 17-21:2");
  acknowledge(16, {});
  EXPECT_EQ(progress(), "start=16 complete=5 16-16:0 17-21:2");
  snapshot(2);
  EXPECT_EQ(progress(), "start=2 complete=0 10-19:0");
  append(state_topic::shares, key(0), std::nullopt);
  EXPECT_EQ(progress(), "none");
}

TEST_F(migrated_share_groups, an_invalid_update_blocks_until_the_next_snapshot) {
  snapshot(10);
  acknowledge(-1, {{15, 12}});
  import_logs();
  EXPECT_EQ(codes(), "invalid_state_record!");
  snapshot(10);
  import_logs();
  EXPECT_EQ(codes(), "");
}

TEST_F(migrated_share_groups, interrupted_deletions_are_completed) {
  snapshot(10);
  protocol::share_group_state_partition_metadata_value value;
  value.deleting_topics.push_back({orders, "orders", {}});
  group_record(coordinator::record_kind::share_partitions, coordinator::value_of(value));
  EXPECT_EQ(progress(), "none");
  group_record(coordinator::record_kind::share_partitions, std::nullopt);
  group_record(coordinator::record_kind::share_group, std::nullopt);
  EXPECT_EQ(progress(), "none");
}

TEST_F(migrated_share_groups, the_export_keeps_members_and_progress_and_caps_the_state_epoch) {
  snapshot(10);
  acknowledge(11, {{14, 14}});
  const auto before = progress();
  const metadata::share_member member{"m", "rack", "client", "/host", {"absent", "orders"}};
  const metadata::group_change joined{"g", metadata::share_group_change{{{7, 7, {1000}}, {member}, {}}}};
  table.replay(metadata::group_changed{std::make_shared<metadata::group_change>(joined)});
  export_and_import();
  EXPECT_EQ(progress(), before);
  EXPECT_EQ(group()->head(), (metadata::share_group_head{7, 7, {1000}}));
  EXPECT_EQ(*group()->members().begin().value(), member);
  EXPECT_EQ(group()->partitions().begin().value()->state_epoch, 7);
}

}  // namespace
}  // namespace jackdaw::migration
