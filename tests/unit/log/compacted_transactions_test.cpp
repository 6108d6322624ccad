// Compaction of what transactions and idempotent producers wrote.
#include <gmock/gmock.h>

#include "compaction_fixture.hpp"

namespace jackdaw::log {

using ::testing::ElementsAre;

class compacted_transactions_test : public compaction_fixture {
 protected:
  compacted_transactions_test() { write_epoch = 0; }

  // "batch", "empty batch", "marker", with their offsets.
  std::vector<std::string> kinds() {
    std::vector<std::string> out;
    for (const auto& bytes : batches()) {
      const protocol::batch_view batch(bytes);
      out.push_back(std::to_string(batch.last_offset().value()) + (batch.record_count() == 0 ? " empty" : "") +
                    (batch.is_control() ? " marker" : " batch"));
    }
    return out;
  }
  void wait(std::int64_t ms) { now.value += ms; }
  // Something newer, so that there is something to clean.
  void more(int i) { write({{"more", std::to_string(i)}}); }
};

TEST_F(compacted_transactions_test, aborted_records_go_and_take_no_older_ones_along) {
  write({{"a", "before"}});
  write({{"a", "aborted"}, {"b", "aborted"}}, from_producer(7, 0, 0, true));
  end_transaction(7, false);
  write({{"a", "aborted, too"}}, from_producer(7, 0, 2, true));
  write({{"c", "committed"}}, from_producer(8, 0, 0, true));
  end_transaction(8, true);
  end_transaction(7, false);
  compact();
  EXPECT_THAT(told(), ElementsAre("0 a=before", "5 c=committed"));
}

TEST_F(compacted_transactions_test, the_last_batch_of_a_producer_stays_without_its_records) {
  write({{"a", "1"}, {"b", "1"}}, from_producer(7, 0, 0));
  write({{"a", "2"}, {"b", "2"}}, from_producer(7, 0, 2));
  write({{"a", "3"}, {"b", "3"}});
  compact();
  EXPECT_THAT(kinds(), ElementsAre("1 empty batch", "3 empty batch", "5 batch"));
  // Without any snapshot the batches alone tell what the producer wrote last.
  close();
  for (const auto& name : files()) {
    ASSERT_TRUE(!name.ends_with(".snapshot") || disk.remove(dir + "/" + name));
  }
  open(false, true);
  EXPECT_TRUE(append(batch_of({{"a", "2"}, {"b", "2"}}, from_producer(7, 0, 2))).duplicate);
  EXPECT_EQ(append(batch_of({{"a", "4"}}, from_producer(7, 0, 9))).error, append_error::out_of_order_sequence_number);
  EXPECT_TRUE(append(batch_of({{"a", "4"}}, from_producer(7, 0, 4))).ok());
}

TEST_F(compacted_transactions_test, an_old_snapshot_does_not_reopen_a_transaction_whose_marker_is_gone) {
  write({{"a", "1"}, {"b", "1"}}, from_producer(7, 0, 0, true));
  write({{"kept", "1"}});
  roll();
  flush();
  const std::string old_path = dir + "/00000000000000000003.snapshot";
  const auto old_snapshot = disk.content(old_path);
  end_transaction(7, false);
  for (int i = 0; i < 4; ++i) {
    wait(std::int64_t{2} * config.producer_id_expiration_ms);
    log->expire_producers(now);
    more(i);
    compact();
  }
  ASSERT_THAT(kinds(), ::testing::Not(::testing::Contains(::testing::HasSubstr("marker"))));
  const offset end = log->log_end_offset();
  close();
  for (const auto& name : files()) ASSERT_TRUE(!name.ends_with(".snapshot") || disk.remove(dir + "/" + name));
  ASSERT_TRUE(disk.open(old_path, open_mode::create).value()->write_at(std::array{bytes_view(old_snapshot)}, 0));
  open_options options{dir, topic, partition_id{0}, std::make_shared<const log_config>(config), true, end, offset{0},
                       end, now};
  log = partition_log::open(disk, options).value();
  EXPECT_EQ(log->last_stable_offset(end), end);
}

TEST_F(compacted_transactions_test, a_rebuilt_transaction_index_survives_a_power_failure) {
  write({{"a", "aborted"}}, from_producer(7, 0, 0, true));
  end_transaction(7, false);
  more(0);
  roll();
  close();
  for (const auto& name : files()) ASSERT_TRUE(name.find(".txn") == std::string::npos || disk.remove(dir + "/" + name));
  ASSERT_TRUE(disk.sync_directory(dir));
  const std::string path = dir + "/00000000000000000003.snapshot";
  const auto snapshot = disk.content(path);
  ASSERT_TRUE(disk.remove(path));
  open(false, true, offset{3});
  log.reset();
  disk.crash(crash_kind::worst);
  // A snapshot whose deletion was not synced returns.
  ASSERT_TRUE(disk.open(path, open_mode::truncate).value()->write_at(std::array{bytes_view(snapshot)}, 0));
  open(false, false, offset{3});
  EXPECT_THAT(told(), ElementsAre("2 more=0"));
}

TEST_F(compacted_transactions_test, a_retry_of_the_last_five_batches_is_a_duplicate_after_a_restart) {
  for (int sequence = 0; sequence < 7; ++sequence) write({{"a", "1"}}, from_producer(7, 0, sequence));
  write({{"a", "2"}});
  compact();
  EXPECT_EQ(kinds().size(), 6U);
  close();
  open(false, true);
  for (int sequence = 2; sequence < 7; ++sequence)
    EXPECT_TRUE(append(batch_of({{"a", "1"}}, from_producer(7, 0, sequence))).duplicate) << sequence;
}

TEST_F(compacted_transactions_test, a_marker_goes_when_nothing_of_its_transaction_was_there_for_long_enough) {
  write({{"a", "1"}}, from_producer(7, 0, 0, true));
  end_transaction(7, true);
  write({{"a", "2"}}, from_producer(7, 1, 0));  // the state of the producer is in this one
  more(0);
  compact();
  EXPECT_THAT(kinds(), ElementsAre("1 marker", "2 batch", "3 batch")) << "the data was there before this cleaning";
  more(1);
  compact();
  EXPECT_THAT(kinds(), ElementsAre("1 marker", "2 batch", "4 batch")) << "from now on its time runs";
  EXPECT_TRUE(protocol::batch_view(batches()[0]).has_delete_horizon());
  wait(config.delete_retention_ms);
  more(2);
  compact();
  EXPECT_THAT(kinds(), ElementsAre("2 batch", "5 batch"));
}

TEST_F(compacted_transactions_test, a_marker_that_is_all_that_is_known_of_a_producer_stays) {
  write({{"more", "1"}}, from_producer(7, 0, 0, true));
  end_transaction(7, true, 1);  // with a new epoch, as transaction.version 2 has it
  for (int i = 0; i < 4; ++i) {
    more(i);
    compact();
    wait(config.delete_retention_ms);
  }
  EXPECT_THAT(kinds(), ElementsAre("1 marker", "5 batch"));
}

TEST_F(compacted_transactions_test, readers_of_old_files_are_told_what_was_aborted) {
  write({{"a", "1"}});
  write({{"a", "aborted"}}, from_producer(7, 0, 0, true));
  end_transaction(7, false);
  write({{"b", "1"}}, from_producer(7, 1, 0));
  roll();
  flush();
  const auto aborted = *log->find_aborted(offset{0}).run(offset{4});
  ASSERT_EQ(aborted.size(), 1u);
  const auto before = log->find_aborted(offset{0});
  ASSERT_TRUE(log->is_current(before));
  auto job = begin_compaction();
  ASSERT_TRUE(job);
  EXPECT_FALSE(log->is_current(before)) << "its files get other contents now";
  EXPECT_EQ(*log->find_aborted(offset{0}).run(offset{4}), aborted);
  ASSERT_TRUE(place_segment());
  EXPECT_EQ(*log->find_aborted(offset{0}).run(offset{4}), aborted);
  ASSERT_TRUE(go_on(*job));
  more(0);
  compact();
  EXPECT_TRUE(log->find_aborted(offset{0}).run(offset{4})->empty()) << "of its records nothing is left anywhere";
  EXPECT_THAT(told(), ElementsAre("0 a=1", "3 b=1", "4 more=0"));
}

TEST_F(compacted_transactions_test, records_whose_transaction_ends_in_a_later_segment) {
  write({{"a", "1"}});
  write({{"a", "aborted"}, {"b", "aborted"}}, from_producer(7, 0, 0, true));
  roll();
  write({{"c", "1"}});
  end_transaction(7, false);
  flush();
  ASSERT_TRUE(try_compact());
  EXPECT_EQ(cleaned_to(*log), offset{3});
  EXPECT_THAT(told(), ElementsAre("0 a=1", "3 c=1"));
  EXPECT_THAT(kinds(), ElementsAre("0 batch", "2 empty batch", "3 batch", "4 marker"));
}

}  // namespace jackdaw::log
