// What a replica's log must contain, and what it has lost if it contains less. Pure. Logs open on first use, so each is
// decided then, from the facts of startup and the current metadata.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/storage/found_logs.hpp"

namespace jackdaw::storage {

struct replica_facts {
  log::topic_partition name{};
  uuid topic_id{};
  std::size_t directory = 0;  // index into log.dirs
  std::string path{};
  std::shared_ptr<const log::log_config> config{};
  timestamp_ms now{};
  bool has_remote_records = false;

  std::optional<found_log> found{};  // at startup, unless the broker has removed that log since
  // With `found`:
  bool may_have_copies = false;  // on another replica, or in a backup
  const log::recovered_journal* journal = nullptr;
  // Without it:
  bool is_checkpointed = false;         // a checkpoint shows that it had records
  bool may_be_away = false;             // in a missing directory
  bool has_assigned_directory = false;  // in the metadata
  bool was_removed = false;             // by this process
};

struct log_plan {
  log::topic_partition name{};
  std::size_t directory = 0;
  log::open_options options{};
  offset high_watermark{0};  // from the checkpoint
  // After an unclean shutdown, a log start offset without a topic ID may be that of an earlier topic with this name.
  offset uncertain_log_start{0};
  bool had_records = false;  // possibly. They are lost unless the log exists and belongs to this topic
};
log_plan plan_log(replica_facts facts);
// For the new log that replaces one of another topic.
log::open_options replacement_options(const log_plan& plan);

// A log after its opening.
struct log_findings {
  offset log_end{0};
  offset high_watermark{0};     // the highest that was stored
  bool is_replacement = false;  // of a log of another topic
  bool lacks_synced_records = false;
  bool was_truncated = false;
  bool has_suspect_last_batch = false;
};

struct log_losses {
  bool has_vanished = false;
  bool has_lost_synced_records = false;
  bool has_lost_tail = false;  // synced or committed records
  bool may_have_lost_records = false;
};
log_losses decide_losses(const log_plan& plan, const log_findings& found) noexcept;

}  // namespace jackdaw::storage
