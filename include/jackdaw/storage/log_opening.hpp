// Applies a log_plan: opens or creates the log, which recovers it and replays the journal. On a worker thread.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "jackdaw/log/last_batch.hpp"
#include "jackdaw/storage/data_directories.hpp"
#include "jackdaw/storage/log_rules.hpp"

namespace jackdaw::storage {

struct opened_log {
  result<std::unique_ptr<log::partition_log>> log = fail(errc::closed, "the log was not opened");
  log::recovery_report report{};
  offset high_watermark{0};
  std::optional<log::batch_after_gap> unverified{};
  std::string orphan{};  // the new path of a directory that had the partition's name, and belongs to another topic
  std::uint64_t orphan_bytes = 0;

  bool needs_sync() const { return log && ((*log)->needs_repair() || (*log)->wants_flush()); }
  log_findings findings(offset log_end) const;
};

opened_log open_log(const data_directories& directories, const log_plan& plan);
// Must follow open_log(). Makes the recovered records durable, and then releases the log's journal entries.
void sync_log(const data_directories& directories, const log_plan& plan, opened_log& opened);

}  // namespace jackdaw::storage
