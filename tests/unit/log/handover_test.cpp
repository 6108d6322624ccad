// A log that was copied batch by batch knows what the one knew that it was made of, and so does the next process.
#include "jackdaw/log/handover.hpp"

#include <gmock/gmock.h>

#include "compaction_fixture.hpp"
#include "jackdaw/log/arrivals.hpp"
#include "jackdaw/log/corruption_scan.hpp"

namespace jackdaw::log {

using ::testing::ElementsAre;

class handover_test : public compaction_fixture {
 protected:
  struct known {
    std::int64_t start;
    std::int64_t end;
    std::int64_t stable;
    std::int64_t cleaned;
    leader_epochs epochs;
    std::vector<std::string> producers;
    std::vector<std::string> records;
    std::optional<timestamp_ms> arrival;
    bool operator==(const known&) const = default;
  };
  known what_it_knows() {
    known k{log->log_start_offset().value(),
            log->log_end_offset().value(),
            log->last_stable_offset(log->log_end_offset()).value(),
            cleaned_to(*log).value(),
            log->epochs(),
            {},
            told(),
            late_arrival(*log, log->log_start_offset(), log->log_end_offset())};
    for (const auto& p : log->describe_producers()) {
      k.producers.push_back(std::to_string(p.id.value()) + " epoch " + std::to_string(p.epoch.value()) + " sequence " +
                            std::to_string(p.last_sequence) + " open since " +
                            std::to_string(p.transaction_start.value()));
    }
    return k;
  }

  // As a move between data directories does it.
  void move_log() {
    const auto records = batches();
    dir = "/data/copy" + std::to_string(++copies_) + "-0";
    // A batch may begin below the log's start.
    auto from = log->log_start_offset();
    if (!records.empty()) from = std::min(from, protocol::batch_view(records.front()).base_offset());
    auto copy = *try_open(true, false, offset{0}, from);
    for (auto batch : records) {
      append_options options;
      options.now = now;
      options.origin = append_origin::raft;
      ASSERT_TRUE(copy->append(batch, options, scratch).ok());
    }
    const log_handover handover(*log, log->log_end_offset());
    ASSERT_TRUE(handover.put_into(disk, dir));
    const auto taken = take_handover(*copy, disk, now);
    ASSERT_TRUE(taken) << to_string(taken.error());
    std::swap(log, copy);
    flush();
    inherit(*log, *copy);
    log->check();
  }
  // Before any checkpoint of the data directory speaks of it.
  void restart(crash_kind kind) {
    log.reset();
    disk.crash(kind);
    open();
    log->high_watermark_moved(log->log_end_offset());
  }
  void moves_with_all_it_knows() {
    const auto before = what_it_knows();
    move_log();
    EXPECT_EQ(what_it_knows(), before);
    for (const auto kind : {crash_kind::process, crash_kind::worst}) {
      restart(kind);
      EXPECT_EQ(what_it_knows(), before);
      EXPECT_EQ(handed_over_high_watermark(disk, dir).value(), before.end);
      EXPECT_FALSE(report.damaged_below_recovery_point) << report.detail;
    }
    move_log();
    EXPECT_EQ(what_it_knows(), before);
  }

