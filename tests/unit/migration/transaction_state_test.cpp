#include "jackdaw/migration/log_scan.hpp"
#include "jackdaw/protocol/messages/offset_commit_key.hpp"
#include "jackdaw/protocol/messages/offset_commit_value.hpp"
#include "jackdaw/protocol/messages/transaction_log_key.hpp"
#include "jackdaw/protocol/messages/transaction_log_value.hpp"
#include "jackdaw/protocol/transaction_marker.hpp"
#include "state/transaction_markers.hpp"
#include "state_fixture.hpp"

namespace jackdaw::migration {
namespace {

using metadata::transaction_state;

class migrated_transactions : public state_fixture {
 protected:
  static std::vector<std::byte> offset_key(std::int16_t type = 1, std::string_view group = "g") {
    return coordinator::prefixed(type, protocol::offset_commit_key{group, "orders", partition_id{0}}, 0);
  }
  // Transactional commits have producer epoch 3. The commit timestamps decrease, so only log order can decide.
  void commit(int value, int producer = -1, const std::vector<std::byte>& key = offset_key()) {
    protocol::offset_commit_value v;
    v.offset = offset{value};
    v.commit_timestamp = 900 - last_offset.value();
    protocol::batch_options options;
    options.producer_id = producer_id{producer};
    options.producer_epoch = producer_epoch{3};
    options.is_transactional = producer >= 0;
    append(state_topic::offsets, key, coordinator::value_of(v, 3), options);
  }
  void marker(int producer, bool commits) {
    auto bytes = protocol::encode_marker({producer_id{producer}, producer_epoch{3}, 0, commits}, {});
    protocol::mutable_batch(bytes).set_base_offset(++last_offset);
    logs[state_topic::offsets] += as_text(bytes);
  }
  static protocol::transaction_log_value transaction(int producer, transaction_state state, std::int16_t epoch = 3,
                                                     std::int16_t version = 0) {
    protocol::transaction_log_value v;
    v.producer_id = producer_id{producer};
    v.producer_epoch = producer_epoch{epoch};
    v.transaction_status = static_cast<std::int8_t>(state);
    v.client_transaction_version = version;
    v.transaction_start_timestamp_ms = 500;
    v.transaction_last_update_timestamp_ms = 1500;
    v.transaction_partitions->push_back({"orders", {1, 0, 5, -1}, {}});
    v.transaction_partitions->push_back({"deleted", {0}, {}});
    v.transaction_partitions->push_back({"__consumer_offsets", {0}, {}});
    return v;
  }
  void store(const protocol::transaction_log_value& value, std::string_view id = "tx") {
    append(state_topic::transactions, coordinator::prefixed(0, protocol::transaction_log_key{id}, 0),
           coordinator::value_of(value, 1));
    import_logs();
  }
  const metadata::transaction_stored& stored() const { return *table.transactions().find("tx"); }
  std::int64_t committed() const {
    const auto* entry = table.find("g");
    return entry == nullptr || entry->offsets().empty() ? -1 : entry->offsets().begin().value().offset.value();
  }
  std::int64_t imported() {
    import_logs();
    return committed();
  }
};

TEST_F(migrated_transactions, the_later_commit_wins_wherever_the_marker_is) {
  commit(1, -1, offset_key(0));
  commit(2, 7);
  marker(7, false);
  EXPECT_EQ(imported(), 1);
  commit(3, 7);
  commit(4, 8);
  marker(8, true);
  marker(7, true);
  EXPECT_EQ(imported(), 4);
  commit(5, 7);
  commit(6);
  marker(7, true);
  EXPECT_EQ(imported(), 6);
  commit(7, 7);
  append(state_topic::offsets, offset_key(), std::nullopt);
  marker(7, true);
  EXPECT_EQ(imported(), -1);
  EXPECT_EQ(codes(), "");
}

TEST_F(migrated_transactions, open_transactions_keep_their_offsets_and_order_in_both_directions) {
  commit(1);
  commit(2, 7);
  commit(3, 8);
  store(transaction(7, transaction_state::ongoing));
  store(transaction(8, transaction_state::ongoing), "another");
  EXPECT_THAT(stored().groups, ::testing::ElementsAre("g"));
  EXPECT_EQ(stored().partitions.size(), 3U);
  EXPECT_EQ(converted.counts, (state_counts{1, 1, 2, 2, 0}));
  const auto before = table.share();
  export_and_import();
  EXPECT_TRUE(table == before);
  EXPECT_EQ(committed(), 1);
  table.replay(metadata::offsets_settled{"g", producer_id{8}, true});
  export_and_import();
  table.replay(metadata::offsets_settled{"g", producer_id{7}, true});
  EXPECT_EQ(committed(), 3);
}

TEST_F(migrated_transactions, offsets_without_a_marker_follow_the_decision) {
  commit(1);
  commit(2, 7);
  const auto outcome = [this](const protocol::transaction_log_value& value) {
    store(value);
    EXPECT_TRUE(table.find("g")->pending().empty());
    return fmt::format("{}{}", committed(), codes());
  };
  using enum transaction_state;
  EXPECT_EQ(outcome(transaction(7, prepare_commit)), "2");
  EXPECT_EQ(stored().partitions.size(), 2U);
  EXPECT_EQ(outcome(transaction(7, prepare_abort, 4, 2)), "1");
  EXPECT_EQ(outcome(transaction(7, complete_commit)), "2");
  EXPECT_EQ(outcome(transaction(7, complete_commit, 4, 2)), "2");
  EXPECT_EQ(outcome(transaction(7, complete_abort, 4, 2)), "1");
  EXPECT_EQ(outcome(transaction(7, complete_commit, 5, 2)), "1hanging_offsets");
  EXPECT_EQ(outcome(transaction(7, empty, 4)), "1hanging_offsets");
  EXPECT_EQ(outcome(transaction(8, ongoing)), "1hanging_offsets");
  auto later = transaction(7, complete_commit);
  later.transaction_start_timestamp_ms = 1200;
  EXPECT_EQ(outcome(later), "1hanging_offsets");
}

TEST_F(migrated_transactions, an_end_txn_retry_is_recognized_after_an_epoch_bump_or_a_new_producer_id) {
  store(transaction(7, transaction_state::complete_commit, 4, 1));
  EXPECT_EQ(stored().previous_id, producer_id{});
  store(transaction(7, transaction_state::complete_commit, 4, 2));
  EXPECT_EQ(stored().previous_epoch, producer_epoch{3});
  auto exhausted = transaction(7, transaction_state::prepare_commit, INT16_MAX, 2);
  exhausted.next_producer_id = producer_id{9};
  store(exhausted);
  export_and_import();
  EXPECT_EQ(stored().state, transaction_state::complete_commit);
  EXPECT_EQ(stored().producer_id, producer_id{9});
  EXPECT_EQ(stored().producer_epoch, producer_epoch{0});
  EXPECT_EQ(stored().previous_id, producer_id{7});
  EXPECT_EQ(stored().previous_epoch, producer_epoch{INT16_MAX - 1});
}

TEST_F(migrated_transactions, the_first_term_is_above_kafkas_coordinator_epochs) {
  EXPECT_EQ(first_term(*image), raft_term{41});
  EXPECT_EQ(first_term(*metadata::image::empty()), raft_term{1});
}

TEST_F(migrated_transactions, each_replica_gets_missing_markers_in_its_own_leader_epoch) {
  store(transaction(7, transaction_state::prepare_commit));
  store(transaction(8, transaction_state::prepare_abort), "other");
  store(transaction(9, transaction_state::ongoing), "open");
  for (const int broker : {1, 2}) {
    write("/data/orders-0/00000000000000000005.log");
    write("/data/orders-0/00000000000000000005.index");
    std::vector<directory_changes> changes{{"/data", {}, {}}};
    add_marker_segments(disk, missing_markers({table, *image}), *image, broker_id{broker}, raft_term{50}, {}, changes)
        .value();
    EXPECT_THAT(changes[0].retired, ::testing::ElementsAre("orders-0/00000000000000000005.index"));
    for (const auto& file : changes[0].written) write("/data/" + file.name, file.content);
    std::string seen;
    const auto range = scan_log(disk, "/data/orders-0", offset{0}, [&seen](const auto& b, const auto& record) {
      seen += fmt::format("{}:{}:{} ", b.producer_id().value(), protocol::parse_control_key(record)->type,
                          *protocol::parse_marker_coordinator_epoch(record));
      return result<void>{};
    });
    EXPECT_EQ(seen, "8:0:50 7:1:50 ");
    EXPECT_EQ(range.value().end, (log_end{leader_epoch{40 + broker}, offset{7}}));
    EXPECT_LT(range->end.epoch, epoch_after_markers(*image->find_partition(orders, partition_id{0})));
  }
}

TEST_F(migrated_transactions, only_live_unknown_records_block_the_import) {
  commit(1, -1, offset_key(99));
  import_logs();
  EXPECT_EQ(offline_codes, "unknown_state_record");
  EXPECT_EQ(codes(), "unknown_state_record!");
  append(state_topic::offsets, offset_key(99), std::nullopt);
  auto recovering = transaction(7, transaction_state::ongoing);
  recovering.next_producer_id = producer_id{7};
  store(recovering);
  EXPECT_EQ(codes(), "two_phase_commit!");
}

TEST_F(migrated_transactions, records_in_a_former_coordinator_partition_give_one_warning) {
  image = cluster(2);
  for (const auto* group : {"a", "b", "c", "e", "g", "i"}) commit(1, -1, offset_key(1, group));
  import_logs();
  EXPECT_EQ(table.groups().size(), 1U);
  ASSERT_EQ(codes(), "misplaced_state");
  EXPECT_THAT(converted.found[0].message, ::testing::HasSubstr(R"("a", "c", "e" and 2 more)"));
}

}  // namespace
}  // namespace jackdaw::migration
