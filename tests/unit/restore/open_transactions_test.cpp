// Transactions that are open at the end of a remote log that cannot be restored to the checkpoint.
#include <fmt/core.h>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/tier/checkpoint.hpp"
#include "source_cluster.hpp"

namespace jackdaw::restore {
namespace {

class restore_open_transactions : public source_cluster {
 public:
  static constexpr auto ongoing = metadata::transaction_state::ongoing;
  static constexpr std::int16_t open_epoch = 5;

  restore_open_transactions() { add(metadata::feature_level_set{"jackdaw.metadata.version", 4}); }

  // Offsets 0 to 10 of leader epoch 0. Producers 1 and 2 have open transactions from the offsets 3 and 6.
  void upload_in(int upload_epoch) {
    tier::replica_state state;
    state.producer_snapshot.resize(10 + 2 * 46);
    auto* bytes = state.producer_snapshot.data();
    store_be(bytes, std::int16_t{1});
    store_be(bytes + 6, std::int32_t{2});
    for (const std::int64_t id : {1, 2}) {
      auto* entry = bytes + 10 + (id - 1) * 46;
      store_be(entry, id);
      store_be(entry + 8, open_epoch);
      store_be(entry + 38, 3 * id);
    }
    store_be(bytes + 2, crc32c(bytes_view(state.producer_snapshot).subspan(6)));
    tier::segment_index index;
    index.range = {offset{0}, offset{10}, 0, where.own_root()};
    index.range.upload_epoch = leader_epoch{upload_epoch};
    index.range.last_epoch = leader_epoch{0};
    index.range.size_bytes = 10;
    index.topic_name = "orders";
    index.log_start = offset{0};
    index.transactions_end = offset{7};
    index.aborted = aborted;
    index.chunks.push_back({offset{10}, 0, 10});
    object(index.range, tier::object_kind::log).resize(10);
    commit(tier::store_index(store, where, index, state).value());
  }
  void add_transaction(int id, metadata::transaction_state state, std::int16_t epoch, const uuid& topic = orders) {
    metadata::transaction_stored stored;
    stored.transactional_id = std::to_string(id);
    stored.producer_id = producer_id{id};
    stored.producer_epoch = producer_epoch{epoch};
    stored.state = state;
    stored.partitions = {{topic == orders ? "orders" : "local", topic, p0}};
    others.emplace_back(std::move(stored));
  }
  static tier::log_sample offline() {
    auto sample = tier::log_sample::missing(orders, p0);
    sample.epoch = leader_epoch{1};
    return sample;
  }
  static tier::log_sample beyond_uploads(int last_stable) {
    return {orders, p0, leader_epoch{0}, offset{0}, offset{last_stable}, offset{15}, offset{0}, offset{0}, false, true};
  }

  // Ten transactional records that leave no transaction open.
  tier::remote_range upload_stable(int base, int epoch) {
    tier::segment_index index;
    index.range = {offset{base}, offset{base + 10}, 0, where.own_root(), leader_epoch{epoch}, leader_epoch{epoch}};
    index.range.size_bytes = 10;
    index.topic_name = "orders";
    index.log_start = offset{0};
    index.transactions_end = index.range.end;
    index.chunks.push_back({index.range.end, 0, 10});
    object(index.range, tier::object_kind::log).resize(10);
    const auto range = tier::store_index(store, where, index, {}).value();
    commit(range);
    return range;
  }
  void corrupt_index(const tier::remote_range& range) {
    std::ranges::fill(object(range, tier::object_kind::index), std::byte{0});
  }

  // The end of the remote log, and that of the tail with the producers that it commits.
  std::string restore_with(const tier::log_sample& sample) {
    const job_runner in_order = [](std::size_t count, const auto& job) {
      for (std::size_t i = 0; i < count; ++i) job(i);
    };
    const auto image = next_image();
    EXPECT_TRUE(take_snapshot(image));
    const auto key = tier::checkpoint_key(load_snapshot(store, "root").value().key);
    EXPECT_TRUE(tier::store_checkpoint(store, key, {tier::checkpoint_id{entries}, {sample}}));
    auto bucket = survey_bucket(store, *image, in_order).value();
    EXPECT_TRUE(apply_checkpoint(store, *image, in_order, bucket));
    EXPECT_TRUE(bucket.incomplete_topics.contains("orders"));
    EXPECT_TRUE(bucket.torn_partitions.contains("orders-0"));
    const auto& point = bucket.partitions.at({orders, p0});
    auto text = std::to_string(point.log.end.value());
    if (!point.tail) return text;
    text += fmt::format("+{}", point.tail->end.value());
    auto committed = point.tail->committed;
    std::ranges::sort(committed);
    for (const auto id : committed) text += fmt::format(" commit {}", id.value());
    return text;
  }

