// A log that can lose a segment with all its files, and be repaired.
#pragma once

#include "jackdaw/log/segment_insertion.hpp"
#include "jackdaw/log/segment_repair.hpp"
#include "tiered_fixture.hpp"

namespace jackdaw::log {

// Segments of two offsets each. The one at 4 has the abort marker of offset 0, and the one at 10 is active.
class missing_segment : public tiered_fixture {
 protected:
  missing_segment() {
    is_repairable = true;
    config.remote_storage_enable = false;
    reconfigure();
    write({{"aborted", "v"}}, from_producer(7, 0, 0, true));
    for (std::int64_t at = 1; at <= 10; ++at) {
      if (at % 2 == 0) roll();
      if (at == 4) end_transaction(7, false);
      if (at != 4) EXPECT_TRUE(append(batch_of({{std::to_string(at), "v"}}, {}, 1000 * at)).ok());
    }
    flush();
  }
  void restart_without(std::int64_t base) {
    const offset start = log->log_start_offset();
    const offset end = log->log_end_offset();
    close();
    for (const auto* suffix : {".log", ".index", ".timeindex", ".txnindex", ".txncrc", ".snapshot"})
      static_cast<void>(disk.remove(segment_path(dir, offset{base}, suffix)));
    open(false, true, end, start);
    log->high_watermark_moved(end);
  }
  segment_damage scan(std::int64_t at) {
    auto job = corruption_scan::prepare(*log, disk, offset{at}).value();
    EXPECT_TRUE(job.run(UINT64_MAX).value());
    return job.damage();
  }
  void repair(std::int64_t at, const auto& fill) {
    const auto damage = scan(at);
    range_copy copy(damage.ranges.at(0), history_of(*log));
    fill(copy);
    ASSERT_TRUE(copy.is_safe());
    segment_repair job(*log, damage, {copy});
    ASSERT_TRUE(job.run(disk, UINT64_MAX).value() && job.put_into(*log, now) && place_segment());
  }
  void insert(std::int64_t base) {
    segment_insertion job(*log, offset{base});
    ASSERT_TRUE(job.run(disk) && job.put_into(*log, now));
  }
  std::vector<std::byte> segment_bytes(std::int64_t base) {
    return disk.content(segment_path(dir, offset{base}, ".log"));
  }
  static std::size_t first_batch_size(bytes_view batches) {
    return (*protocol::batch_iterator(batches).next())->size_bytes();
  }
  result<std::vector<aborted_transaction>> aborts_at_start() { return log->find_aborted(offset{0}).run(offset{2}); }
  static bool is_corrupt(const auto& outcome) { return !outcome && outcome.error().code == errc::corrupt; }
};

}  // namespace jackdaw::log
