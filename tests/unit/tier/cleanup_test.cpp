#include "jackdaw/tier/cleanup.hpp"
#include "jackdaw/tier/ownership.hpp"
#include "jackdaw/tier/restart_grace.hpp"
#include "jackdaw/tier/restricted_store.hpp"

#include "stored_log.hpp"

namespace jackdaw::tier {
namespace {

struct remote_cleanup : stored_log {
  leader_epoch epoch{2};
  sweep_remainder remainder;
  deletion_schedule schedule{.store_time = {INT64_MAX}, .grace_ms = 1};

  result<void> run(cleanup_job job) {
    while (!job.is_done()) {
      if (const auto page = job.run_page(store); !page) return page.error();
    }
    return {};
  }
  result<void> sweep(std::int64_t local_start = 0) {
    return run(cleanup_job::of_orphans(where, {remote, epoch, offset{local_start}, offset{5000}, schedule}, offset{0},
                                       remainder));
  }
  void add_foreign_objects() {
    const auto prefix = partition_prefix(where, where.own_root());
    const auto key = key_of(where, {offset{0}, offset{1}, 0, where.own_root()}, object_kind::log);
    store.objects[key + ".bak"] = {};
    store.objects[prefix + "0/" + key.substr(prefix.size())] = {};
  }
};

TEST_F(remote_cleanup, sweep_deletes_only_objects_that_can_never_be_committed) {
  commit_segments(300);
  add_foreign_objects();
  upload(3000, 3010, 2);  // in flight
  upload_manifest(std::span(remote.ranges).last(3), 2);
  upload(3000, 3020, 3);  // by a later leader
  upload(4995, 5005);     // not in the local log
  const auto kept = store.objects;
  upload(20, 30);
  upload(20, 30, 2);
  upload(2995, 3005, 2);
  upload(3000, 3010);
  upload_manifest(std::span(remote.ranges).last(3));
  upload_manifest(load_manifest(store, where, remote.ranges[1]).value(), 2);
  ASSERT_TRUE(sweep());
  EXPECT_EQ(store.objects, kept);
}

TEST_F(remote_cleanup, sweep_keeps_segments_whose_commits_were_lost) {
  commit_segments(2);
  upload(20, 30);
  upload(30, 40);
  const auto kept = store.objects;
  ASSERT_TRUE(sweep(25));
  EXPECT_EQ(store.objects, kept);
}

TEST_F(remote_cleanup, sweep_keeps_diverged_segments_from_before_a_quorum_recovery) {
  epoch = leader_epoch{INT32_MAX};
  commit_segments(4);
  upload(20, 30);
  const auto kept = store.objects;
  upload(20, 30, epoch.value());
  ASSERT_TRUE(sweep());
  EXPECT_EQ(store.objects, kept);
  EXPECT_EQ(remainder.before_recovery, 1U);
}

TEST_F(remote_cleanup, sweep_keeps_orphans_during_their_grace_period) {
  commit_segments(4);
  upload(20, 30);
  const auto kept = store.objects;
  schedule.store_time = timestamp_ms{0};
  ASSERT_TRUE(sweep());
  EXPECT_EQ(store.objects, kept);
  EXPECT_EQ(remainder.young_from, offset{20});
}

TEST_F(remote_cleanup, only_one_of_two_clusters_continues_from_a_claim) {
  const std::string root = "new";
  EXPECT_EQ(list_claims(store, root).error().code, errc::not_found);
  ASSERT_TRUE(store_marker(store, root) && store_claim(store, root, {7, -1}));
  const auto permits = [&](remote_claim claim, std::int64_t found) {
    return root_view{root, claim, found}.permits_writes(list_claims(store, root).value());
  };
  EXPECT_TRUE(permits({7, -1}, 3));   // the running original
  EXPECT_FALSE(permits({7, -1}, 7));  // a copy that has just started
  EXPECT_FALSE(permits({}, 0));       // a copy from before the first claim
  EXPECT_FALSE(permits({8, 2}, 7));   // its claim is not stored yet
  ASSERT_TRUE(store_claim(store, root, {8, 1}));
  EXPECT_TRUE(permits({8, 1}, 7));
  ASSERT_TRUE(store_claim(store, root, {8, 2}));
  EXPECT_FALSE(permits({8, 2}, 7));
  EXPECT_TRUE(permits({9, 5}, 7));  // the late claim is no rival of a later one
  ASSERT_TRUE(store_claim(store, root, takeover_by("restored-00000000000000ff")));
  EXPECT_FALSE(permits({9, 5}, 7));
}

TEST_F(remote_cleanup, only_a_cluster_with_as_much_history_disputes_a_restart) {
  const remote_claim original{7, 1};
  remote_claim copy{8, 2};
  copy.interval_ms = 1000;
  record_restart(copy, 100);
  const auto first_restart = copy;
  copy.sequence = 20;
  copy.token = -3;
  record_running_time(copy, std::chrono::milliseconds(99));
  record_restart(copy, 100);
  record_running_time(copy, std::chrono::milliseconds(99));
  EXPECT_TRUE(is_in_restart_grace(copy, 100));
  record_running_time(copy, std::chrono::milliseconds(1));
  EXPECT_FALSE(is_in_restart_grace(copy, 100));
  EXPECT_EQ(copy.restarted_from, 7);

  const std::string root = "new";
  const auto key = dispute_key(root, original, copy);
  ASSERT_TRUE(store_marker(store, root) && store_claim(store, root, copy) && put_bytes(store, key, as_bytes(root)));
  std::string dispute;
  const auto listed = list_claims(store, root, &dispute).value();
  ASSERT_EQ(listed.size(), 1U);
  EXPECT_EQ(dispute, key);
  EXPECT_TRUE(may_be_copy_of(original, listed[0]));
  EXPECT_TRUE(may_be_copy_of(first_restart, listed[0]));
  EXPECT_FALSE(may_be_copy_of({5, 1}, listed[0]));  // older disks
  EXPECT_FALSE(may_be_copy_of(copy, listed[0]));    // disks from after the restart
}

TEST_F(remote_cleanup, a_store_outage_does_not_end_the_restart_grace_period) {
  remote_claim copy{8, 2};
  copy.interval_ms = 1000;
  record_restart(copy, 60'000);
  record_running_time(copy, std::chrono::hours(48));
  EXPECT_TRUE(is_in_restart_grace(copy, 60'000));
}

TEST_F(remote_cleanup, only_claims_give_the_time_of_the_store) {
  const std::string root = "new";
  timestamp_ms time{1};
  ASSERT_TRUE(store_marker(store, root) && list_claims(store, root, nullptr, &time));
  EXPECT_EQ(time, timestamp_ms{-1});
  for (const std::int64_t sequence : {1, 2}) {
    store.now = timestamp_ms{sequence * 1000};
    ASSERT_TRUE(store_claim(store, root, {sequence, 1}));
  }
  ASSERT_TRUE(list_claims(store, root, nullptr, &time));
  EXPECT_EQ(time, timestamp_ms{2000});
}

TEST_F(remote_cleanup, a_dismissal_covers_no_other_dispute) {
  const std::string root = "new";
  const remote_claim stale{7, 1};
  remote_claim owner{8, 2};
  record_restart(owner, 100);
  remote_claim copy = owner;
  copy.sequence = 9;
  copy.token = 1;
  record_restart(copy, 100);
  const auto dismissed = dispute_key(root, stale, owner);
  EXPECT_TRUE(contains_disputes("", "") && contains_disputes(dismissed, dismissed));
  ASSERT_TRUE(store_marker(store, root) && put_bytes(store, dismissed, as_bytes(root)));
  // Another restart in the same grace period, and another cluster that disputes the same restart.
  for (const auto& key : {dispute_key(root, stale, copy), dispute_key(root, {7, 0}, owner)}) {
    ASSERT_TRUE(put_bytes(store, key, as_bytes(root)));
    std::string listed;
    ASSERT_TRUE(list_claims(store, root, &listed));
    EXPECT_FALSE(contains_disputes(dismissed, listed));
    EXPECT_FALSE(contains_disputes(key, listed));
    EXPECT_TRUE(contains_disputes(dismissed + ',' + key, listed));
    store.objects.erase(key);
  }
}

TEST_F(remote_cleanup, the_first_page_has_the_newest_claims) {
  const std::string root = "new";
  ASSERT_TRUE(store_marker(store, root));
  for (std::int64_t sequence = 1; sequence <= 20; ++sequence) ASSERT_TRUE(store_claim(store, root, {sequence, 1}));
  store.calls.clear();
  EXPECT_EQ(list_claims(store, root).value().back().sequence, 20);
  EXPECT_EQ(store.calls[testing::store_call::list], 1);
  ASSERT_TRUE(store_claim(store, root, {20, 2}));
  store.page_size = 1;
  EXPECT_NE(find_rival({20, 1}, list_claims(store, root).value()), nullptr);
}

TEST_F(remote_cleanup, an_inherited_root_rejects_deletions) {
  const std::vector<std::string> keys{"new/a", "old/b"};
  for (const auto& key : keys) store.objects[key] = {};
  EXPECT_EQ(restricted_store(store, {"new"}).remove(keys).error().code, errc::closed);
  EXPECT_TRUE(restricted_store(store, {"new"}).remove(std::span(keys).first(1)));
  EXPECT_FALSE(store.objects.contains(keys[0]));
  EXPECT_TRUE(store.objects.contains(keys[1]));
}

TEST_F(remote_cleanup, a_large_page_is_listed_once_and_deleted_in_batches) {
  commit_segments(120);
  store.page_size = 1000;
  store.calls.clear();
  const auto before = store.objects.size();
  auto job = cleanup_job::of_expired(where, where.own_root(), remote.end);
  ASSERT_TRUE(job.run_page(store));
  EXPECT_EQ(before - store.objects.size(), store.removal_batch_size());
  ASSERT_TRUE(run(job));
  EXPECT_EQ(store.calls[testing::store_call::list], 1);
  EXPECT_TRUE(store.list(partition_prefix(where, where.own_root()), {}).value().objects.empty());
}

TEST_F(remote_cleanup, sweep_keeps_the_segments_of_an_unreadable_manifest) {
  commit_segments(20);
  store.objects.erase(key_of(where, remote.ranges[0], object_kind::manifest));
  const auto kept = store.objects;
  EXPECT_FALSE(sweep());
  EXPECT_EQ(store.objects, kept);
}

TEST_F(remote_cleanup, expiry_resumes_after_errors_and_stops_at_the_start) {
  commit_segments(40);
  add_foreign_objects();
  auto kept = store.objects.size() - std::size_t{2} * 17 - 1;
  int calls = 0;
  store.fault = [&](auto, const auto&) { return ++calls % 8 == 0 ? std::optional(fail(errc::io, "")) : std::nullopt; };
  auto job = cleanup_job::of_expired(where, where.own_root(), offset{179});
  while (!job.is_done()) static_cast<void>(job.run_page(store));
  store.fault = nullptr;
  EXPECT_EQ(store.objects.size(), kept);
  const auto first = find_segment(store, where, remote.ranges, offset{179}).value();
  EXPECT_TRUE(store.objects.contains(key_of(where, first, object_kind::log)));
}

TEST_F(remote_cleanup, expiry_stores_a_start_mark_first_and_keeps_only_that_one) {
  commit_segments(3);
  const auto before = store.objects;
  auto failure = errc::io;
  store.fault = [&](testing::store_call call, const auto&) {
    return call == testing::store_call::put ? std::optional(fail(failure, "")) : std::nullopt;
  };
  EXPECT_FALSE(run(cleanup_job::of_expired_with_mark(where, {offset{10}})));
  EXPECT_EQ(store.objects, before);
  failure = errc::no_space;
  ASSERT_TRUE(run(cleanup_job::of_expired_with_mark(where, {offset{10}})));
  EXPECT_EQ(store.objects.size(), 4U) << "retention frees a full store";
  store.fault = nullptr;
  for (const int start : {20, 30}) ASSERT_TRUE(run(cleanup_job::of_expired_with_mark(where, {offset{start}})));
  ASSERT_TRUE(run(cleanup_job::of_expired(where, where.own_root(), offset{30})) && sweep());
  ASSERT_EQ(store.objects.size(), 1U);
  EXPECT_EQ(parse_start_mark(store.objects.begin()->first).value().start, offset{30});
  ASSERT_TRUE(run(cleanup_job::of_generation("new", where.topic, where.generation)));
  EXPECT_TRUE(store.objects.empty());
}

TEST_F(remote_cleanup, deletes_one_generation_in_one_root) {
  add_foreign_objects();
  const auto deleted = where;
  where.generation = metadata::remote_generation{10};
  upload(0, 10);
  where = deleted;
  where.roots.pop_back();
  upload(0, 10);
  where = deleted;
  const auto kept = store.objects;
  commit_segments(20);
  where.partition = partition_id{12};
  upload(0, 10);
  ASSERT_TRUE(run(cleanup_job::of_generation("new", where.topic, where.generation)));
  EXPECT_EQ(store.objects, kept);
}

}  // namespace
}  // namespace jackdaw::tier
