// A topic's effective settings, typed, and the checks that Kafka makes on topic settings as a whole.
#pragma once

#include <cstdint>

#include "jackdaw/base/config.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw {

// compression.type, with the codecs' numbers in a batch. `producer` keeps what the producer chose.
enum class compression_policy : std::int8_t { producer = -1, none = 0, gzip = 1, snappy = 2, lz4 = 3, zstd = 4 };

// Fields carry the names and defaults of the topic keys, whose rows in src/base/config/topic_keys.cpp name them.
// Negative limits mean none, as in Kafka.
struct topic_config {
  bool cleanup_compact = false;  // cleanup.policy contains "compact"
  bool cleanup_delete = true;    // cleanup.policy contains "delete"
  compression_policy compression_type = compression_policy::producer;
  std::int32_t compression_gzip_level = -1;
  std::int32_t compression_lz4_level = 9;
  std::int32_t compression_zstd_level = 3;
  std::int64_t delete_retention_ms = 86400000;  // of tombstones and transaction markers
  std::int64_t file_delete_delay_ms = 60000;
  std::int64_t flush_messages = 9223372036854775807;
  std::int64_t flush_ms = 9223372036854775807;
  bool write_caching = false;  // the high watermark does not wait for the disk
  std::int32_t index_interval_bytes = 4096;
  std::int64_t max_compaction_lag_ms = 9223372036854775807;
  std::int64_t min_compaction_lag_ms = 0;
  double min_cleanable_dirty_ratio = 0.5;
  std::int32_t max_message_bytes = 1048588;
  std::int64_t message_timestamp_after_max_ms = 3600000;
  std::int64_t message_timestamp_before_max_ms = 9223372036854775807;
  bool message_timestamp_log_append_time = false;  // message.timestamp.type
  std::int32_t min_insync_replicas = 1;
  // Zeros are written ahead of the end of the last segment, a few hundred KiB at a time, so that most syncs don't have
  // to write the file's size, too.
  bool preallocate = false;
  std::int64_t retention_bytes = -1;
  std::int64_t retention_ms = 604800000;
  bool retention_from_arrival = true;
  std::int32_t segment_bytes = 1073741824;
  std::int32_t segment_index_bytes = 10485760;
  std::int64_t segment_jitter_ms = 0;
  std::int64_t segment_ms = 604800000;

  bool remote_storage_enable = false;
  bool remote_log_copy_disable = false;
  bool remote_allow_missing_state = false;
  std::int64_t local_retention_bytes = -2;  // -2: the total retention
  std::int64_t local_retention_ms = -2;
  std::int64_t remote_copy_lag_bytes = -1;  // -1: the effective local retention
  std::int64_t remote_copy_lag_ms = 0;
  std::int64_t remote_max_local_only_ms = -1;

  std::int64_t effective_local_retention_bytes() const noexcept {
    return local_retention_bytes == -2 ? retention_bytes : local_retention_bytes;
  }
  std::int64_t effective_local_retention_ms() const noexcept {
    return local_retention_ms == -2 ? retention_ms : local_retention_ms;
  }

  bool operator==(const topic_config&) const = default;
};

// `layers.resource` holds the topic's own settings.
topic_config effective_topic_config(const config_layers& layers);

// What Kafka checks when a topic is created or altered: known names, each value, and values against each other.
// `proposed` is the topic's own settings after the change; `layers` gives the brokers' part, its `resource` is not
// read. The error's sentence is Kafka's; its code is always errc::invalid_argument.
result<void> check_topic_config(const config_map& proposed, const config_layers& layers);
// The additional rules for a tiered topic, whose own settings are in `layers.resource`.
result<void> check_tiered_config(const config_layers& layers);

}  // namespace jackdaw
