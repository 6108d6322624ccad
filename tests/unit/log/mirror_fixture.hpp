// The log of a mirror partition, and batches as a source cluster returns them.
#pragma once

#include <gmock/gmock.h>

#include <initializer_list>

#include "compaction_fixture.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/mirrored_batches.hpp"

namespace jackdaw::log {

class mirror_fixture : public compaction_fixture {
 protected:
  using batch_bytes = std::vector<std::byte>;

  mirror_fixture() {
    config.cleanup_compact = false;
    config.cleanup_delete = true;
    config.is_mirror = true;
    config.foreign = {leader_epoch{INT32_MAX}, producer_id{1000}, producer_id{2000}};
    reconfigure();
  }

  static batch_bytes placed(batch_bytes batch, std::int64_t base, int epoch) {
    protocol::mutable_batch header(batch);
    header.set_base_offset(offset{base});
    header.set_leader_epoch(leader_epoch{epoch});
    return batch;
  }
  static batch_bytes source_batch(std::int64_t base, int epoch, int count = 1) {
    return placed(make_batch(count), base, epoch);
  }
  static batch_bytes joined(std::initializer_list<batch_bytes> batches) {
    batch_bytes all;
    for (const auto& batch : batches) all.insert(all.end(), batch.begin(), batch.end());
    return all;
  }
  template <class T>
  static batch_bytes with_field(batch_bytes batch, std::size_t position, T value) {
    store_be(batch.data() + position, value);
    store_be(batch.data() + protocol::batch_field::crc,
             crc32c(bytes_view(batch).subspan(protocol::batch_field::attributes)));
    return batch;
  }

  // As a mirror's leader appends. Returns the problem, if any.
  std::string mirror(batch_bytes batches) {
    const auto plan = plan_mirrored_append(*log, batches, bounds, scratch.reader);
    if (!plan) return plan.error().detail;
    if (plan->restart_at && !log->truncate_fully_and_start_at(*plan->restart_at)) return "failed to restart";
    for (const auto piece : plan->pieces) {
      const auto out = append({piece.begin(), piece.end()}, append_origin::replication);
      if (!out.ok()) return out.message;
    }
    log->high_watermark_moved(log->log_end_offset());
    return {};
  }
  std::vector<std::int64_t> record_offsets() {
    std::vector<std::int64_t> all;
    for (const auto& record : contents()) all.push_back(record.at);
    return all;
  }
  // Without a snapshot at the end, so that the batches are replayed.
  void reopen_unclean() {
    flush();
    open(false, false, offset{0}, log->log_start_offset());
    EXPECT_FALSE(report.notable()) << report.detail;
  }

  mirror_bounds bounds{offset{0}, leader_epoch{1000}};
};

}  // namespace jackdaw::log
