// Metrics of partitions, of the groups that read them, and of this broker's replicas and disks.
#include "rows.hpp"

namespace jackdaw::metrics::rows {
namespace {

constexpr std::string_view place = "topic,partition";

constexpr metric_row partition_table[] = {
    {metric::log_end_offset, gauge, apart, "offset", place,
     "Log end offset: the offset of the next record appended to this replica.",
     called(both("kafka_log_log_logendoffset"))},
    {metric::log_start_offset, gauge, apart, "offset", place,
     "Log start offset: the first offset that this replica retains.", called(both("kafka_log_log_logstartoffset"))},
    {metric::log_size, gauge, apart, "bytes", place, "Size of this replica's log, excluding indexes.",
     called(both("kafka_log_log_size"))},
    {metric::replicas, gauge, apart, "replicas", place, "Replicas assigned to the partition.",
     called(both("kafka_cluster_partition_replicascount"), exporter("kafka_topic_partition_replicas"))},
    {metric::in_sync_replicas, gauge, apart, "replicas", place, "Number of in-sync replicas (ISR).",
     called(exporter("kafka_topic_partition_in_sync_replica"))},
    {metric::under_replicated, gauge, apart, "1", place, "1 if the partition is under-replicated.",
     called(both("kafka_cluster_partition_underreplicated"),
            exporter("kafka_topic_partition_under_replicated_partition"))},
    {metric::under_min_isr, gauge, apart, "1", place,
     "1 if the ISR is smaller than min.insync.replicas, so that writes with acks=all are rejected.",
     called(both("kafka_cluster_partition_underminisr"))},
    {metric::at_min_isr, gauge, apart, "1", place, "1 if the ISR size equals min.insync.replicas.",
     called(both("kafka_cluster_partition_atminisr"))},
    {metric::high_watermark, gauge, apart, "offset", place,
     "High watermark: the offset up to which consumers can read.",
     called(exporter("kafka_topic_partition_current_offset"))},
    {metric::oldest_offset, gauge, apart, "offset", place, "Earliest offset that consumers can read.",
     called(exporter("kafka_topic_partition_oldest_offset"))},
    {metric::partition_leader, gauge, apart, "node id", place, "Node ID of the partition leader.",
     called(exporter("kafka_topic_partition_leader"))},
    {metric::leader_is_preferred, gauge, apart, "1", place, "1 if the leader is the preferred replica.",
     called(exporter("kafka_topic_partition_leader_is_preferred"))},
};

constexpr std::string_view group_place = "group,topic,partition";
constexpr std::string_view exporter_place = "consumergroup,topic,partition";

constexpr metric_row group_table[] = {
    {metric::committed_offset, gauge, apart, "offset", group_place, "Committed offset of the group.",
     called(exporter("kafka_consumergroup_current_offset", exporter_place))},
    {metric::lag, gauge, apart, "records", group_place, "Consumer lag: the high watermark minus the committed offset.",
     called(exporter("kafka_consumergroup_lag", exporter_place),
            on_request(article("kafka_consumer_lag", "consumer_group,topic,partition")))},
    {metric::committed_offset_sum, gauge, sum, "offset", "group,topic",
     "Sum of the group's committed offsets in the topic.",
     called(exporter("kafka_consumergroup_current_offset_sum", "consumergroup,topic"))},
    {metric::lag_sum, gauge, sum, "records", "group,topic", "Sum of the group's lag in the topic's partitions.",
     called(exporter("kafka_consumergroup_lag_sum", "consumergroup+group,topic"))},
    {metric::lag_time, gauge, most, "seconds", "group,topic",
     "Age of the oldest record that the group has not consumed, across partitions. Ignores transaction markers and"
     " aborted, compacted or expired records at either end of the log.",
     called(own("jackdaw_consumergroup_lag_seconds", "consumergroup,topic"))},
    {metric::catch_up_time, gauge, most, "seconds", "group,topic",
     "Estimated time for the group to catch up at recent rates; +Inf if it is falling behind.",
     called(own("jackdaw_consumergroup_catch_up_seconds", "consumergroup,topic"))},
    {metric::consumed, counter, apart, "records", "group,topic",
     "Records consumed, measured as the advance of committed offsets between scrapes of this node.",
     called(article("kafka_messages_consumed_total", "consumer_group,topic"))},
    {metric::untold_offsets, gauge, apart, "offsets", "",
     "Committed offsets without per-partition series because jackdaw.metrics.group.partitions.max was reached.",
     called(own("jackdaw_metrics_untold_offsets"))},
    {metric::group_members, gauge, apart, "members", "group", "Members of the group, for any group protocol.",
     called(exporter("kafka_consumergroup_members", "consumergroup"))},
    {metric::groups, gauge, apart, "groups", "", "Groups coordinated by this node.",
     called(both("kafka_coordinator_group_groupmetadatamanager_numgroups"))},
    {metric::groups_preparing_rebalance, gauge, apart, "groups", "", "Rebalancing groups waiting for members to join.",
     called(both("kafka_coordinator_group_groupmetadatamanager_numgroupspreparingrebalance"))},
    {metric::groups_completing_rebalance, gauge, apart, "groups", "",
     "Rebalancing groups waiting for the partition assignment.",
     called(both("kafka_coordinator_group_groupmetadatamanager_numgroupscompletingrebalance"))},
    {metric::groups_stable, gauge, apart, "groups", "", "Groups in the Stable state.",
     called(both("kafka_coordinator_group_groupmetadatamanager_numgroupsstable"))},
    {metric::groups_empty, gauge, apart, "groups", "", "Groups without members.",
     called(both("kafka_coordinator_group_groupmetadatamanager_numgroupsempty"))},
    {metric::groups_dead, gauge, apart, "groups", "",
     "Groups in the Dead state. Always 0: groups are removed immediately.",
     called(both("kafka_coordinator_group_groupmetadatamanager_numgroupsdead"))},
    {metric::transactions_load_time_avg, gauge, apart, "ms", "",
     "Average time to load transaction state. Always 0: every controller already has the state.",
     called(both("kafka_server_transaction_coordinator_metrics_partition_load_time_avg"))},
    {metric::transactions_load_time_max, gauge, apart, "ms", "", "Maximum time to load transaction state. Always 0.",
     called(both("kafka_server_transaction_coordinator_metrics_partition_load_time_max"))},
};

constexpr metric_row replica_table[] = {
    {metric::led_partitions, gauge, sum, "partitions", "", "Partitions led by this broker.",
     called(both("kafka_server_replicamanager_leadercount"))},
    {metric::held_replicas, gauge, sum, "replicas", "", "Replicas hosted by this broker.",
     called(both("kafka_server_replicamanager_partitioncount"))},
    {metric::under_replicated_partitions, gauge, sum, "partitions", "",
     "Under-replicated partitions led by this broker.",
     called(both("kafka_server_replicamanager_underreplicatedpartitions"))},
    {metric::under_min_isr_partitions, gauge, sum, "partitions", "",
     "Partitions led by this broker whose ISR is smaller than min.insync.replicas. They reject writes with "
     "acks=all.",
     called(both("kafka_server_replicamanager_underminisrpartitioncount"))},
    {metric::isr_shrinks, counter, sum, "changes", "",
     "Lagging followers removed from the ISR of partitions led by this broker. Excludes broker failures.",
     called(jmx("kafka_server_replicamanager_isrshrinks_total"),
            confluent("kafka_server_replicamanager_isrshrinkspersec"))},
    {metric::isr_expands, counter, sum, "changes", "", "Followers added to the ISR of partitions led by this broker.",
     called(jmx("kafka_server_replicamanager_isrexpands_total"),
            confluent("kafka_server_replicamanager_isrexpandspersec"))},
    {metric::replica_max_lag, gauge, most, "records", "client_id",
     "Maximum replication lag of the follower replicas on this broker.",
     called(both("kafka_server_replicafetchermanager_maxlag", "clientId+clientid"))},
    {metric::replica_min_fetch_rate, gauge, least, "requests/s", "client_id",
     "Lowest rate of fetch requests from this broker to any leader.",
     called(both("kafka_server_replicafetchermanager_minfetchrate", "clientId+clientid"))},
    {metric::log_flush_time, summary, sum, "ms", "", "Duration of a partition log flush (fsync).",
     called(both("kafka_log_logflushstats_logflushrateandtimems"))},
    {metric::log_flush_failures, counter, sum, "flushes", "", "Failed partition log flushes (fsync).",
     called(own("jackdaw_log_flush_failures_total"))},
    {metric::compactions, counter, sum, "logs", "", "Completed log compactions.",
     called(own("jackdaw_compactions_total"))},
    {metric::compaction_read_bytes, counter, sum, "bytes", "", "Bytes read by log compaction.",
     called(own("jackdaw_compaction_read_bytes_total"))},
    {metric::compaction_freed_bytes, counter, sum, "bytes", "", "Bytes freed by log compaction.",
     called(own("jackdaw_compaction_freed_bytes_total"))},
    {metric::uncompactable_logs, gauge, sum, "logs", "",
     "Logs that can no longer be compacted. Run jackdaw log explain for the cause.",
     called(own("jackdaw_uncompactable_logs"))},
    {metric::offline_log_directories, gauge, apart, "directories", "", "Offline log directories.",
     called(both("kafka_log_logmanager_offlinelogdirectorycount"))},
    {metric::log_directory_size, gauge, apart, "bytes", "directory",
     "Size of the file system that holds the log directory.", called(own("jackdaw_log_directory_size_bytes"))},
    {metric::log_directory_free, gauge, apart, "bytes", "directory",
     "Disk space available to the broker in the log directory.", called(own("jackdaw_log_directory_free_bytes"))},
};

}  // namespace

std::span<const metric_row> partition_rows() noexcept { return partition_table; }
std::span<const metric_row> group_rows() noexcept { return group_table; }
std::span<const metric_row> replica_rows() noexcept { return replica_table; }

}  // namespace jackdaw::metrics::rows
