#include "jackdaw/log/end_gap.hpp"

#include "compaction_fixture.hpp"

namespace jackdaw::log {
namespace {

class end_gap_test : public compaction_fixture {
 protected:
  // "from-to"
  std::string gap_below(offset high_watermark) {
    const auto gap = end_gap_lookup(*log, high_watermark).run(disk);
    if (!gap) return to_string(gap.error());
    return std::to_string(gap->from.value()) + '-' + std::to_string(gap->to.value());
  }
  std::string gap() { return gap_below(log->log_end_offset()); }
  void write_in_transaction(std::int64_t producer, std::int32_t sequence) {
    write({{"k", "v"}}, from_producer(producer, 0, sequence, true));
  }
};

TEST_F(end_gap_test, is_empty_behind_plain_records_and_open_transactions) {
  EXPECT_EQ(gap(), "0-0");
  write({{"a", "1"}, {"b", "2"}});
  EXPECT_EQ(gap(), "2-2");
  write_in_transaction(7, 0);
  EXPECT_EQ(gap(), "3-3");
}

TEST_F(end_gap_test, has_markers_and_aborted_records_but_no_committed_ones_between_them) {
  write_in_transaction(7, 0);
  write_in_transaction(8, 0);
  write_in_transaction(7, 1);
  end_transaction(8, true);
  EXPECT_EQ(gap(), "3-4");
  end_transaction(7, false);
  EXPECT_EQ(gap(), "2-5");
  EXPECT_EQ(gap_below(offset{4}), "3-4") << "consumers don't see the abort yet";
}

TEST_F(end_gap_test, ends_at_an_earlier_commit_of_the_same_producer_segments_back_and_after_a_restart) {
  small_segments();
  write_in_transaction(7, 0);
  end_transaction(7, true);
  for (int sequence = 1; sequence <= 50; ++sequence) write_in_transaction(7, sequence);
  end_transaction(7, false);
  ASSERT_GT(log->segment_count(), 2u);
  EXPECT_EQ(gap(), "1-53");
  close();
  open(false, true, offset{53});
  EXPECT_EQ(gap(), "1-53");
}

TEST_F(end_gap_test, has_what_compaction_removed_from_the_end) {
  write({{"a", "1"}, {"b", "2"}});
  write({{"b", std::nullopt}});
  compact();
  EXPECT_EQ(gap(), "3-3") << "the tombstone is a record";
  now.value += 10'000;
  write_in_transaction(7, 0);
  end_transaction(7, false);
  compact();
  EXPECT_EQ(gap(), "1-5");
}

}  // namespace
}  // namespace jackdaw::log
