#include "consistent_point.hpp"

#include "jackdaw/metadata/group_changes.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/tier/discovery.hpp"

namespace jackdaw::restore {
namespace {

TEST_F(consistent_point, uses_the_newest_checkpoint_whose_records_are_uploaded) {
  using enum metadata::transaction_state;
  for (const int base : {0, 10, 20}) segment(orders, base, base + 10, base + 10);
  segment(local, 0, 8, 8, 3'000'000);
  others = {commit_at("g", "orders", 12), transaction(1, prepare_commit), transaction(2, ongoing)};
  checkpoint({sample(orders, 15, 25), sample(local, 5, 5)});
  others = {commit_at("g", "orders", 28), commit_at("new", "orders", 20), transaction(3, ongoing)};
  checkpoint({sample(orders, 30, 30), sample(local, 9, 9)});
  add(metadata::remote_claim{1, 1});
  restore();
  EXPECT_EQ(point(orders), "0-10+10-25/15");
  EXPECT_EQ(point(local), "+0-5/5");
  EXPECT_TRUE(tail(orders).committed == std::vector{producer_id{1}});
  EXPECT_EQ(offsets(), "g:orders=12 new:orders=0 ");
  EXPECT_EQ(bucket.skipped_checkpoints, std::vector<std::string>{"local-0 is not uploaded up to offset 9"});
  EXPECT_EQ(bucket.partitions.at({orders, p0}).uploaded_end.value(), 30);
  EXPECT_EQ(std::ranges::count_if(
                seeded, [](const auto& r) { return std::holds_alternative<metadata::transaction_stored>(r); }),
            3);
  EXPECT_EQ(restored->claim().sequence, 0);
  EXPECT_EQ(restored->find_partition(local, p0)->leader_epoch.value(), 5'000'000);
}

TEST_F(consistent_point, matches_records_by_their_leader_epoch) {
  const auto in_first_epoch = [](const uuid& topic, int end) {
    auto sampled = sample(topic, end, end);
    sampled.epochs = {{leader_epoch{0}, offset{0}}};
    return sampled;
  };
  segment(local, 0, 8, 8);
  checkpoint({in_first_epoch(orders, 4), in_first_epoch(local, 8)});
  checkpoint({in_first_epoch(orders, 5), in_first_epoch(local, 8)});
  // An unclean election keeps four records.
  const auto old_chain = std::exchange(chain, tier::next_chain_name(leader_epoch{2}, chain, 1));
  epochs = {{leader_epoch{0}, offset{0}}, {leader_epoch{2}, offset{4}}};
  segment(orders, 0, 10, 10, 2);
  for (const auto& [base, end] : {std::pair(0, 6), std::pair(6, 10)}) {
    segment(local, base, end, end, 2);
    restore();
    EXPECT_EQ(point(orders) + " " + point(local), "+0-4/4 +0-8/8");
    EXPECT_NE(tail(local).sources.at(0).key.find(old_chain), std::string::npos);
  }
}

TEST_F(consistent_point, uses_a_partial_checkpoint_only_if_it_is_much_newer) {
  segment(orders, 0, 10, 10);
  segment(local, 0, 10, 10);
  checkpoint({sample(orders, 2, 2), sample(local, 2, 2)});
  checkpoint({sample(orders, 4, 4), tier::log_sample::missing(local, p0)});
  restore();
  EXPECT_EQ(point(orders) + " " + point(local), "+0-2/2 +0-2/2");
  entries += 600'000;  // also the time in milliseconds
  auto offline = tier::log_sample::missing(local, p0);
  offline.epoch = leader_epoch{1};
  checkpoint({sample(orders, 6, 6), offline});
  restore();
  EXPECT_EQ(point(orders) + " " + point(local), "+0-6/6 +0-10/10");
  EXPECT_TRUE(bucket.torn_partitions.contains("local-0") && bucket.incomplete_topics.contains("local"));
}

TEST_F(consistent_point, prefers_an_exact_checkpoint_after_an_idle_period) {
  segment(orders, 0, 10, 10);
  segment(local, 0, 10, 10);
  checkpoint({sample(orders, 2, 2), sample(local, 2, 2)});
  entries += 6'000'000;
  checkpoint({sample(orders, 4, 4), tier::log_sample::missing(local, p0)});
  restore();
  EXPECT_EQ(point(orders) + " " + point(local), "+0-2/2 +0-2/2");
}

TEST_F(consistent_point, replaces_an_exact_checkpoint_whose_successor_was_deleted) {
  segment(orders, 0, 10, 10);
  segment(local, 0, 10, 10);
  checkpoint({sample(orders, 2, 2), sample(local, 2, 2)});
  checkpoint({sample(orders, 3, 3), tier::log_sample::missing(local, p0)});
  entries += 6'000'000;
  checkpoint({sample(orders, 4, 4), tier::log_sample::missing(local, p0)});
  std::erase_if(store.objects, [](const auto& o) { return o.first.find("/000000000001-") != std::string::npos; });
  restore();
  EXPECT_EQ(point(orders), "+0-4/4");
}

TEST_F(consistent_point, omits_transactions_after_an_offline_partition_returns) {
  std::vector logs{tier::log_sample::missing(orders, p0), tier::log_sample::missing(local, p0)};
  for (auto& missing : logs) missing.epoch = leader_epoch{1};
  for (const auto& topic : {orders, local}) segment(topic, 0, 4, 4);
  checkpoint(logs);
  epochs = {{leader_epoch{0}, offset{0}}, {leader_epoch{2}, offset{6}}};
  for (const auto& topic : {orders, local}) segment(topic, 4, 10, 6, 2);
  restore();
  EXPECT_EQ(point(orders) + " " + point(local), "0-10 +0-10/10") << "no later record is transactional";
  epochs.clear();
  previous_epoch = 2;
  for (const auto& topic : {orders, local}) segment(topic, 10, 12, 12, 2);
  restore();
  EXPECT_EQ(point(orders) + " " + point(local), "0-4+4-6/2 +0-6/6");
}

TEST_F(consistent_point, cuts_a_plain_partition_only_if_transactions_follow) {
  segment(orders, 0, 10);
  segment(local, 0, 10);
  checkpoint({sample(orders, 5, 5, false), sample(local, 5, 5, false)});
  restore();
  EXPECT_EQ(point(orders) + " " + point(local), "0-10 +0-10/10");
  segment(orders, 10, 20, 15);
  segment(local, 10, 20, 15);
  restore();
  EXPECT_EQ(point(orders) + " " + point(local), "+0-5/5 +0-5/5");
}

TEST_F(consistent_point, keeps_plain_records_after_a_hole) {
  for (const int base : {0, 10, 20}) commit(segment(orders, base, base + 10));
  lose(builder.current().find_remote_log(orders, p0)->ranges[1]);
  checkpoint({sample(orders, 5, 5, false)});
  restore();
  EXPECT_EQ(point(orders), "0-30");
  EXPECT_TRUE(bucket.torn_partitions.empty());
}

TEST_F(consistent_point, keeps_plain_records_around_an_accepted_gap) {
  checkpoint({sample(local, 0, 0, false)});  // before the topic restore that created "orders"
  commit(segment(orders, 0, 10));
  commit({offset{10}, offset{20}, 0, where.own_root(), leader_epoch{0}, leader_epoch{0}});
  commit(segment(orders, 20, 30));
  restore();
  EXPECT_EQ(point(orders), "0-30");
}

TEST_F(consistent_point, keeps_an_accepted_gap_that_was_committed_after_the_snapshot) {
  const tier::remote_range gap{offset{10}, offset{20}, 0, where.own_root(), leader_epoch{0}, leader_epoch{0}};
  const tier::source_archive copied{
      where, offset{0}, {{segment(orders, 0, 10)}, {gap, true}, {segment(orders, 20, 30)}}};
  ASSERT_TRUE(tier::store_tail_plan(store, "plan", {offset{30}, offset{30}, {}, {}, copied}));
  add(metadata::restored_tail_changed{orders, p0, {offset{30}, "plan"}});
  restore();
  EXPECT_EQ(point(orders), "0-30+30-30/0");
  EXPECT_TRUE(tier::is_accepted_gap(restored->find_remote_log(orders, p0)->ranges[1]));
  EXPECT_TRUE(bucket.partitions.at({orders, p0}).missing.empty());
}

TEST_F(consistent_point, cuts_inside_a_manifest_but_not_across_a_hole) {
  std::vector<tier::remote_range> children;
  for (const int base : {0, 10, 20, 30}) children.push_back(segment(orders, base, base + 10, base + 10));
  commit(tier::store_manifest(store, where, children, leader_epoch{0}, {}).value());
  add(metadata::remote_log_changed{.topic = orders, .partition = p0, .start = offset{12}});
  checkpoint({sample(orders, 20, 20)});
  checkpoint({sample(orders, 25, 35)});
  restore();
  EXPECT_EQ(point(orders), "12-20+20-35/15");
  lose(children[2]);
  restore();
  EXPECT_EQ(point(orders), "12-20+20-20/0");
}

TEST_F(consistent_point, distinguishes_new_partitions_from_newly_backed_up_ones) {
  constexpr uuid reused{3, 3};
  others = {commit_at("g", "orders", 5)};
  checkpoint({});
  const auto state = *builder.current().find_partition(orders, p0);
  add(metadata::topic_deleted{orders});
  add(metadata::topic_created{"orders", reused});
  add(metadata::partition_created{reused, p0, state});
  add(metadata::remote_topic_changed{reused});
  segment(reused, 0, 10, 10);
  segment(local, 0, 10, 10);
  others.clear();
  restore();
  EXPECT_EQ(point(reused) + " " + point(local) + " " + offsets(), "  ") << "any of them can be a later transaction";
  EXPECT_EQ(bucket.incomplete_topics, std::set<std::string>{"local"});
  EXPECT_EQ(bucket.torn_partitions, std::set<std::string>{"local-0"});
}

TEST_F(consistent_point, cuts_partitions_that_were_local_at_the_checkpoint) {
  std::vector logs{sample(orders, 5, 15), sample(local, 5, 15)};
  for (auto& sampled : logs) {
    sampled.is_local = true;
    sampled.is_backup = sampled.has_objective = false;
  }
  checkpoint(logs);
  for (const auto& topic : {orders, local}) segment(topic, 0, 10, 10);
  restore();
  EXPECT_EQ(point(orders) + " " + point(local), "+0-10/10 +0-10/10") << "the tails abort the open transactions";
  EXPECT_EQ(bucket.incomplete_topics, (std::set<std::string>{"local", "orders"}));
  for (const auto& topic : {orders, local}) segment(topic, 10, 20, 20);
  restore();
  EXPECT_EQ(point(orders) + " " + point(local), "+0-15/15 +0-15/15");
  EXPECT_TRUE(bucket.incomplete_topics.empty());
}

TEST_F(consistent_point, treats_a_topic_between_the_samples_and_their_snapshot_as_new) {
  checkpoint({sample(orders, 0, 0)});
  segment(local, 0, 10, 10);
  restore();
  EXPECT_EQ(point(local), "");
  EXPECT_TRUE(bucket.incomplete_topics.empty());
}

TEST_F(consistent_point, omits_a_first_backup_that_starts_after_the_checkpoint) {
  auto sampled = sample(local, 5, 5);
  sampled.is_local = true;
  sampled.is_backup = sampled.has_objective = false;
  checkpoint({sampled});
  log_start = 8;
  segment(local, 8, 20, 20);
  restore();
  EXPECT_EQ(bucket.partitions.at({local, p0}).end().value(), 8);
  EXPECT_TRUE(bucket.incomplete_topics.contains("local"));
}

TEST_F(consistent_point, names_groups_that_can_skip_input) {
  using named = decltype(planned.skipping_groups);
  segment(orders, 10, 20);
  store.objects[tier::start_mark_key({roots, orders, {}, p0, ""}, {offset{10}})] = {};  // expired, not lost
  others = {commit_at("behind", "orders", 5), commit_at("g", "orders", 15)};
  restore();
  EXPECT_TRUE((planned.skipping_groups ==
               named{{"behind", skip_reason::offset_moved_forward}, {"g", skip_reason::no_checkpoint}}));
  auto unrestored = sample(local, 5, 5);
  unrestored.is_local = true;
  unrestored.is_backup = false;
  others.emplace_back(transaction(1, metadata::transaction_state::complete_commit));
  checkpoint({sample(orders, 20, 20), unrestored});
  restore();
  EXPECT_TRUE(bucket.omits_transactional_topics && bucket.torn_partitions.empty()) << "it is local by configuration";
  EXPECT_TRUE(planned.skipping_groups.contains({"g", skip_reason::records_not_restored}));
}

TEST_F(consistent_point, restores_share_state_of_the_checkpoint) {
  const auto share_at = [](const char* group, int start) {
    metadata::share_group_change change;
    change.partitions.push_back({.topic = orders, .partition = p0, .leader_epoch = {}, .start = offset{start}});
    return metadata::group_changed{std::make_shared<metadata::group_change>(metadata::group_change{group, change})};
  };
  segment(orders, 0, 20);
  others = {share_at("old", 5)};
  checkpoint({sample(orders, 10, 10, false)});
  others = {share_at("old", 15), share_at("new", 15)};
  restore();
  std::vector<std::int64_t> starts;
  for (const auto& r : seeded) {
    if (const auto* changed = std::get_if<metadata::group_changed>(&r))
      starts.push_back(std::get<metadata::share_group_change>(changed->change->what).partitions.at(0).start.value());
  }
  EXPECT_EQ(starts, (std::vector<std::int64_t>{5, 0}));
}

TEST_F(consistent_point, keeps_a_restored_tail_until_own_uploads_pass_it) {
  for (const int base : {0, 10, 20}) segment(orders, base, base + 10, base + 10);
  segment(local, 0, 10, 10);
  others = {transaction(1, metadata::transaction_state::prepare_commit)};
  checkpoint({sample(orders, 15, 25), sample(local, 5, 5)});
  restore();
  add(metadata::record_of(orders, p0, *restored->find_remote_log(orders, p0)));
  for (const auto& [key, stored] : restored->restored_tails())
    add(metadata::restored_tail_changed{key.first, key.second, stored});
  add_root("restored-1");
  others.clear();
  segment(orders, 10, 18, 18, 2'000'000);
  restore();
  EXPECT_EQ(point(orders) + " " + point(local), "0-18+18-25/7 +0-5/5");
  EXPECT_TRUE(tail(local).committed == std::vector{producer_id{1}});
  segment(local, 0, 7, 7, 2'000'000);
  restore();
  EXPECT_EQ(point(local), "+0-7/7");
}

TEST_F(consistent_point, finds_backups_in_the_previous_root_of_the_same_cluster) {
  add_root("source-1");
  segment(local, 0, 10);
  add_root("source-2");
  restore();
  EXPECT_EQ(point(local), "+0-10/10");
  segment(local, 0, 4);
  restore();
  EXPECT_EQ(point(local), "+0-4/4");
  add(metadata::topic_deleted{local});
  restore();
  EXPECT_EQ(bucket.unknown.at(local).topic_name, "local");
}

}  // namespace
}  // namespace jackdaw::restore
