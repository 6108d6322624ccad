#include "jackdaw/restore/seed.hpp"
#include "jackdaw/tier/frame.hpp"
#include "source_cluster.hpp"

namespace jackdaw::restore {
namespace {

using restore_snapshots = source_cluster;

TEST_F(restore_snapshots, omit_secrets) {
  for (const auto* key : {"listener.name.a.ssl.key.password", "listener.name.a.plain.sasl.jaas.config", "unknown"})
    add(metadata::config_changed{metadata::config_resource::broker, "1", key, "config-secret"});
  add_link();
  ASSERT_TRUE(take_snapshot(next_image()));
  EXPECT_EQ(as_text(store.objects.begin()->second).find("-secret"), std::string_view::npos);
}

TEST_F(restore_snapshots, are_limited_and_not_repeated) {
  store.objects["root/metadata/0-notes"] = {};
  for (int i = 0; i < 12; ++i) {
    const auto image = next_image();
    ASSERT_TRUE(take_snapshot(image) && take_snapshot(image));
  }
  EXPECT_EQ(store.calls[testing::store_call::put], 12);
  EXPECT_EQ(store.objects.size(), snapshots_kept + 1);
  EXPECT_EQ(load_snapshot(store, "root").value().taken_at.value, 12);
}

TEST_F(restore_snapshots, fall_back_only_if_corrupt) {
  ASSERT_TRUE(take_snapshot(next_image()) && take_snapshot(next_image()));
  auto& newest = *store.objects.rbegin();
  store.fault = [&newest](testing::store_call, const std::string& key) {
    return key == newest.first ? std::optional(fail(errc::timed_out, "injected")) : std::nullopt;
  };
  EXPECT_FALSE(load_snapshot(store, "root"));
  store.fault = {};
  newest.second.resize(newest.second.size() - tier::frame_overhead_bytes);
  const auto older = load_snapshot(store, "root").value();
  EXPECT_EQ(older.taken_at.value, 1);
  EXPECT_EQ(older.skipped.size(), 1U);
  store.objects.begin()->second[20] ^= std::byte{1};
  EXPECT_EQ(load_snapshot(store, "root").error().code, errc::corrupt);
}

class restore_checkpoints : public source_cluster {
 public:
  // Of a backup.
  void take(int end, int stored_to, int start = 0, int cleaned_to = 0) {
    take(sample(end, stored_to, start, cleaned_to));
  }
  static tier::log_sample sample(int end, int stored_to, int start = 0, int cleaned_to = 0) {
    return {local, p0,   leader_epoch{0},   offset{start}, offset{end}, offset{end}, offset{0}, offset{stored_to}, true,
            true,  true, offset{cleaned_to}};
  }
  // One a minute.
  void take(const tier::log_sample& log) {
    ++last_id;
    const timed_checkpoint next{{tier::checkpoint_id{last_id}, {log}}, time_point{} + std::chrono::minutes(last_id)};
    ASSERT_TRUE(uploader.upload(
        store, *next_image(), [](const auto&) {}, timestamp_ms{last_id}, &next));
  }
  std::vector<std::int64_t> stored_ids() {
    std::vector<std::int64_t> ids;
    const auto listed = list_checkpoints(store, "root").value();
    for (const auto& stored : listed) ids.push_back(tier::load_checkpoint(store, stored.checkpoint).value().id.value());
    EXPECT_EQ(store.objects.size(), 2 * ids.size());
    return ids;
  }
  std::int64_t complete_id() const { return uploader.checkpoints().newest_complete().value().id.value(); }

