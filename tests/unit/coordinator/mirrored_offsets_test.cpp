// The offsets that a cluster link copies never replace progress made in this cluster.
#include "jackdaw/coordinator/offsets/mirrored_offsets.hpp"

#include "coordinator_fixture.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::coordinator::mirrored_offsets_test {
namespace {

using group_names = std::vector<std::string_view>;

constexpr uuid link_id{5, 5};
constexpr uuid mirror_id{1, 1};

// "t" is a mirror of the link "dr", with one partition at leader epoch 1000.
class mirrored_offsets : public coordinator_fixture {
 protected:
  mirrored_offsets() { publish(); }

  void publish() {
    metadata::partition_state state;
    state.leader_epoch = leader_epoch{1000};
    const auto link = std::make_shared<metadata::cluster_link>(metadata::cluster_link{link_id, "source", {}});
    const auto image = metadata::image_from_snapshot(
        {}, {metadata::topic_created{"t", mirror_id}, metadata::partition_created{mirror_id, partition_id{0}, state},
             metadata::link_changed{"dr", link},
             metadata::mirror_changed{mirror_id, std::make_shared<metadata::mirror_topic>(mirror)}});
    core->groups.cluster_changed(image.value(), true);
  }
  static protocol::mirror_offsets_request source_offset(std::int64_t value) {
    protocol::mirror_offsets_request r;
    r.name = "dr";
    r.link_id = link_id;
    r.groups.push_back({"g", {{mirror_id, 0, offset{value}, leader_epoch{7}, "m", no_offset, {}}}, {}});
    return r;
  }
  // Returns the skipped groups. The records stay in flight.
  group_names send(protocol::mirror_offsets_request r) {
    offset_mirroring job(std::move(r));
    while (!job.is_done()) {
      coordinator_effects out;
      job.step(core->groups, ++last, now, out);
      take(out);
    }
    conflicts = job.conflicts();
    held = job.held_groups();
    return job.skipped_groups();
  }
  group_names copy(std::int64_t value) {
    auto skipped = send(source_offset(value));
    store();
    EXPECT_EQ(outcome(last), error_code::none);
    return skipped;
  }
  stored_offset stored() const { return *table.find("g")->offsets().find(offset_key{"t", partition_id{0}}); }

  // The state of the share group "s".
  metadata::share_partition_change share_state() const {
    return *stored_as<stored_share_group>(table.find("s"))->find(share_partition_key{mirror_id, partition_id{0}});
  }
  void reset_share_group(std::int64_t start) {
    coordinator_effects out;
    core->share.alter_offsets("s", {{mirror_id, partition_id{0}, offset{start}}}, ++last, now, out);
    take(out);
    store();
  }

