// The appends of mirror partitions that this shard leads. A cluster link takes the place of the producers.
#pragma once

#include <optional>

#include "context/shard_context.hpp"
#include "jackdaw/link/mirror_position.hpp"
#include "partitions/partition_store.hpp"

namespace jackdaw::broker {

// The source's log start offset, as far as this leader of a protected mirror knows it; otherwise 0.
offset known_source_start(const partition& p);

class mirror_appends {
 public:
  mirror_appends(shard_context& shard, partition_store& partitions) : shard_(shard), partitions_(partitions) {}

  // Nothing unless this broker leads the partition as a mirror and its log is open. Starts to open the log.
  std::optional<link::mirror_position> position(const partition_key& key);
  // Appends the batches, and advances the log start offset as far as the high watermark allows. Does nothing
  // if the log no longer ends at `write.from`, or the topic is no longer mirroring. May append only the first batches:
  // the returned position shows where to continue.
  link::mirror_outcome append(const partition_key& key, const link::mirror_write& write);

  // Aborts the source's open transactions in a promoted topic. No local batch may be appended until this succeeds.
  bool abort_mirrored_transactions(partition& p);

 private:
  partition* find_led(const partition_key& key);
  // These return false without a problem if the log is only busy.
  bool append_mirrored(partition& p, const link::mirror_write& write, std::string& problem);
  // Before batches that continue the log at or after `source_start`. False if they must not be appended.
  bool pass_skipped_offsets(partition& p, bytes_view batches, offset source_start, std::string& problem);
  // The same for a protected mirror, which keeps its records.
  bool leave_gap(partition& p, bytes_view batches, offset source_start, std::string& problem);
  bool restart_log(partition& p, offset start, std::string& problem);
  static bool append_batches(partition& p, mutable_bytes batches, log::append_origin origin, std::string& problem,
                             std::optional<timestamp_ms> source_arrival = std::nullopt);
  void advance_log_start(partition& p, offset start);

  shard_context& shard_;
  partition_store& partitions_;
  protocol::record_reader reader_;
};

}  // namespace jackdaw::broker
