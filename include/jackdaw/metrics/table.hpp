// The table of metrics: one row for each, read by the writer of Prometheus' formats, the documentation and the tests.
// Rows live in src/metrics/*_rows.cpp; docs/reference/metrics.md is made from them. Whoever needs a new figure adds it
// to `metric`, writes its row, and counts at one place.
//
// Monitoring that was made for Apache Kafka asks for the names that its exporters give: a metric has all of its names
// at once, and each is a family of its own in what is written.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace jackdaw::metrics {

// In the order of the rows.
enum class metric : std::uint16_t {
  // Traffic of topics
  messages_in,
  bytes_in,
  bytes_out,
  produce_requests,
  fetch_requests,
  failed_produce_requests,
  failed_fetch_requests,
  produce_conversions,
  fetch_conversions,
  // Requests
  requests,
  request_errors,
  total_time,
  request_queue_time,
  local_time,
  remote_time,
  response_queue_time,
  response_send_time,
  produce_time,
  request_queue_size,
  response_queue_size,
  delayed_operations,
  handlers_idle,
  network_idle,
  fetch_sessions,
  fetch_session_evictions,
  // Connections and quotas
  connections,
  client_connections,
  connection_creation_rate,
  connection_close_rate,
  acceptor_blocked,
  produce_byte_rate,
  produce_throttle_time,
  fetch_byte_rate,
  fetch_throttle_time,
  request_time_share,
  request_throttle_time,
  login_failures,
  denials,
  client_metric,
  // Partitions
  log_end_offset,
  log_start_offset,
  log_size,
  replicas,
  in_sync_replicas,
  under_replicated,
  under_min_isr,
  at_min_isr,
  high_watermark,
  oldest_offset,
  partition_leader,
  leader_is_preferred,
  // Consumer groups
  committed_offset,
  lag,
  committed_offset_sum,
  lag_sum,
  lag_time,
  catch_up_time,
  consumed,
  untold_offsets,
  group_members,
  groups,
  groups_preparing_rebalance,
  groups_completing_rebalance,
  groups_stable,
  groups_empty,
  groups_dead,
  transactions_load_time_avg,
  transactions_load_time_max,
  // This broker's replicas and disks
  led_partitions,
  held_replicas,
  under_replicated_partitions,
  under_min_isr_partitions,
  isr_shrinks,
  isr_expands,
  slow_followers,
  excluded_brokers,
  acks_wait_max,
  replica_max_lag,
  replica_min_fetch_rate,
  log_flush_time,
  log_flush_failures,
  journal_bytes,
  journal_failures,
  compactions,
  compaction_read_bytes,
  compaction_freed_bytes,
  uncompactable_logs,
  corrupt_ranges_found,
  corrupt_ranges,
  offline_log_directories,
  log_directory_size,
  log_directory_free,
  log_directory_slow,
  log_directory_saturated,
  log_directory_pending_time,
  log_directory_unwritten,
  log_directory_written,
  log_directory_throttle_time,
  scrubbed_bytes,
  scrub_completion_time,
  // Tiered storage
  remote_copy_bytes,
  remote_copy_requests,
  remote_copy_errors,
  remote_fetch_bytes,
  remote_fetch_requests,
  remote_fetch_errors,
  remote_delete_requests,
  remote_delete_errors,
  remote_state_requests,
  remote_state_errors,
  remote_copy_lag_bytes,
  remote_copy_lag_segments,
  remote_delete_lag_bytes,
  remote_delete_lag_segments,
  remote_log_size_bytes,
  remote_log_metadata_count,
  remote_log_size_computation_time,
  remote_oldest_pending_age,
  remote_recovery_point_age,
  remote_recovery_point_overdue,
  remote_retention_percent,
  remote_local_retention_percent,
  remote_fetch_expirations,
  remote_list_offsets_expirations,
  remote_copy_throttle_avg,
  remote_copy_throttle_max,
  remote_fetch_throttle_avg,
  remote_fetch_throttle_max,
  remote_download_time,
  remote_copiers_idle,
  remote_readers_idle,
  remote_reader_queue_size,
  remote_cache_bytes,
  remote_cache_hits,
  remote_cache_misses,
  remote_corrupt_objects,
  remote_marker_verified,
  remote_root_owned,
  remote_deletions_suspended,
  remote_deletions_waiting,
  remote_snapshot_age,
  remote_snapshot_errors,
  remote_backup_bytes,
  remote_backup_errors,
  remote_backup_lag,
  remote_checkpoint_age,
  // Cluster links
  link_lag_records,
  link_lag_seconds,
  link_received_bytes,
  link_failing_partitions,
  link_mirrors,
  link_paused,
  link_sync_age,
  link_skipped_offsets,
  // The cluster and its quorum
  active_controllers,
  cluster_topics,
  cluster_partitions,
  offline_partitions,
  not_preferred_leaders,
  unclean_elections,
  leader_changes,
  failovers,
  self_healing_stalled,
  brokers,
  broker_addresses,
  topic_partitions,
  quorum_state,
  quorum_epoch,
  quorum_leader,
  quorum_vote,
  quorum_high_watermark,
  quorum_log_end,
  quorum_append_rate,
  quorum_fetch_rate,
  quorum_commit_time,
  quorum_bytes_in,
  quorum_bytes_out,
  quorum_requests,
  quorum_responses,
  quorum_elections,
  quorum_sync_time,
  quorum_partial_copy,
  // The process
  broker_state,
  disk_read_bytes,
  disk_write_bytes,
  audit_written,
  audit_dropped,
  audit_suppressed,
  audit_write_errors,
  cpu_time,
  open_files,
  open_files_max,
  resident_memory,
  start_time,
  memory_used,
  memory_limit,
  memory_refusals,
  stalled_shards,
  certificate_expiry,
  build,
};
inline constexpr std::size_t metric_count = static_cast<std::size_t>(metric::build) + 1;