 private:
  int copies_ = 0;
};

TEST_F(handover_test, arrival_times) {
  auto batch = batch_of({{"a", "1"}});
  const timestamp_ms arrival = add_ms(now, 3'600'000);
  ASSERT_TRUE(log->append(batch, {.epoch = leader_epoch{1}, .now = now, .arrival = arrival}, scratch).ok());
  ASSERT_GE(what_it_knows().arrival, arrival);
  moves_with_all_it_knows();
}

TEST_F(handover_test, producers_and_transactions_whose_records_were_deleted) {
  config.cleanup_delete = true;
  reconfigure();
  write({{"a", "1"}}, from_producer(5, 2, 0));
  write({{"b", "1"}, {"b", "2"}}, from_producer(7, 0, 0, true));
  write({{"c", "1"}}, from_producer(8, 0, 0, true));
  end_transaction(8, false);
  roll();
  ASSERT_TRUE(append(batch_of({{"d", "1"}, {"d", "2"}, {"d", "3"}}), append_origin::client, 4).ok());
  ASSERT_TRUE(log->move_log_start(offset{6}));
  ASSERT_TRUE(log->apply_retention(log->log_end_offset(), now));
  ASSERT_EQ(log->last_stable_offset(offset{8}), offset{6}) << "a transaction of which nothing is left is open";
  moves_with_all_it_knows();
  EXPECT_TRUE(append(batch_of({{"a", "1"}}, from_producer(5, 2, 0))).duplicate);
  EXPECT_EQ(append(batch_of({{"a", "3"}}, from_producer(5, 2, 2))).error, append_error::out_of_order_sequence_number);
  end_transaction(7, true);
  EXPECT_EQ(log->last_stable_offset(offset{9}), offset{9});
}

TEST_F(handover_test, what_was_aborted_stays_so_and_what_is_clean_too) {
  write({{"a", "0"}, {"b", "0"}});
  write({{"a", "aborted"}}, from_producer(7, 0, 0, true));
  write({{"a", "1"}}, from_producer(8, 0, 0, true));
  end_transaction(7, false);
  end_transaction(8, true);
  compact();
  write({{"b", "aborted"}}, from_producer(7, 0, 1, true));
  end_transaction(7, false);
  write({{"b", "open"}}, from_producer(7, 0, 2, true));
  ASSERT_EQ(cleaned_to(*log), offset{6});
  ASSERT_THAT(told(), ElementsAre("1 b=0", "3 a=1", "8 b=open"));
  moves_with_all_it_knows();
}

TEST_F(handover_test, a_gap_at_the_end_is_no_loss) {
  is_repairable = ends_in_gap = true;
  write({{"a", "1"}});
  for (const char* value : {"1", "2", "3"}) write({{"b", value}});
  compact();
  ASSERT_TRUE(log->truncate_to(offset{3}));
  move_log();
  config.cleanup_compact = false;
  write({{"c", "1"}});
  log.reset();
  open(false, false, offset{3});
  EXPECT_EQ(log->log_end_offset(), offset{4});
  auto scan = corruption_scan::prepare(*log, disk, offset{0}).value();
  ASSERT_TRUE(scan.run(UINT64_MAX).value());
  EXPECT_TRUE(scan.damage().ranges.empty());
}

TEST_F(handover_test, an_end_behind_the_last_record) {
  write({{"a", "1"}});
  for (const char* value : {"1", "2", "3"}) write({{"b", value}});
  compact();
  ASSERT_TRUE(log->truncate_to(offset{3}));
  ASSERT_EQ(log->log_end_offset(), offset{3});
  ends_in_gap = true;
  ASSERT_EQ(batches().size(), 1u);
  moves_with_all_it_knows();
  EXPECT_EQ(write({{"c", "1"}}), 3);
  EXPECT_THAT(told(), ElementsAre("0 a=1", "3 c=1"));
}

TEST_F(handover_test, a_log_that_was_cut_afterwards_is_what_it_is) {
  for (int i = 0; i < 6; ++i) write({{"a", std::to_string(i)}});
  ASSERT_TRUE(log->move_log_start(offset{4}));
  move_log();
  ASSERT_TRUE(log->truncate_fully_and_start_at(offset{1}));
  write({{"b", "1"}});
  flush();
  restart(crash_kind::worst);
  EXPECT_EQ(log->log_start_offset(), offset{1});
  EXPECT_THAT(told(), ElementsAre("1 b=1"));
}

TEST_F(handover_test, checkpoints_that_know_as_much_take_its_place) {
  write({{"a", "1"}});
  move_log();
  ASSERT_TRUE(has_file("handed-over"));
  close();
  open(false, true, offset{1});
  EXPECT_FALSE(has_file("handed-over"));
}

}  // namespace jackdaw::log
