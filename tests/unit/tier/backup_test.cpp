#include "jackdaw/tier/backup_removal.hpp"
#include "stored_log.hpp"

namespace jackdaw::tier {
namespace {

struct backups : stored_log {
  backup_state state{leader_epoch{1}};
  backed_up_log local{offset{0}, offset{1000}};
  log::leader_epochs epochs;
  std::int64_t checkpoints = 0;

  backups() {
    epochs.assign(leader_epoch{1}, offset{0});
    elect(1);
  }
  void elect(std::int32_t epoch) {
    state = backup_state(leader_epoch{epoch});
    state.load(list_backup(store, where).value(), local, epochs);
    own_epoch = leader_epoch{epoch};
  }
  // Returns the chain.
  std::string back_up(std::int64_t end, std::int64_t cleaned_to = 0, std::uint32_t size_bytes = 1) {
    const auto plan = state.plan(local, 7);
    auto target = where;
    target.backup_chain = plan.chain;
    segment_index index;
    index.range = {.base = plan.to,
                   .end = offset{end},
                   .root = where.own_root(),
                   .upload_epoch = own_epoch,
                   .last_epoch = *epochs.epoch_at(offset{end - 1}),
                   .id = metadata::upload_id{++last_id},
                   .size_bytes = size_bytes,
                   .retention_timestamp = {end}};
    index.chunks = {{offset{end}, 0, size_bytes}};
    index.previous_epoch = plan.last_epoch;
    index.cleaned_to = std::max(offset{cleaned_to}, state.cleaned_before(plan));
    if (index.cleaned_to > index.range.end) index.cleaned_epoch = *epochs.epoch_at(index.cleaned_to - 1);
    index.removals = plan.source.value_or(protocol::removal_mark{});
    state.planned(offset{end}, index.range.last_epoch);
    store.objects[key_of(target, index.range, object_kind::log)].resize(size_bytes);
    EXPECT_TRUE(store_index(store, target, index, {}));
    state.uploaded(plan, index);
    return plan.chain;
  }
  log_sample sample(std::int64_t end, std::int64_t restorable = -1) {
    log_sample out;
    out.start = local.start;
    out.end = offset{end};
    state.sample(out, checkpoint_id{++checkpoints}, checkpoint_id{restorable});
    return out;
  }
  // The ends of the segments that restore the range from the newest chain.
  std::optional<std::vector<std::int64_t>> restore(std::int64_t start, std::int64_t end) {
    const auto chains = load_backup_chains(store, where).value();
    const auto segments = segments_for(chains.at(0), offset{start}, offset{end});
    if (!segments) return std::nullopt;
    std::vector<std::int64_t> ends;
    for (const auto& index : *segments) ends.push_back(index.range.end.value());
    return ends;
  }
  // Completes a checkpoint and applies the deletion that is due. Returns the ends of the remaining .log objects.
  std::vector<std::int64_t> delete_due(const backup_removal_rules& rules) {
    sample(state.stored().to.value());
    sample(state.stored().to.value(), checkpoints);
    if (const auto deletion = state.due_deletion()) {
      const auto removal = plan_backup_removal(store, where, *deletion, rules).value();
      for (const auto& range : removal.to_mark)
        EXPECT_TRUE(put_bytes(store, range_mark_key(where, range.chain, range.base, range.end), {}));
      for (const auto& key : removal.objects) store.objects.erase(key);
      state.deleted(*deletion);
    }
    std::vector<std::int64_t> ends;
    for (const auto& [key, content] : store.objects) {
      if (key.ends_with(".log")) ends.push_back(parse_backup_key(key).value().name.end.value());
    }
    return ends;
  }

