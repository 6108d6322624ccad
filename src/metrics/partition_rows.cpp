// Metrics of partitions, of the groups that read them, and of this broker's replicas and disks.
#include "rows.hpp"

namespace jackdaw::metrics::rows {
namespace {

constexpr std::string_view place = "topic,partition";

constexpr metric_row partition_table[] = {
    {metric::log_end_offset, gauge, apart, "offset", place, "Offset that this replica gives to the next record.",
     called(both("kafka_log_log_logendoffset"))},
    {metric::log_start_offset, gauge, apart, "offset", place, "Offset of the first record that this replica still has.",
     called(both("kafka_log_log_logstartoffset"))},
    {metric::log_size, gauge, apart, "bytes", place, "Size of this replica's batches, without indexes.",
     called(both("kafka_log_log_size"))},
    {metric::replicas, gauge, apart, "replicas", place, "How many replicas the partition should have.",
     called(both("kafka_cluster_partition_replicascount"), exporter("kafka_topic_partition_replicas"))},
    {metric::in_sync_replicas, gauge, apart, "replicas", place, "How many replicas are in sync.",
     called(exporter("kafka_topic_partition_in_sync_replica"))},
    {metric::under_replicated, gauge, apart, "1", place, "Whether a replica isn't in sync.",
     called(both("kafka_cluster_partition_underreplicated"),
            exporter("kafka_topic_partition_under_replicated_partition"))},
    {metric::under_min_isr, gauge, apart, "1", place,
     "Whether fewer replicas than min.insync.replicas are in sync, so that acks=all is refused.",
     called(both("kafka_cluster_partition_underminisr"))},
    {metric::at_min_isr, gauge, apart, "1", place, "Whether just min.insync.replicas are in sync.",
     called(both("kafka_cluster_partition_atminisr"))},
    {metric::high_watermark, gauge, apart, "offset", place, "Offset up to which consumers may read.",
     called(exporter("kafka_topic_partition_current_offset"))},
    {metric::oldest_offset, gauge, apart, "offset", place, "Offset of the first record that consumers can read.",
     called(exporter("kafka_topic_partition_oldest_offset"))},
    {metric::partition_leader, gauge, apart, "node id", place, "Who leads the partition.",
     called(exporter("kafka_topic_partition_leader"))},
    {metric::leader_is_preferred, gauge, apart, "1", place, "Whether the first of the replicas leads.",
     called(exporter("kafka_topic_partition_leader_is_preferred"))},
};

constexpr std::string_view group_place = "group,topic,partition";
constexpr std::string_view exporter_place = "consumergroup,topic,partition";

constexpr metric_row group_table[] = {
    {metric::committed_offset, gauge, apart, "offset", group_place, "Offset that the group committed.",
     called(exporter("kafka_consumergroup_current_offset", exporter_place))},
    {metric::lag, gauge, apart, "records", group_place, "Offsets between the group's commit and the high watermark.",
     called(exporter("kafka_consumergroup_lag", exporter_place),
            on_request(article("kafka_consumer_lag", "consumer_group,topic,partition")))},
    {metric::committed_offset_sum, gauge, sum, "offset", "group,topic", "Sum of the offsets that the group committed.",
     called(exporter("kafka_consumergroup_current_offset_sum", "consumergroup,topic"))},
    {metric::lag_sum, gauge, sum, "records", "group,topic", "Sum of the group's lag in the topic's partitions.",
     called(exporter("kafka_consumergroup_lag_sum", "consumergroup+group,topic"))},
    {metric::lag_time, gauge, most, "seconds", "group,topic",
     "How long the oldest record that the group hasn't read has been there, where it is longest. Markers of "
     "transactions, and aborted, compacted or expired records at the log's ends, don't count.",
     called(own("jackdaw_consumergroup_lag_seconds", "consumergroup,topic"))},
    {metric::catch_up_time, gauge, most, "seconds", "group,topic",
     "How long the group needs until it has read everything if all goes on as lately; +Inf: it falls behind.",
     called(own("jackdaw_consumergroup_catch_up_seconds", "consumergroup,topic"))},
    {metric::consumed, counter, apart, "records", "group,topic",
     "How far the group's commits have moved on between scrapes of this node.",
     called(article("kafka_messages_consumed_total", "consumer_group,topic"))},
    {metric::untold_offsets, gauge, apart, "offsets", "",
     "Committed offsets without series of their own, beyond jackdaw.metrics.group.partitions.max.",
     called(own("jackdaw_metrics_untold_offsets"))},
    {metric::group_members, gauge, apart, "members", "group", "Members of the group, of whatever protocol.",
     called(exporter("kafka_consumergroup_members", "consumergroup"))},
    {metric::groups, gauge, apart, "groups", "", "Groups that this node coordinates.",
     called(both("kafka_coordinator_group_groupmetadatamanager_numgroups"))},
    {metric::groups_preparing_rebalance, gauge, apart, "groups", "", "Groups that wait for their members to join.",
     called(both("kafka_coordinator_group_groupmetadatamanager_numgroupspreparingrebalance"))},
    {metric::groups_completing_rebalance, gauge, apart, "groups", "", "Groups that wait for who gets which partition.",
     called(both("kafka_coordinator_group_groupmetadatamanager_numgroupscompletingrebalance"))},
    {metric::groups_stable, gauge, apart, "groups", "", "Groups whose members have their partitions.",
     called(both("kafka_coordinator_group_groupmetadatamanager_numgroupsstable"))},
    {metric::groups_empty, gauge, apart, "groups", "", "Groups without members.",
     called(both("kafka_coordinator_group_groupmetadatamanager_numgroupsempty"))},
    {metric::groups_dead, gauge, apart, "groups", "", "Groups about to be removed: always 0, as that takes no time.",
     called(both("kafka_coordinator_group_groupmetadatamanager_numgroupsdead"))},
    {metric::transactions_load_time_avg, gauge, apart, "ms", "",
     "Time for loading transactions before they are coordinated: always 0, as every node has them.",
     called(both("kafka_server_transaction_coordinator_metrics_partition_load_time_avg"))},
    {metric::transactions_load_time_max, gauge, apart, "ms", "", "The longest such time: always 0.",
     called(both("kafka_server_transaction_coordinator_metrics_partition_load_time_max"))},
};

constexpr metric_row replica_table[] = {
    {metric::led_partitions, gauge, sum, "partitions", "", "Partitions that this broker leads.",
     called(both("kafka_server_replicamanager_leadercount"))},
    {metric::held_replicas, gauge, sum, "replicas", "", "Replicas that this broker has.",
     called(both("kafka_server_replicamanager_partitioncount"))},
    {metric::under_replicated_partitions, gauge, sum, "partitions", "",
     "Partitions led here of which a replica isn't in sync.",
     called(both("kafka_server_replicamanager_underreplicatedpartitions"))},
    {metric::under_min_isr_partitions, gauge, sum, "partitions", "",
     "Partitions led here that refuse acks=all, since too few replicas are in sync.",
     called(both("kafka_server_replicamanager_underminisrpartitioncount"))},
    {metric::isr_shrinks, counter, sum, "changes", "",
     "Replicas that fell behind a leader here and are no longer in sync; not those of brokers that died.",
     called(jmx("kafka_server_replicamanager_isrshrinks_total"),
            confluent("kafka_server_replicamanager_isrshrinkspersec"))},
    {metric::isr_expands, counter, sum, "changes", "", "Replicas of partitions led here that came to be in sync again.",
     called(jmx("kafka_server_replicamanager_isrexpands_total"),
            confluent("kafka_server_replicamanager_isrexpandspersec"))},
    {metric::replica_max_lag, gauge, most, "records", "client_id",
     "Records that this broker's replicas lack of their leaders', where it is worst.",
     called(both("kafka_server_replicafetchermanager_maxlag", "clientId+clientid"))},
    {metric::replica_min_fetch_rate, gauge, least, "requests/s", "client_id",
     "Fetches a second that this broker sends to a leader, the fewest.",
     called(both("kafka_server_replicafetchermanager_minfetchrate", "clientId+clientid"))},
    {metric::log_flush_time, summary, sum, "ms", "", "Time that the sync of a partition's log took.",
     called(both("kafka_log_logflushstats_logflushrateandtimems"))},
    {metric::log_flush_failures, counter, sum, "syncs", "", "Syncs of partitions' logs that failed.",
     called(own("jackdaw_log_flush_failures_total"))},
    {metric::compactions, counter, sum, "logs", "", "Logs that were compacted, each time.",
     called(own("jackdaw_compactions_total"))},
    {metric::compaction_read_bytes, counter, sum, "bytes", "", "What was read for that.",
     called(own("jackdaw_compaction_read_bytes_total"))},
    {metric::compaction_freed_bytes, counter, sum, "bytes", "", "By how much these logs became smaller.",
     called(own("jackdaw_compaction_freed_bytes_total"))},
    {metric::uncompactable_logs, gauge, sum, "logs", "",
     "Logs that can't be compacted any more; jackdaw log explain says why.", called(own("jackdaw_uncompactable_logs"))},
    {metric::offline_log_directories, gauge, apart, "directories", "", "Data directories that failed.",
     called(both("kafka_log_logmanager_offlinelogdirectorycount"))},
    {metric::log_directory_size, gauge, apart, "bytes", "directory", "Size of the disk that a data directory is on.",
     called(own("jackdaw_log_directory_size_bytes"))},
    {metric::log_directory_free, gauge, apart, "bytes", "directory", "What is free of it for this broker.",
     called(own("jackdaw_log_directory_free_bytes"))},
};

}  // namespace

std::span<const metric_row> partition_rows() noexcept { return partition_table; }
std::span<const metric_row> group_rows() noexcept { return group_table; }
std::span<const metric_row> replica_rows() noexcept { return replica_table; }

}  // namespace jackdaw::metrics::rows