  snapshot_uploader uploader;
  std::int64_t last_id = 0;
};

TEST_F(restore_checkpoints, wait_for_the_undo_period_across_uploaders) {
  const auto stored_count = [this] {
    std::size_t count = 0;
    for (const auto& object : store.objects) count += object.first.ends_with(".checkpoint") ? 1U : 0U;
    return count;
  };
  uploader.set_schedule({timestamp_ms{99}, 100});
  for (int end = 1; end <= 10; ++end) take(end, end);
  EXPECT_EQ(stored_count(), 10U);
  EXPECT_EQ(list_checkpoints(store, "root").value().size(), snapshots_kept) << "a restore skips the waiting ones";
  EXPECT_GT(uploader.waiting_bytes(), 0);
  store.now = timestamp_ms{100};
  uploader = {};
  uploader.set_schedule({store.now, 100});
  take(11, 11);
  EXPECT_EQ(stored_count(), snapshots_kept + 1) << "the checkpoint that has just become obsolete waits";
  uploader.set_schedule({store.now, 0});
  take(12, 12);
  EXPECT_EQ(stored_ids(), (std::vector<std::int64_t>{12, 11, 10, 9, 8}));
}

TEST_F(restore_checkpoints, complete_although_uploads_lag_behind) {
  take(10, 10);
  for (int end = 20; end <= 100; end += 10) take(end, 10);
  EXPECT_EQ(stored_ids(), (std::vector<std::int64_t>{10, 9, 8, 7, 6, 2, 1}));
  take(110, 50);
  EXPECT_EQ(complete_id(), 2) << "checkpoint 5 is covered, but was deleted";
  EXPECT_EQ(stored_ids(), (std::vector<std::int64_t>{11, 10, 9, 8, 7, 6, 2}));
  take(120, 0, 60);
  EXPECT_EQ(complete_id(), 2) << "the records of checkpoint 6 have expired, but a restore needs its end offset";
  take(130, 95, 60, 95);
  EXPECT_EQ(complete_id(), 2) << "compaction has passed checkpoints 6 to 9";
  EXPECT_EQ(uploader.checkpoints().oldest_incomplete()->id.value(), 10);
}

TEST_F(restore_checkpoints, keep_the_newest_exact_one_while_a_partition_is_offline) {
  take(10, 10);
  while (last_id < 21) {
    add(metadata::topic_created{std::to_string(last_id), uuid{9, static_cast<std::uint64_t>(last_id)}});
    take(tier::log_sample::missing(local, p0));
  }
  EXPECT_EQ(stored_ids(), (std::vector<std::int64_t>{21, 20, 19, 18, 17, 2, 1}));
  EXPECT_EQ(uploader.checkpoints().restorable().value(), 1);
  take(tier::log_sample::missing(local, p0));
  EXPECT_EQ(uploader.checkpoints().restorable().value(), 22);
}

TEST_F(restore_checkpoints, keep_the_newest_one_without_a_gap) {
  take(10, 10);
  for (int end = 20; end <= 100; end += 10) {
    auto purged = sample(end, end - 10, end - 5);
    purged.stored_from = offset{end - 12};
    take(purged);
  }
  EXPECT_EQ(complete_id(), 9);
  EXPECT_EQ(stored_ids().back(), 1);
}

TEST_F(restore_checkpoints, are_not_completed_by_another_history) {
  take(5, 5);
  auto lost = sample(10, 5);
  lost.epochs = {{leader_epoch{0}, offset{0}}};
  take(lost);
  auto elected = sample(20, 15);
  elected.epoch = leader_epoch{2};
  elected.epochs = {{leader_epoch{0}, offset{0}}, {leader_epoch{2}, offset{9}}};
  take(elected);
  EXPECT_EQ(complete_id(), 1);
  elected.epoch = leader_epoch{3};
  elected.epochs.push_back({leader_epoch{3}, offset{20}});
  elected.end = offset{30};
  elected.stored_to = offset{25};
  take(elected);
  EXPECT_EQ(complete_id(), 3) << "a clean election";
}

TEST_F(restore_checkpoints, are_not_repeated_for_a_renewed_claim) {
  add(metadata::feature_level_set{"jackdaw.metadata.version", 4});
  for (std::int64_t sequence = 1; sequence <= 3; ++sequence) {
    add(metadata::remote_claim{sequence, 7, broker_id{1}, 1000});
    take(10, 10);
  }
  EXPECT_EQ(stored_ids(), std::vector<std::int64_t>{1});
  EXPECT_EQ(complete_id(), 3);
  const auto object = list_checkpoints(store, "root").value().front().snapshot;
  EXPECT_EQ(load_snapshot(store, "root", object).value().image->claim().sequence, 1);
  add(metadata::topic_created{"new", uuid{3, 3}});
  take(10, 10);
  EXPECT_EQ(stored_ids(), (std::vector<std::int64_t>{4, 1}));
}

TEST_F(restore_checkpoints, do_not_depend_on_local_partitions) {
  const auto take_local = [this](tier::log_sample sampled) {
    sampled.is_local = true;
    take(sampled);
  };
  for (const int end : {10, 20}) take_local(sample(end, 0));
  EXPECT_EQ(stored_ids(), std::vector<std::int64_t>{1});
  EXPECT_EQ(complete_id(), 2);
  take_local(tier::log_sample::missing(local, p0));
  EXPECT_EQ(uploader.checkpoints().restorable().value(), 3);
}

TEST_F(restore_checkpoints, of_earlier_brokers_stay_until_a_new_one_is_complete) {
  take(10, 10);
  for (int end = 11; end < 100; ++end) {
    uploader = {};
    take(end, 10);
  }
  EXPECT_EQ(stored_ids().size(), snapshot_uploader::found_checkpoints_kept + snapshots_kept);
  EXPECT_EQ(stored_ids().back(), 1);
  take(100, 100);
  EXPECT_EQ(stored_ids().size(), snapshots_kept);
}

TEST_F(restore_checkpoints, of_the_original_stay_whatever_the_clock_of_a_copy_shows) {
  last_id = 1000;
  take(10, 10);
  int end = 10;
  for (const std::int64_t clock : {0, 1'000'000}) {
    uploader = {};
    uploader.set_schedule({.is_suspended = true});
    last_id = clock;
    const auto before = stored_ids();
    while (last_id < clock + 8) {
      ++end;
      take(end, end);
    }
    const auto after = stored_ids();
    ASSERT_EQ(after.size(), snapshots_kept + before.size());
    EXPECT_EQ(std::vector(after.begin() + std::ptrdiff_t{snapshots_kept}, after.end()), before);
  }
  uploader.set_schedule({});
  take(100, 100);
  EXPECT_EQ(stored_ids().size(), snapshots_kept);
}

TEST(restore_seed, continues_from_the_committed_state_and_is_used_once) {
  const auto id = make_cluster_id(uuid{5, 6});
  EXPECT_TRUE(parse_uuid(id) && is_restored_cluster_id(id));
  std::vector<metadata::record> records{metadata::cluster_created{"source", 0, {}, 900},
                                        metadata::producer_ids_skipped{producer_id{1000}, producer_id{4000}},
                                        metadata::producer_ids_allocated{{}, {}, producer_id{5000}}};
  for (std::uint64_t i = 1; i <= 20'000; ++i) records.emplace_back(metadata::topic_created{std::to_string(i), {i, i}});
  testing::memory_store store;
  EXPECT_EQ(load_seed(store, id).error().code, errc::not_found);
  ASSERT_TRUE(store_seed(store, id, make_seed(records, id)));
  metadata::image_builder builder(metadata::image::empty());
  std::uint64_t leaders = 0;
  for (; builder.current().cluster_id() != id; ++leaders) {
    const auto entry = load_seed(store, id).value().next_entry(builder.current()).value();
    for (const auto& r : entry) ASSERT_TRUE(builder.apply(r));
    store.objects[tier::marker_key(tier::make_root(id, leaders))] = {};
  }
  EXPECT_GT(leaders, 2U);
  EXPECT_EQ(builder.current().topic_count(), 20'000U);
  EXPECT_EQ(builder.current().import_index(), 1);
  EXPECT_EQ(builder.current().next_producer_id().value(), 5000);
  EXPECT_EQ(builder.current().skipped_producer_ids().end.value(), 4000);
  store.objects[tier::metadata_prefix(tier::make_root(id, 1)) + "snapshot"] = {};
  EXPECT_EQ(load_seed(store, id).error().code, errc::already_exists);
  EXPECT_EQ(list_roots(store).value(), std::vector{tier::make_root(id, 1)});
}

}  // namespace
}  // namespace jackdaw::restore
