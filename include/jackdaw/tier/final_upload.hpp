// The last upload of a deleted topic's partition (docs/development/tiered-storage.md#final-uploads).
//
//   ROOT/backups/TOPIC-ID/PARTITION/CHAIN/END-BASE-EPOCH-UPLOAD.log    the records that the bucket lacked; no indexes
//   ROOT/backups/TOPIC-ID/final/PARTITION/BROKER.final                 a final_log, written last
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/tier/tail_plan.hpp"

namespace jackdaw::tier {

// What a restore needs if no metadata snapshot has the topic's last state.
struct topic_definition {
  uuid id;
  std::string name{};
  metadata::config_map configs{};
  std::int32_t partition_count = 0;
  std::int16_t replication_factor = 0;
  std::vector<bool> unallocated{};  // by partition index; ends with the last `true`
  bool is_tiered = false;
  metadata::remote_generation generation{0};
  timestamp_ms deleted_at{-1};  // by the broker's clock

  static topic_definition of(const metadata::image& image, const metadata::topic& topic, timestamp_ms now);
  bool is_allocated(partition_id p) const noexcept;
};

// A replica's log at the deletion of its topic.
struct deleted_log {
  topic_definition topic;
  partition_id partition;
  leader_epoch epoch{};  // of the partition
  bool was_leader = false;
  offset start{0};
  offset recovery_point{0};
  offset tiered_end{0};
  offset restored_end{0};  // a log that ends below this was still loading, and has no records of its own
};

// For the file in the log's directory.
std::vector<std::byte> encode_deleted_log(const deleted_log& log);
result<deleted_log> decode_deleted_log(bytes_view content, std::string_view path);

// Where the bucket has the offsets from `log.start` to `end`.
struct final_log {
  deleted_log log;
  offset end{0};
  leader_epoch last_epoch{};
  std::string base_chain{};  // the backup that has the offsets below `base_end`; empty for a tiered topic
  offset base_end{0};
  std::vector<tail_plan::source> sources{};  // the rest

  // Of two replicas, the greater one has more acknowledged records.
  std::pair<leader_epoch, offset> extent() const noexcept { return {last_epoch, end}; }
};

bool is_final_log_key(std::string_view key);
// Calls block on the store. Corrupt objects are omitted.
result<std::vector<final_log>> load_final_logs(object_store& store, std::string_view root, const uuid& topic,
                                               std::optional<partition_id> partition = std::nullopt);
// From one final log. Nothing if the topic has none.
result<std::optional<topic_definition>> load_topic_definition(object_store& store, std::string_view root,
                                                              const uuid& topic);

// Used by one thread at a time. Calls block on the disk and the store.
class final_upload {
 public:
  struct context {
    std::vector<std::string> roots;
    broker_id broker;
    timestamp_ms now;
    std::uint64_t random = 0;
    upload_pacer pace{};
    const log::recovered_journal* journal = nullptr;  // of the log directory
  };

  final_upload(log::disk& disk, std::string directory, deleted_log deleted);

  const deleted_log& deleted() const noexcept { return out_.log; }
  const std::string& directory() const noexcept { return directory_; }
  // The local log is no longer needed.
  bool is_done() const noexcept { return is_done_; }
  std::int64_t uploaded_bytes() const noexcept { return uploaded_bytes_; }

  // The upload is done if another replica has stored at least the same records.
  result<void> check_other_replicas(object_store& store, std::string_view root);
  // Uploads at most one segment, and the final log after the last one. Can be repeated after an error.
  result<void> advance(object_store& store, const context& with);

 private:
  result<void> take_step(object_store& store, const context& with);
  result<void> open_log(const context& with);
  result<void> find_uploaded_records(object_store& store, const log_location& where, std::uint64_t random);
  result<void> upload_segment(object_store& store, log_location where, const context& with);

  log::disk& disk_;
  std::string directory_;
  final_log out_;  // `end` is the progress
  std::unique_ptr<log::partition_log> local_;
  std::optional<std::pair<leader_epoch, offset>> local_extent_;
  std::string chain_;  // empty until the backup is listed
  std::int64_t uploaded_bytes_ = 0;
  bool is_done_ = false;
};

}  // namespace jackdaw::tier