// A counter only grows, from 0 at the start. A summary has times: quantiles of the last minutes, and their number and
// sum since the start. A histogram counts since the start how many stayed within each of some times.
enum class metric_kind : std::uint8_t { counter, gauge, summary, histogram };
constexpr bool is_of_times(metric_kind kind) noexcept {
  return kind == metric_kind::summary || kind == metric_kind::histogram;
}

// How the values that several shards give of one series become one. `apart`: each series comes from one shard only,
// which saves comparing them.
enum class merge_rule : std::uint8_t { apart, sum, most, least };

// Where a name is known from. A name may be known from several.
enum class dialect : std::uint8_t {
  jmx = 1,        // Prometheus' JMX agent with the rules of its Kafka examples, of Strimzi's too
  confluent = 2,  // the same agent with Confluent's rules, which Grafana's boards share
  exporter = 4,   // kafka_exporter
  article = 8,    // written about, served by no exporter
  jackdaw = 16,   // Kafka has no such figure
};
constexpr dialect operator|(dialect a, dialect b) noexcept {
  return static_cast<dialect>(static_cast<std::uint8_t>(a) | static_cast<std::uint8_t>(b));
}
constexpr bool has(dialect all, dialect one) noexcept {
  return (static_cast<std::uint8_t>(all) & static_cast<std::uint8_t>(one)) != 0;
}

struct metric_name {
  std::string_view text;  // as in the text format: a counter's ends in "_total"
  dialect known_from = dialect::jackdaw;
  // One for each of the metric's labels, in their order, separated by commas: "clientId+clientid" gives one value under
  // both names. Fewer than the metric has: series with a value for a later one are left out. Nothing: the metric's.
  std::optional<std::string_view> labels = std::nullopt;
  // Only for who asks for it by name: it would double a large family.
  bool is_on_request = false;
};

struct metric_row {
  metric id;
  metric_kind kind;
  merge_rule merge;
  std::string_view unit;    // "bytes", "ms"; "1": a yes (1) or no (0)
  std::string_view labels;  // separated by commas; empty: one series
  std::string_view help;    // one sentence, without quotes or backslashes
  std::array<metric_name, 4> all_names;

  std::span<const metric_name> names() const noexcept {
    std::size_t count = 0;
    while (count < all_names.size() && !all_names[count].text.empty()) ++count;
    return {all_names.data(), count};
  }
};

struct metric_section {
  std::string_view title;
  std::string_view remarks;  // Markdown; may be empty
  std::span<const metric_row> rows;
};

// All of it lives as long as the program; any thread.
std::span<const metric_section> sections() noexcept;
const metric_row& row_of(metric m) noexcept;

// What "# TYPE" says of a name, in the words of the text format.
std::string_view type_of(const metric_row& row, const metric_name& name) noexcept;

}  // namespace jackdaw::metrics
