// Keys of the broker: remote storage.
#include "rows.hpp"

namespace jackdaw::config_rows {
namespace {

constexpr key_row broker_remote_table[] = {
    {"remote.fetch.max.wait.ms", int32, "500", at_least(1), cluster_wide, medium, ignored, no_tiered,
     "Timeout for a read from tiered storage."},
    {"remote.list.offsets.request.timeout.ms", int64, "30000", at_least(1), cluster_wide, medium, ignored, no_tiered,
     "Timeout for an offset lookup in tiered storage."},
    {"remote.log.index.file.cache.total.size.bytes", int64, "1073741824", at_least(1), cluster_wide, low, ignored,
     no_tiered, "Disk space for indexes fetched from tiered storage."},
    {"remote.log.index.file.cache.ttl.ms", int64, "900000", at_least(-1), read_only, low, ignored, no_tiered,
     "How long an unused index fetched from tiered storage is kept.", "", internal},
    {"remote.log.manager.copier.thread.pool.size", int32, "10", at_least(1), cluster_wide, medium, ignored, no_tiered,
     "Number of threads that copy segments to tiered storage."},
    {"remote.log.manager.copy.max.bytes.per.second", int64, "9223372036854775807", at_least(1), cluster_wide, medium,
     ignored, no_tiered, "Maximum upload rate to tiered storage."},
    {"remote.log.manager.copy.quota.window.num", int32, "11", at_least(1), read_only, medium, ignored, no_tiered,
     "Number of sample windows for the tiered storage upload quota."},
    {"remote.log.manager.copy.quota.window.size.seconds", int32, "1", at_least(1), read_only, medium, ignored,
     no_tiered, "Duration of a sample window for the tiered storage upload quota."},
    {"remote.log.manager.expiration.thread.pool.size", int32, "10", at_least(1), cluster_wide, medium, ignored,
     no_tiered, "Number of threads that delete segments from tiered storage."},
    {"remote.log.manager.fetch.max.bytes.per.second", int64, "9223372036854775807", at_least(1), cluster_wide, medium,
     ignored, no_tiered, "Maximum read rate from tiered storage."},
    {"remote.log.manager.fetch.quota.window.num", int32, "11", at_least(1), read_only, medium, ignored, no_tiered,
     "Number of sample windows for the tiered storage read quota."},
    {"remote.log.manager.fetch.quota.window.size.seconds", int32, "1", at_least(1), read_only, medium, ignored,
     no_tiered, "Duration of a sample window for the tiered storage read quota."},
    {"remote.log.manager.follower.thread.pool.size", int32, "2", at_least(1), cluster_wide, medium, ignored, no_tiered,
     "Number of threads that track tiered storage on followers."},
    {"remote.log.manager.task.interval.ms", int64, "30000", at_least(1), read_only, low, ignored, no_tiered,
     "How often segments are checked for upload and deletion."},
    {"remote.log.manager.task.retry.backoff.max.ms", int64, "30000", at_least(1), read_only, low, ignored, no_tiered,
     "Maximum backoff after a tiered storage error.", "", internal},
    {"remote.log.manager.task.retry.backoff.ms", int64, "500", at_least(1), read_only, low, ignored, no_tiered,
     "Initial backoff after a tiered storage error.", "", internal},
    {"remote.log.manager.task.retry.jitter", float64, "0.2", between(0, 0.5), read_only, low, ignored, no_tiered,
     "Jitter of the backoff after a tiered storage error.", "", internal},
    {"remote.log.manager.thread.pool.size", int32, "2", at_least(1), read_only, medium, ignored, no_tiered,
     "Number of general-purpose tiered storage threads."},
    {"remote.log.metadata.custom.metadata.max.bytes", int32, "128", at_least(0), read_only, low, ignored, no_tiered,
     "Maximum size of a storage plugin's custom metadata per segment."},
    {"remote.log.metadata.manager.class.name", string,
     "org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager", non_empty, read_only,
     medium, ignored, no_java, "Java class that keeps track of remote segments."},
    {"remote.log.metadata.manager.class.path", string, null, any, read_only, medium, ignored, no_java,
     "Class path of the remote log metadata manager."},
    {"remote.log.metadata.manager.impl.prefix", string, "rlmm.config.", non_empty, read_only, medium, ignored,
     no_tiered, "Prefix of the remote log metadata manager's settings."},
    {"remote.log.metadata.manager.listener.name", string, null, non_empty, read_only, medium, ignored, no_tiered,
     "Listener that the remote log metadata manager connects to."},
    {"remote.log.reader.max.pending.tasks", int32, "100", at_least(1), read_only, medium, ignored, no_tiered,
     "Maximum number of queued reads from tiered storage."},
    {"remote.log.reader.threads", int32, "10", at_least(1), cluster_wide, medium, ignored, no_tiered,
     "Number of threads that read from tiered storage."},
    {"remote.log.storage.manager.class.name", string, null, non_empty, read_only, medium, ignored, no_java,
     "Java class that stores segments remotely."},
    {"remote.log.storage.manager.class.path", string, null, any, read_only, medium, ignored, no_java,
     "Class path of the remote storage manager."},
    {"remote.log.storage.manager.impl.prefix", string, "rsm.config.", non_empty, read_only, medium, ignored, no_tiered,
     "Prefix of the remote storage manager's settings."},
    {"remote.log.storage.system.enable", boolean, "false", any, read_only, medium, ignored, no_tiered,
     "Whether tiered storage is enabled on the broker."},
};

}  // namespace

std::span<const key_row> broker_remote_keys() noexcept { return broker_remote_table; }

}  // namespace jackdaw::config_rows
