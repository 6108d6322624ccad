#include <fmt/format.h>

#include "jackdaw/restore/deleted_topics.hpp"
#include "jackdaw/restore/topic_plan.hpp"
#include "jackdaw/tier/checkpoint.hpp"
#include "source_cluster.hpp"

namespace jackdaw::restore {
namespace {

// The mistake is at time 150.
class expired_records : public source_cluster {
 public:
  expired_records() {
    add(metadata::feature_level_set{"jackdaw.metadata.version", 4});
    store.now = timestamp_ms{10};
  }

  void checkpoint_at(std::int64_t time, const uuid& topic, int start, int end, bool is_missing = false) {
    store.now = timestamp_ms{time};
    ASSERT_TRUE(take_snapshot(next_image()));
    tier::log_sample sample{topic,       p0,          leader_epoch{0}, offset{start},
                            offset{end}, offset{end}, offset{start},   offset{end}};
    sample.is_backup = sample.has_objective = topic == local;
    if (is_missing) sample = tier::log_sample::missing(topic, p0);
    const auto key = tier::checkpoint_key(load_snapshot(store, "root").value().key);
    ASSERT_TRUE(tier::store_checkpoint(store, key, {tier::checkpoint_id{entries}, {sample}}));
    store.now = timestamp_ms{time + 60};
  }

  tier::remote_range dated(const tier::remote_range& range) {
    store.modified[tier::key_of(where, range, tier::object_kind::log)] = store.now;
    return range;
  }

  void start_chain(int epoch) {
    backup.backup_chain = tier::next_chain_name(leader_epoch{epoch}, backup.backup_chain, 7);
    chains.push_back(backup.backup_chain);
    upload_epoch = leader_epoch{epoch};
    previous_epoch = {};
  }
  void back_up(int base, int end, int epoch, int log_start) {
    tier::segment_index index;
    index.range = {offset{base}, offset{end}, 0, where.own_root(), upload_epoch, leader_epoch{epoch}};
    index.range.size_bytes = 1;
    index.chunks = {{offset{end}, 0, 1}};
    index.log_start = offset{log_start};
    index.previous_epoch = std::exchange(previous_epoch, leader_epoch{epoch});
    ASSERT_TRUE(tier::put_bytes(store, tier::key_of(backup, index.range, tier::object_kind::log),
                                as_bytes(std::string_view("x"))));
    ASSERT_TRUE(tier::store_index(store, backup, index, {}));
  }
  void expire_backup(int end) {
    const auto key = tier::range_mark_key(backup, backup.backup_chain, offset{0}, offset{end});
    ASSERT_TRUE(tier::put_bytes(store, key, as_bytes(key)));
  }

  topic_plan plan_since(std::string_view name, std::int64_t since = 150) {
    return plan_topic_since(store, where.roots, name, timestamp_ms{since}, timestamp_ms{now},
                            [](std::size_t count, const auto& job) {
                              for (std::size_t i = 0; i < count; ++i) job(i);
                            })
        .value();
  }
  // CHAIN:END for each object.
  std::string sources_of(const topic_plan& planned) const {
    std::string text;
    for (const auto& source : planned.partitions[0].tail.sources) {
      const auto chain = std::ranges::find(chains, tier::parse_backup_key(source.key).value().chain) - chains.begin();
      text += fmt::format("{}:{} ", chain, source.chunks.back().end.value());
    }
    return text;
  }