  std::vector<log::aborted_transaction> aborted;
};

TEST_F(restore_open_transactions, are_aborted_if_they_were_ongoing_at_the_checkpoint) {
  upload_in(2);
  add_transaction(1, metadata::transaction_state::complete_commit, open_epoch);
  add_transaction(2, ongoing, open_epoch);
  EXPECT_EQ(restore_with(offline()), "0+10 commit 1");
}

TEST_F(restore_open_transactions, keep_their_outcome_if_an_earlier_leader_uploaded_them) {
  upload_in(0);
  for (const int id : {1, 2}) add_transaction(id, ongoing, open_epoch);
  EXPECT_EQ(restore_with(offline()), "10");
}

TEST_F(restore_open_transactions, keep_their_outcome_if_the_producer_has_begun_another) {
  upload_in(2);
  add_transaction(1, ongoing, open_epoch + 1);
  add_transaction(2, ongoing, open_epoch, local);
  EXPECT_EQ(restore_with(offline()), "10");
}

TEST_F(restore_open_transactions, stay_aborted_if_the_index_lists_them) {
  aborted = {{producer_id{1}, offset{3}, offset{11}, offset{6}}};
  upload_in(2);
  add_transaction(2, ongoing, open_epoch);
  EXPECT_EQ(restore_with(offline()), "0+10");
}

TEST_F(restore_open_transactions, keep_their_outcome_below_the_last_stable_offset_of_a_local_sample) {
  upload_in(0);
  for (const int id : {1, 2}) add_transaction(id, ongoing, open_epoch);
  auto sample = beyond_uploads(6);
  sample.is_local = true;
  EXPECT_EQ(restore_with(sample), "0+10 commit 1");
}

TEST_F(restore_open_transactions, follow_the_checkpoint_if_uploads_were_enabled_after_it) {
  upload_in(0);
  add_transaction(1, metadata::transaction_state::prepare_commit, open_epoch);
  add_transaction(2, ongoing, open_epoch);
  auto sample = beyond_uploads(3);
  sample.is_copy_disabled = true;
  EXPECT_EQ(restore_with(sample), "0+10 commit 1");
}

TEST_F(restore_open_transactions, are_omitted_after_a_corrupt_index_at_the_end_of_the_sample) {
  upload_stable(0, 0);
  corrupt_index(upload_stable(10, 0));
  upload_stable(20, 0);
  auto sample = beyond_uploads(15);
  sample.is_copy_disabled = true;
  EXPECT_EQ(restore_with(sample), "10+10");
}

TEST_F(restore_open_transactions, are_omitted_if_the_only_checkpoint_needs_a_lost_segment) {
  upload_stable(0, 0);
  lose(upload_stable(10, 0));
  EXPECT_EQ(restore_with(beyond_uploads(15)), "10");
  upload_stable(20, 0);
  EXPECT_EQ(restore_with(beyond_uploads(15)), "10+10");
}

TEST_F(restore_open_transactions, are_omitted_if_the_index_with_the_start_of_a_later_epoch_is_corrupt) {
  upload_stable(0, 0);
  corrupt_index(upload_stable(10, 1));
  upload_stable(20, 1);
  EXPECT_EQ(restore_with(offline()), "10+10");
}

TEST_F(restore_open_transactions, are_omitted_if_a_later_leader_overwrote_the_end_of_a_missing_sample) {
  upload_stable(0, 1);
  upload_stable(10, 2);
  auto sample = offline();
  sample.last_stable = sample.end = offset{15};
  EXPECT_EQ(restore_with(sample), "10+10");
}

TEST_F(restore_open_transactions, are_omitted_if_a_hole_can_have_their_commit_markers) {
  upload_stable(0, 1);
  lose(upload_stable(10, 1));
  tier::segment_index plain;
  plain.range = {offset{20}, offset{30}, 0, where.own_root(), leader_epoch{1}, leader_epoch{1}};
  plain.range.size_bytes = 10;
  plain.topic_name = "orders";
  plain.previous_epoch = leader_epoch{1};
  plain.log_start = offset{0};
  plain.transactions_end = offset{0};
  plain.chunks.push_back({plain.range.end, 0, 10});
  object(plain.range, tier::object_kind::log).resize(10);
  commit(tier::store_index(store, where, plain, {}).value());
  auto sample = offline();
  sample.last_stable = offset{5};
  sample.end = offset{15};
  EXPECT_EQ(restore_with(sample), "0+10");
}

TEST_F(restore_open_transactions, are_reported_if_the_first_one_follows_the_last_snapshot) {
  const job_runner in_order = [](std::size_t count, const auto& job) {
    for (std::size_t i = 0; i < count; ++i) job(i);
  };
  ASSERT_TRUE(take_snapshot(next_image()));
  upload_stable(0, 0);
  auto bucket = run_survey().value();
  ASSERT_TRUE(find_transactional_uploads(store, load_snapshot(store, "root").value(), in_order, bucket));
  EXPECT_EQ(bucket.torn_partitions, std::set<std::string>{"orders-0"});
}

TEST_F(restore_open_transactions, are_reported_if_objects_at_the_start_are_lost_but_not_if_they_expired) {
  const job_runner in_order = [](std::size_t count, const auto& job) {
    for (std::size_t i = 0; i < count; ++i) job(i);
  };
  const std::vector ranges{upload_stable(0, 0), upload_stable(10, 0)};
  auto sample = beyond_uploads(20);
  sample.end = offset{20};
  for (const auto& range : ranges) {
    lose(range);
    restore_with(sample);  // expects the report
    store.objects[tier::start_mark_key(where, {range.end})] = {};
    auto bucket = run_survey().value();
    ASSERT_TRUE(apply_checkpoint(store, *next_image(), in_order, bucket));
    EXPECT_TRUE(bucket.checkpoint && bucket.torn_partitions.empty() && bucket.incomplete_topics.empty());
  }
}

TEST_F(restore_open_transactions, are_reported_if_no_checkpoint_is_complete) {
  const job_runner in_order = [](std::size_t count, const auto& job) {
    for (std::size_t i = 0; i < count; ++i) job(i);
  };
  upload_stable(0, 0);
  add_transaction(1, metadata::transaction_state::complete_commit, open_epoch);
  ASSERT_TRUE(take_snapshot(next_image()));
  auto bucket = run_survey().value();
  ASSERT_TRUE(find_transactional_uploads(store, load_snapshot(store, "root").value(), in_order, bucket));
  EXPECT_EQ(bucket.torn_partitions, std::set<std::string>{"orders-0"});
  EXPECT_EQ(bucket.partitions.at({orders, p0}).end().value(), 10);
}

}  // namespace
}  // namespace jackdaw::restore
