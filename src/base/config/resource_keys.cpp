// Keys of groups, client-metrics subscriptions and quotas.
#include "rows.hpp"

namespace jackdaw::config_rows {
namespace {

constexpr key_row group_table[] = {
    {"consumer.assignment.interval.ms", int32, "1000", at_least(0), cluster_wide, medium, honoured, few_pauses,
     "Minimum interval between assignment computations for a consumer group.", "group.consumer.assignment.interval.ms"},
    {"consumer.assignor.offload.enable", boolean, "true", any, cluster_wide, medium, ignored,
     "assignments are computed inline and take milliseconds",
     "Whether assignments are computed on a background thread.", "group.consumer.assignor.offload.enable", internal},
    {"consumer.heartbeat.interval.ms", int32, "5000", at_least(1), cluster_wide, medium, honoured, paced,
     "Heartbeat interval for members of a consumer group.", "group.consumer.heartbeat.interval.ms"},
    {"consumer.session.timeout.ms", int32, "45000", at_least(1), cluster_wide, medium, honoured, "",
     "A member is removed from a consumer group after this long without a heartbeat.",
     "group.consumer.session.timeout.ms"},
    {"errors.deadletterqueue.copy.record.enable", boolean, "false", any, cluster_wide, medium, honoured, "",
     "Whether a dead-letter record includes a copy of the original record."},
    {"errors.deadletterqueue.topic.name", string, "", any, cluster_wide, medium, honoured, "",
     "Dead-letter topic of the share group."},
    {"share.assignment.interval.ms", int32, "1000", at_least(0), cluster_wide, medium, ignored, assigned_at_once,
     "Minimum interval between assignment computations for a share group.", "group.share.assignment.interval.ms"},
    {"share.assignor.offload.enable", boolean, "true", any, cluster_wide, medium, ignored, assigned_at_once,
     "Whether assignments are computed on a background thread.", "group.share.assignor.offload.enable", internal},
    {"share.auto.offset.reset", string, "latest", offset_reset, cluster_wide, medium, honoured, "",
     "Position at which a share group starts consuming a partition."},
    {"share.delivery.count.limit", int32, "5", at_least(2), cluster_wide, medium, honoured, "",
     "Number of delivery attempts after which a record is treated as failed.", "group.share.delivery.count.limit"},
    {"share.heartbeat.interval.ms", int32, "5000", at_least(1), cluster_wide, medium, honoured, "",
     "Heartbeat interval for members of a share group.", "group.share.heartbeat.interval.ms"},
    {"share.isolation.level", string, "read_committed", one_of("read_committed,read_uncommitted"), cluster_wide, medium,
     honoured, "", "Whether the share group receives records of open and aborted transactions."},
    {"share.partition.max.record.locks", int32, "2000", at_least(100), cluster_wide, medium, honoured, "",
     "Maximum number of in-flight (locked) records per share partition.", "group.share.partition.max.record.locks"},
    {"share.record.lock.duration.ms", int32, "30000", at_least(1000), cluster_wide, medium, honoured, "",
     "How long a consumer holds the acquisition lock on a delivered record.", "group.share.record.lock.duration.ms"},
    {"share.renew.acknowledge.enable", boolean, "true", any, cluster_wide, medium, honoured, "",
     "Whether members can renew the acquisition lock on a record."},
    {"share.session.timeout.ms", int32, "45000", at_least(1), cluster_wide, medium, honoured, "",
     "A member is removed from a share group after this long without a heartbeat.", "group.share.session.timeout.ms"},
    {"streams.acceptable.recovery.lag", int64, "10000", at_least(0), cluster_wide, medium, honoured, "",
     "Maximum lag at which a task is considered caught up.", "group.streams.acceptable.recovery.lag", internal},
    {"streams.assignment.interval.ms", int32, "1000", at_least(0), cluster_wide, medium, honoured, few_pauses,
     "Minimum interval between assignment computations for a streams group.", "group.streams.assignment.interval.ms"},
    {"streams.assignor.name", string, null, any, cluster_wide, medium, ignored, one_assignor,
     "Task assignor of the streams group.", "group.streams.assignors"},
    {"streams.assignor.offload.enable", boolean, "true", any, cluster_wide, medium, ignored, no_offload,
     "Whether assignments are computed on a background thread.", "group.streams.assignor.offload.enable", internal},
    {"streams.heartbeat.interval.ms", int32, "5000", at_least(1), cluster_wide, medium, honoured, paced,
     "Heartbeat interval for members of a streams group.", "group.streams.heartbeat.interval.ms"},
    {"streams.initial.rebalance.delay.ms", int32, "3000", at_least(0), cluster_wide, medium, honoured, "",
     "How long a new streams group waits for more members before its first rebalance.",
     "group.streams.initial.rebalance.delay.ms"},
    {"streams.num.standby.replicas", int32, "0", at_least(0), cluster_wide, medium, honoured, "",
     "Number of standby replicas per task.", "group.streams.num.standby.replicas"},
    {"streams.num.warmup.replicas", int32, "2", at_least(0), cluster_wide, medium, honoured, "",
     "Maximum number of concurrent warm-up tasks.", "group.streams.num.warmup.replicas", internal},
    {"streams.rack.aware.assignment.tags", list, "", items, cluster_wide, low, honoured, "",
     "Client tags used for rack-aware placement of standby tasks.", "group.streams.rack.aware.assignment.tags"},
    {"streams.session.timeout.ms", int32, "45000", at_least(1), cluster_wide, medium, honoured, "",
     "A member is removed from a streams group after this long without a heartbeat.",
     "group.streams.session.timeout.ms"},
    {"streams.task.offset.interval.ms", int32, "60000", at_least(1), cluster_wide, medium, honoured, "",
     "How often members report the offsets of their tasks.", "group.streams.task.offset.interval.ms", internal},
};

constexpr key_row client_metrics_table[] = {
    {"interval.ms", int32, "300000", any, cluster_wide, medium, honoured, "", "How often clients push metrics."},
    {"match", list, "", items, cluster_wide, medium, honoured, "",
     "Selects the clients that push metrics, as NAME=PATTERN pairs."},
    {"metrics", list, "", items, cluster_wide, medium, honoured, "",
     "Name prefixes of the metrics that clients push. `*` selects all metrics."},
};

constexpr key_row client_quota_table[] = {
    {"consumer_byte_rate", int64, "9223372036854775807", any, cluster_wide, medium, honoured, "",
     "Maximum fetch rate per broker, in bytes per second."},
    {"controller_mutation_rate", float64, "2147483647.0", any, cluster_wide, medium, honoured, "",
     "Maximum number of partitions created or deleted per second."},
    {"producer_byte_rate", int64, "9223372036854775807", any, cluster_wide, medium, honoured, "",
     "Maximum produce rate per broker, in bytes per second."},
    {"request_percentage", float64, "2147483647.0", any, cluster_wide, medium, honoured,
     "100 equals one shard thread; in Kafka, it equals one request handler or network thread",
     "Maximum share of request processing time per broker."},
};

constexpr key_row ip_quota_table[] = {
    {"connection_creation_rate", int32, "2147483647", at_least(0), cluster_wide, medium, honoured, "",
     "Maximum number of new connections per second from an IP address."},
};

}  // namespace

std::span<const key_row> group_keys() noexcept { return group_table; }
std::span<const key_row> client_metrics_keys() noexcept { return client_metrics_table; }
std::span<const key_row> client_quota_keys() noexcept { return client_quota_table; }
std::span<const key_row> ip_quota_keys() noexcept { return ip_quota_table; }

}  // namespace jackdaw::config_rows