  tier::log_location backup{{"root"}, local, {}, p0};
  std::vector<std::string> chains;
  std::int64_t now = 10'000;
  leader_epoch upload_epoch;
  leader_epoch previous_epoch;
};

TEST_F(expired_records, segments_are_linked_although_the_whole_log_had_expired) {
  commit(dated(upload(0, 10, 0, -1)));
  checkpoint_at(100, orders, 0, 10);
  dated(upload(10, 20, 1, -1, 10));
  dated(upload(20, 25, 1, 1, 10));  // never committed
  dated(upload(20, 30, 2, -1, 20));
  dated(upload(40, 50, 2, -1, 40));
  add(metadata::remote_log_changed{.topic = orders, .partition = p0, .start = offset{40}});
  checkpoint_at(300, orders, 40, 50);

  const auto planned = plan_since("orders");
  std::string segments;
  for (const auto& s : planned.partitions[0].tail.archive.segments)
    segments += fmt::format("{}{} ", s.range.end.value(), s.is_missing ? "?" : "");
  EXPECT_EQ(segments, "10 20 30 40? 50 ");
  ASSERT_EQ(planned.losses.size(), 1U);
  EXPECT_TRUE(planned.losses[0].starts_with("Offsets 30 to 39 of orders-0"));
}

TEST_F(expired_records, an_older_chain_is_used_as_far_as_it_has_the_same_history) {
  start_chain(1);
  back_up(0, 10, 1, 0);
  checkpoint_at(100, local, 0, 10);
  back_up(10, 20, 1, 0);
  back_up(20, 30, 1, 0);  // lost in an unclean election
  expire_backup(30);
  start_chain(2);
  back_up(15, 20, 1, 15);
  back_up(20, 35, 2, 15);
  back_up(35, 40, 2, 35);
  expire_backup(35);
  checkpoint_at(300, local, 35, 40);

  const auto planned = plan_since("local");
  EXPECT_EQ(sources_of(planned), "0:10 0:20 1:35 1:40 ");
  EXPECT_EQ(planned.partitions[0].start().value(), 0);
  EXPECT_TRUE(planned.losses.empty());
}

TEST_F(expired_records, offsets_that_no_chain_has_are_losses) {
  start_chain(1);
  back_up(5, 10, 1, 5);
  checkpoint_at(100, local, 2, 10);
  start_chain(2);
  back_up(20, 30, 2, 20);
  checkpoint_at(300, local, 34, 34);

  const auto planned = plan_since("local");
  EXPECT_EQ(sources_of(planned), "0:10 1:30 ");
  std::string lost;
  for (const auto& loss : planned.losses) lost += loss.substr(0, loss.find("of local"));
  EXPECT_EQ(lost, "Offsets 2 to 4 Offsets 10 to 19 Offsets 30 to 33 ");
}

TEST_F(expired_records, the_start_is_from_the_last_sample_that_is_certainly_earlier) {
  start_chain(1);
  back_up(5, 10, 1, 5);
  checkpoint_at(1000, local, 5, 10);
  checkpoint_at(2000, local, 0, 0, true);
  checkpoint_at(3000, local, 10, 10);  // the store truncates its time

  const auto planned = plan_since("local", 3200);
  EXPECT_EQ(sources_of(planned), "0:10 ");
  EXPECT_TRUE(planned.losses.empty());
}

TEST_F(expired_records, a_checkpoint_that_is_stored_during_the_planning_is_ignored) {
  start_chain(1);
  back_up(0, 10, 1, 0);
  checkpoint_at(100, local, 0, 10);
  back_up(10, 20, 1, 0);
  checkpoint_at(300, local, 0, 20);
  now = 155;
  EXPECT_EQ(sources_of(plan_since("local")), "0:10 ");
}

TEST_F(expired_records, a_deletion_time_survives_a_corrupt_snapshot) {
  start_chain(1);
  back_up(0, 10, 1, 0);
  checkpoint_at(100, local, 0, 10);
  checkpoint_at(200, local, 0, 10);
  store.objects[load_snapshot(store, "root").value().key].back() ^= std::byte{1};
  checkpoint_at(300, local, 0, 10);
  EXPECT_TRUE(list_deleted_topics(store, *next_image()).value().empty());
  add(metadata::topic_deleted{local});
  EXPECT_EQ(list_deleted_topics(store, *next_image()).value().at(0).deleted_at, std::nullopt);
  checkpoint_at(400, orders, 0, 0);
  checkpoint_at(500, orders, 0, 0);

  const auto deleted = list_deleted_topics(store, *next_image()).value();
  ASSERT_EQ(deleted.size(), 1U);
  EXPECT_EQ(deleted[0].name, "local");
  EXPECT_EQ(deleted[0].deleted_at.value().value, 400);
  EXPECT_EQ(sources_of(plan_since("local")), "0:10 ");
}

}  // namespace
}  // namespace jackdaw::restore