  leader_epoch own_epoch;
};

using backup_ends = std::vector<std::int64_t>;

TEST_F(backups, restore_needs_contiguous_offsets_up_to_the_compaction) {
  back_up(10, 25);
  back_up(20);
  back_up(30);
  EXPECT_EQ(restore(5, 25), (backup_ends{10, 20, 30}));
  EXPECT_FALSE(restore(0, 24));
  EXPECT_FALSE(restore(0, 31));
  local.start = offset{35};
  back_up(40);
  EXPECT_FALSE(restore(0, 40));
  EXPECT_EQ(restore(35, 36), backup_ends{40});
}

TEST_F(backups, new_leader_continues_and_ignores_late_objects) {
  const auto chain = back_up(10);
  auto stale = state;
  elect(2);
  EXPECT_EQ(back_up(20), chain);
  state = stale;
  own_epoch = leader_epoch{1};
  back_up(30);
  elect(3);
  EXPECT_EQ(state.stored().to, offset{20});
  back_up(40);
  EXPECT_EQ(restore(0, 40), (backup_ends{10, 20, 40}));
}

TEST_F(backups, new_leader_replaces_a_chain_that_does_not_match) {
  auto chain = back_up(10);
  const auto is_replaced = [&](std::int32_t epoch, std::int64_t end, std::int64_t cleaned_to = 0) {
    elect(epoch);
    const auto next = back_up(end, cleaned_to);
    return std::exchange(chain, next) < next;
  };
  local.end = offset{9};
  EXPECT_TRUE(is_replaced(2, 9));
  local.end = offset{1000};
  epochs.assign(leader_epoch{3}, offset{5});
  EXPECT_TRUE(is_replaced(3, 10, 20));
  epochs.assign(leader_epoch{4}, offset{15});
  EXPECT_TRUE(is_replaced(4, 10, 20));  // the incomplete copy depends on lost records
  EXPECT_FALSE(is_replaced(5, 30));
  EXPECT_EQ(restore(0, 30), (backup_ends{10, 30}));
}

TEST_F(backups, new_leader_continues_a_copy_under_the_same_removal_mark) {
  local.removals = {offset{25}, 1};
  const auto chain = back_up(10, 30);
  elect(2);
  EXPECT_EQ(back_up(20), chain);
  local.removals.id = -1;
  const auto assumed = back_up(10);
  elect(3);
  EXPECT_GT(back_up(10), assumed);
}

TEST_F(backups, finds_chains_with_lost_records) {
  back_up(10);
  const auto lost = [&] { return chains_with_lost_records(list_backup(store, where).value(), local, epochs).size(); };
  EXPECT_EQ(lost(), 0U);
  local.start = offset{20};
  EXPECT_EQ(lost(), 0U);
  local.can_expire = false;
  EXPECT_EQ(lost(), 1U);
  local = {offset{0}, offset{9}};
  EXPECT_EQ(lost(), 1U);
  local.end = offset{1000};
  epochs.assign(leader_epoch{2}, offset{5});
  elect(2);
  back_up(20);
  EXPECT_EQ(lost(), 1U);  // although the newest chain matches
}

TEST_F(backups, abandoned_chain_is_deleted_unless_it_was_reported) {
  sample(20);
  local.removals = {offset{25}, 1};
  const auto first = back_up(10);
  EXPECT_EQ(sample(20).stored_to, offset{0});
  local.removals.id = 2;
  back_up(20);
  EXPECT_EQ(sample(30).stored_to, offset{20});
  local.removals.id = 3;
  back_up(10);
  sample(30);
  const auto deletion = state.due_deletion().value();
  for (const auto& [key, content] : store.objects) {
    const auto object = parse_backup_key(key).value();
    EXPECT_EQ(deletion.selects(object, own_epoch), object.chain == first);
  }
  state.deleted(deletion);
  EXPECT_FALSE(state.due_deletion());
}

TEST_F(backups, removal_beyond_the_end_starts_a_chain) {
  local.removals = {offset{25}, 1};
  const auto chain = back_up(10);
  EXPECT_EQ(back_up(20), chain);
  local.removals = {offset{25}, 2};
  const auto second = back_up(30);
  EXPECT_GT(second, chain);
  local.removals = {offset{30}, 3};
  EXPECT_EQ(back_up(40), second);
}

TEST_F(backups, wasteful_chain_is_deleted_once_its_successor_is_restorable) {
  constexpr auto large = static_cast<std::uint32_t>(backup_slack_bytes + 1);
  const auto first = back_up(10, 0, large);
  sample(20);
  const auto second = back_up(20, 20, large);
  EXPECT_GT(second, first);
  sample(30);
  EXPECT_EQ(back_up(30), second);
  sample(30, 1);
  EXPECT_FALSE(state.due_deletion());
  sample(30, 2);
  const auto deletion = state.due_deletion().value();
  for (const auto& [key, content] : store.objects) {
    const auto object = parse_backup_key(key).value();
    EXPECT_EQ(deletion.selects(object, own_epoch), object.chain == first);
    EXPECT_FALSE(deletion.selects(object, leader_epoch{0}));
  }
  state.deleted(deletion);
  EXPECT_FALSE(state.due_deletion());
  EXPECT_GT(back_up(40), second);
}

TEST_F(backups, purged_records_stay_until_a_later_checkpoint_is_restorable) {
  sample(10);
  back_up(10);
  local.start = offset{15};
  back_up(20);
  const auto report = sample(20);
  EXPECT_EQ(std::pair(report.stored_from, report.stored_to), std::pair(offset{0}, offset{10}));
  EXPECT_EQ(sample(20, 1).stored_from, offset{15});
  EXPECT_FALSE(state.due_deletion());
  sample(20, 2);
  EXPECT_EQ(state.due_deletion().value().start, offset{15});
}

TEST_F(backups, unexplained_log_start_keeps_objects_and_continues_the_chain) {
  const auto chain = back_up(10);
  for (const std::int64_t end : {20, 30, 40, 50}) back_up(end);
  local.start = offset{25};
  elect(2);
  local.start = offset{40};
  backup_removal_rules rules{.own_epoch = own_epoch, .first_start = offset{25}, .retention_ms = 85, .now = {100}};
  EXPECT_EQ(delete_due(rules), (backup_ends{20, 30, 50}));  // 10 has expired, and this leader deleted 40
  EXPECT_FALSE(restore(10, 20));
  elect(3);
  EXPECT_EQ(back_up(60), chain);
  EXPECT_EQ(restore(40, 60), (backup_ends{50, 60}));

  local.removals = {offset{65}, 1};
  EXPECT_GT(back_up(70), chain);
  rules.own_epoch = own_epoch;
  rules.first_start = offset{40};
  EXPECT_EQ(delete_due(rules), (backup_ends{20, 30, 70}));  // although their chain is replaced
}

TEST_F(backups, retention_of_a_protected_mirror_does_not_skip_the_grace_period) {
  for (const std::int64_t end : {10, 20, 30}) back_up(end);
  log::log_config by_time;
  by_time.retention_ms = 1;
  log::log_config by_size;
  by_size.retention_bytes = 1;
  for (auto config : {by_time, by_size}) {
    backup_removal_rules rules{.own_epoch = own_epoch, .first_start = offset{20}, .now = {100}};
    rules.set_retention(config, 1);
    const auto expired = plan_backup_removal(store, where, {offset{20}}, rules).value();
    EXPECT_EQ(expired.objects.size(), 4U);  // two segments and their indexes
    EXPECT_TRUE(expired.to_mark.empty());

    config.is_mirror = true;
    rules.set_retention(config, 1);
    const auto kept = plan_backup_removal(store, where, {offset{20}}, rules).value();
    EXPECT_TRUE(kept.objects.empty());
    ASSERT_EQ(kept.to_mark.size(), 1U);
    EXPECT_EQ(kept.to_mark[0].wait, deletion_wait::grace);
    EXPECT_EQ(kept.to_mark[0].end, offset{20});
  }
}

TEST_F(backups, kept_chain_is_queued_for_the_grace_period_once_it_is_replaced) {
  const auto chain = back_up(10);
  back_up(20);
  const auto keep_mark = keep_mark_key(where, chain);
  ASSERT_TRUE(put_bytes(store, keep_mark, {}));
  elect(2);
  EXPECT_EQ(delete_due({.own_epoch = own_epoch}), (backup_ends{10, 20}));
  EXPECT_TRUE(store.objects.contains(keep_mark));
  const auto next = back_up(5);
  const auto removal = plan_backup_removal(store, where, {offset{0}, next}, {.own_epoch = own_epoch}).value();
  ASSERT_EQ(removal.to_mark.size(), 1U);
  EXPECT_EQ(removal.to_mark[0].wait, deletion_wait::grace);
  EXPECT_EQ(delete_due({.own_epoch = own_epoch}), (backup_ends{10, 20, 5}));
  EXPECT_FALSE(store.objects.contains(keep_mark));
  EXPECT_EQ(plan_range_removal(store, where.roots.back(), removal.to_mark).value().objects.size(), 4U);
}

TEST_F(backups, retention_bytes_explains_the_log_start) {
  back_up(10);
  back_up(20);
  local.start = offset{10};
  elect(2);
  EXPECT_EQ(delete_due({.own_epoch = own_epoch, .first_start = local.start, .exceeds_retention_bytes = true}),
            backup_ends{20});
}

TEST_F(backups, missing_objects_start_a_chain) {
  const auto chain = back_up(10);
  back_up(20);
  EXPECT_TRUE(state.verify(list_backup(store, where).value()));
  store.objects.erase(store.objects.begin());
  EXPECT_FALSE(state.verify(list_backup(store, where).value()));
  EXPECT_EQ(sample(20).stored_to, offset{0});
  EXPECT_GT(back_up(20), chain);
}

TEST_F(backups, other_keys_are_not_backup_objects) {
  back_up(10);
  const auto key = store.objects.begin()->first;
  const auto slash = key.rfind('/');
  EXPECT_TRUE(parse_backup_key(key));
  for (const auto& other : {key + ".copy", "copy/" + key, key.substr(0, slash) + "-copy" + key.substr(slash)})
    EXPECT_FALSE(parse_backup_key(other)) << other;
}

}  // namespace
}  // namespace jackdaw::tier
