// A segment has lost its .txnindex and .txncrc, and kept its other files.
#include "jackdaw/log/verified_read.hpp"
#include "missing_segment_fixture.hpp"

namespace jackdaw::log {
namespace {

class lost_txn_index : public missing_segment {
 protected:
  void restart_without_index(std::int64_t base) {
    const offset end = log->log_end_offset();
    close();
    for (const auto* suffix : {".txnindex", ".txncrc"})
      static_cast<void>(disk.remove(segment_path(dir, offset{base}, suffix)));
    open(false, true, end);
    log->high_watermark_moved(end);
  }
};

TEST_F(lost_txn_index, blocks_read_committed_until_a_repair_has_rebuilt_it) {
  restart_without_index(4);
  EXPECT_TRUE(is_corrupt(aborts_at_start()));
  EXPECT_EQ(scan(0).corrupt_txn_index, offset{4});
  segment_repair job(*log, scan(4), {});
  ASSERT_TRUE(job.run(disk, UINT64_MAX).value() && job.put_into(*log, now) && place_segment());
  EXPECT_EQ(aborts_at_start().value().at(0).id, producer_id{7});
}

TEST_F(lost_txn_index, is_noticed_in_the_active_segment) {
  write({{"aborted", "v"}}, from_producer(8, 0, 0, true));
  end_transaction(8, false);
  restart_without_index(10);
  EXPECT_TRUE(is_corrupt(log->find_aborted(offset{11}).run(offset{12})));
}

TEST_F(lost_txn_index, stops_compaction) {
  set_tiered(false);
  restart_without_index(4);
  EXPECT_TRUE(is_corrupt(try_compact()));
}

TEST_F(lost_txn_index, an_abort_without_records_is_no_loss_and_is_verified_once) {
  end_transaction(8, false);
  restart_without_index(10);
  auto lookup = log->find_aborted(offset{10});
  EXPECT_TRUE(lookup.run(offset{12}).value().empty());
  read_cache(*log).note_verified(lookup);
  EXPECT_FALSE(log->find_aborted(offset{10}).needs_disk());
}

}  // namespace
}  // namespace jackdaw::log