  metadata::mirror_topic mirror{"dr", link_id, "source", {}};
  std::vector<offset_mirroring::conflict> conflicts;
  group_names held;
};

TEST_F(mirrored_offsets, advance_only_to_the_log_start_while_they_are_held) {
  const auto hold = [this](std::int64_t value, std::int64_t log_start) {
    auto request = source_offset(value);
    request.is_held = true;
    request.groups[0].offsets[0].log_start_offset = offset{log_start};
    send(std::move(request));
    store();
    return stored().offset.value();
  };
  EXPECT_EQ(hold(20, 3), 3);
  copy(10);
  EXPECT_EQ(hold(20, 3), 10);
  EXPECT_EQ(held, group_names{"g"});
  EXPECT_EQ(hold(20, 12), 12);
  EXPECT_EQ(hold(5, 3), 5);
  EXPECT_EQ(held, group_names{});
}

TEST_F(mirrored_offsets, follow_the_source_in_both_directions_after_a_snapshot) {
  EXPECT_EQ(copy(10), group_names{});
  EXPECT_EQ(stored().leader_epoch.value(), 7);
  EXPECT_EQ(stored().metadata, "m");
  group_table loaded;
  table.for_each_record([&loaded](const metadata::record& r) { loaded.replay(r); });
  core.reset();
  table = loaded;
  lead();
  publish();
  copy(4);
  EXPECT_EQ(committed("g", 0), 4);
}

TEST_F(mirrored_offsets, never_replace_a_local_commit_even_if_it_is_in_flight) {
  copy(10);
  commit(commit_of("g", 0, 12));
  EXPECT_EQ(copy(20), group_names{"g"});
  EXPECT_EQ(copy(30), group_names{"g"});
  EXPECT_EQ(committed("g", 0), 12);
}

TEST_F(mirrored_offsets, skip_a_group_with_members) {
  join(request(""), "a");
  EXPECT_EQ(copy(10), group_names{"g"});
  EXPECT_EQ(committed("g", 0), std::nullopt);
}

TEST_F(mirrored_offsets, report_both_offsets_of_a_skipped_group) {
  copy(10);
  EXPECT_TRUE(conflicts.empty());
  join(request(""), "a");
  copy(10);
  ASSERT_EQ(conflicts.size(), 1U);
  EXPECT_EQ(conflicts[0].local_offset, conflicts[0].offset_at_source);
  copy(20);
  ASSERT_EQ(conflicts.size(), 1U);
  EXPECT_EQ(conflicts[0].local_offset, offset{10});
  EXPECT_EQ(conflicts[0].offset_at_source, offset{20});
}

TEST_F(mirrored_offsets, are_not_stored_by_a_dry_run) {
  auto dry_run = source_offset(10);
  dry_run.link_id = {};
  dry_run.validate_only = true;
  send(dry_run);
  EXPECT_EQ(outcome(last), error_code::none);
  EXPECT_TRUE(in_flight.empty());
}

TEST_F(mirrored_offsets, stop_when_the_topic_is_promoted) {
  copy(10);
  mirror.state = metadata::mirror_state::promoted;
  publish();
  copy(20);
  EXPECT_EQ(committed("g", 0), 10);
}

TEST_F(mirrored_offsets, are_rewritten_only_to_prevent_their_expiry) {
  copy(10);
  send(source_offset(10));
  EXPECT_TRUE(in_flight.empty());
  now.wall.value += settings.offsets_retention_ms / 2;
  copy(10);
  EXPECT_EQ(stored().committed_at, now.wall);
}

TEST_F(mirrored_offsets, reject_a_stale_link_or_coordinator) {
  auto stale = source_offset(10);
  stale.link_id = {5, 6};
  send(stale);
  EXPECT_EQ(outcome(last), error_code::resource_not_found);
  stale.coordinator_id = broker_id{2};
  send(stale);
  EXPECT_EQ(outcome(last), error_code::not_coordinator);
  EXPECT_TRUE(in_flight.empty());
}

TEST_F(mirrored_offsets, drop_invalid_values_from_the_source) {
  auto invalid = source_offset(10);
  auto& offsets = invalid.groups[0].offsets;
  offsets[0].committed_leader_epoch = leader_epoch{1001};
  offsets[0].metadata = "\xff";
  offsets.push_back({mirror_id, 1, offset{5}, {}, "", no_offset, {}});
  offsets.push_back({mirror_id, 0, offset{-7}, {}, "", no_offset, {}});
  offsets.push_back({uuid{9, 9}, 0, offset{5}, {}, "", no_offset, {}});
  send(invalid);
  store();
  EXPECT_EQ(table.find("g")->offsets().size(), 1U);
  EXPECT_EQ(committed("g", 0), 10);
  EXPECT_EQ(stored().leader_epoch, leader_epoch{});
  EXPECT_EQ(stored().metadata, "");
}

TEST_F(mirrored_offsets, a_recopy_rewinds_offsets_beyond_a_truncation_and_keeps_them_local) {
  commit(commit_of("g", 0, 50));
  commit(commit_of("below", 0, 30));
  store();
  auto rewinding = source_offset(0);
  rewinding.groups.clear();
  rewinding.rewinds.push_back({mirror_id, 0, offset{40}, {}});
  for (const bool validate_only : {true, false}) {
    rewinding.validate_only = validate_only;
    EXPECT_TRUE(send(rewinding).empty());
    store();
    EXPECT_EQ(committed("g", 0), validate_only ? 50 : 40);
  }
  EXPECT_EQ(committed("below", 0), 30);
  EXPECT_EQ(copy(10), group_names{"g"});
}

TEST_F(mirrored_offsets, a_share_group_is_rewound_before_a_recopy_or_a_failback) {
  const auto state = [this] {
    return *stored_as<stored_share_group>(table.find("s"))->find(share_partition_key{mirror_id, partition_id{0}});
  };
  const auto rewind_to = [this](std::int64_t end, bool validate_only) {
    auto rewinding = source_offset(0);
    rewinding.groups.clear();
    rewinding.rewinds.push_back({mirror_id, 0, offset{end}, {}});
    rewinding.validate_only = validate_only;
    EXPECT_TRUE(send(rewinding).empty());
    store();
    return conflicts.size();
  };
  coordinator_effects out;
  core->share.alter_offsets("s", {{mirror_id, partition_id{0}, offset{50}}}, ++last, now, out);
  take(out);
  store();
  EXPECT_EQ(rewind_to(50, false), 0U);
  const auto before = state();
  EXPECT_EQ(before.start.value(), 50);
  EXPECT_EQ(rewind_to(40, true), 1U);
  EXPECT_TRUE(state() == before);
  rewind_to(40, false);
  EXPECT_EQ(state().start.value(), 40);
  EXPECT_GT(state().state_epoch, before.state_epoch);

  // An acknowledgment beyond the limit would hide the new record at that offset.
  auto written = state();
  written.what = metadata::share_partition_change::kind::written;
  written.batches = {{offset{45}, offset{45}, metadata::share_record_state::acknowledged, 1}};
  coordinator_effects acknowledged;
  core->share.write("s", {written}, ++last, acknowledged);
  take(acknowledged);
  store();
  mirror.state = metadata::mirror_state::promoted;
  publish();
  EXPECT_EQ(rewind_to(45, false), 1U);
  EXPECT_EQ(state().start.value(), 40);
  EXPECT_TRUE(state().batches.empty());
}

TEST_F(mirrored_offsets, a_recopy_fences_delayed_acknowledgments_of_the_old_copy) {
  reset_share_group(30);
  auto delayed = share_state();
  delayed.what = metadata::share_partition_change::kind::written;
  delayed.start = offset{50};
  auto rewinding = source_offset(0);
  rewinding.groups.clear();
  rewinding.rewinds.push_back({mirror_id, 0, offset{40}, {}});
  send(rewinding);
  store();
  coordinator_effects out;
  core->share.write("s", {delayed}, ++last, out);
  take(out);
  store();
  EXPECT_EQ(share_state().start.value(), 30);
}

TEST_F(mirrored_offsets, the_first_leader_after_a_failback_rewinds_only_earlier_share_state) {
  const auto start_for_leader = [this](std::int32_t epoch) {
    auto partition = share_state();
    partition.leader_epoch = leader_epoch{epoch};
    coordinator_effects out;
    core->share.begin_to_lead("s", {partition}, ++last, out);
    take(out);
    store();
    return share_state().start.value();
  };
  reset_share_group(50);
  mirror.fork_epoch = leader_epoch{900};
  mirror.forks.push_back({leader_epoch{0}, offset{40}});
  publish();
  EXPECT_EQ(start_for_leader(899), 50);
  EXPECT_EQ(start_for_leader(1000), 40);
  mirror.fork_epoch = leader_epoch{2000};
  publish();
  reset_share_group(60);
  EXPECT_EQ(start_for_leader(3000), 60);
}

TEST_F(mirrored_offsets, a_failback_rewinds_and_replaces_only_earlier_local_commits) {
  for (int i = 0; i < 300; ++i) commit(commit_of("beyond" + std::to_string(i), 0, 50));
  commit(commit_of("below", 0, 30));
  commit(commit_of("g", 0, 30));
  store();
  now.wall.value += 1000;
  mirror.since = now.wall;
  mirror.forks.push_back({leader_epoch{0}, offset{40}});
  publish();
  commit(commit_of("later", 0, 60));
  auto rewinding = source_offset(45);
  rewinding.rewind_to_forks = true;
  send(rewinding);
  store();
  for (int i = 0; i < 300; ++i) EXPECT_EQ(committed("beyond" + std::to_string(i), 0), 40) << i;
  EXPECT_EQ(committed("below", 0), 30);
  EXPECT_EQ(committed("later", 0), 60);
  EXPECT_EQ(committed("g", 0), 45);
}

}  // namespace
}  // namespace jackdaw::coordinator::mirrored_offsets_test
