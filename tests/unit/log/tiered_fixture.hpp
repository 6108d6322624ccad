// A tiered log whose uploaded segments expire immediately.
#pragma once

#include "compaction_fixture.hpp"
#include "jackdaw/log/local_retention.hpp"
#include "segment.hpp"

namespace jackdaw::log {

class tiered_fixture : public compaction_fixture {
 protected:
  using offsets = std::vector<std::int64_t>;

  tiered_fixture() { set_tiered(true); }
  // Otherwise the log is compacted.
  void set_tiered(bool is_tiered) {
    config.cleanup_compact = !is_tiered;
    config.cleanup_delete = config.remote_storage_enable = is_tiered;
    config.retention_ms = -1;
    config.local_retention_bytes = 0;
    reconfigure();
  }
  // Segments at 0, 4, 8 and 12 (active), one leader epoch each. Producer 7 has a transaction open from offset 2.
  void write_history() {
    for (int i = 0; i < 4; ++i) {
      if (i > 0) roll();
      put(2, "v", 1000, i + 1);
      ASSERT_TRUE(
          append(make_batch(2, "t", 1000, from_producer(7, 0, 2 * i, true)), append_origin::client, i + 1).ok());
    }
    flush();
  }
  local_limits uploaded_to(std::int64_t end) const { return {log->log_end_offset(), offset{end}, now}; }
  result<void> retain(const local_limits& allowed) {
    local_retention_job job(*log, allowed);
    const auto done = job.run(disk);
    job.finish(*log);
    const auto removed = place_segment();
    return done ? removed : done;
  }
  result<void> restart_at(std::int64_t start, remote_prefix prefix) {
    auto job = log->prepare_restart(offset{start}, std::move(prefix), now);
    const auto done = job.run();
    return log->truncation_done(std::move(job), done);
  }
  // With empty checkpoints.
  void crash_and_open(crash_kind kind = crash_kind::process) {
    log.reset();
    disk.crash(kind);
    open();
  }
  // Log start, local log start and log end.
  offsets bounds() const {
    return {log->log_start_offset().value(), log->local_log_start_offset().value(), log->log_end_offset().value()};
  }
  // The ID, last sequence and transaction start of each producer.
  static offsets summary_of(const std::vector<producer_description>& producers) {
    offsets all;
    for (const auto& p : producers) all.insert(all.end(), {p.id.value(), p.last_sequence, p.transaction_start.value()});
    return all;
  }
  offsets producer_summary() const { return summary_of(log->describe_producers()); }
  std::string snapshot_path(std::int64_t at) const { return segment_path(dir, offset{at}, ".snapshot"); }
};

}  // namespace jackdaw::log
