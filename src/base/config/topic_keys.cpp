// Keys of topics.
#include "rows.hpp"

namespace jackdaw::config_rows {
namespace {

constexpr std::string_view topic_name_strategy = "io.confluent.kafka.serializers.subject.TopicNameStrategy";
constexpr config_check subject_strategies = one_of(
    "io.confluent.kafka.serializers.subject.TopicNameStrategy,"
    "io.confluent.kafka.serializers.subject.RecordNameStrategy,"
    "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy");

constexpr key_row topic_table[] = {
    {"cleanup.policy", list, "delete", items_of("compact,delete"), cluster_wide, medium, honoured, "",
     "`delete` removes old segments by age and size; `compact` retains the latest record for each key. The two can be "
     "combined.",
     "log.cleanup.policy"},
    {"compression.gzip.level", &topic_config::compression_gzip_level, "-1", gzip_level, cluster_wide, medium, honoured,
     "", "Level used when the broker recompresses batches with gzip. -1 selects the library default.",
     "compression.gzip.level"},
    {"compression.lz4.level", &topic_config::compression_lz4_level, "9", between(1, 17), cluster_wide, medium, honoured,
     "", "Level used when the broker recompresses batches with lz4.", "compression.lz4.level"},
    {"compression.type", string, "producer", one_of("uncompressed,zstd,lz4,snappy,gzip,producer"), cluster_wide, medium,
     honoured, "", "Compression codec of stored batches. `producer` keeps the codec that the producer used.",
     "compression.type"},
    {"compression.zstd.level", &topic_config::compression_zstd_level, "3", between(-131072, 22), cluster_wide, medium,
     honoured, "", "Level used when the broker recompresses batches with zstd.", "compression.zstd.level"},
    {"confluent.key.schema.validation", boolean, "false", any, cluster_wide, medium, honoured, "",
     "Whether each record key must reference a schema that is registered under its subject."},
    {"confluent.key.subject.name.strategy", string, topic_name_strategy, subject_strategies, cluster_wide, medium,
     honoured, "", "Subject name strategy for key schemas."},
    {"confluent.value.schema.validation", boolean, "false", any, cluster_wide, medium, honoured, "",
     "Whether each record value must reference a schema that is registered under its subject."},
    {"confluent.value.subject.name.strategy", string, topic_name_strategy, subject_strategies, cluster_wide, medium,
     honoured, "", "Subject name strategy for value schemas."},
    {"delete.retention.ms", &topic_config::delete_retention_ms, "86400000", at_least(0), cluster_wide, medium, honoured,
     "", "How long a compacted topic retains tombstones, so that lagging consumers still see the deletion.",
     "log.cleaner.delete.retention.ms"},
    {"errors.deadletterqueue.group.enable", boolean, "false", any, cluster_wide, medium, honoured, "",
     "Whether share groups can use this topic as a dead-letter topic. With ACLs enabled, dead-letter topics for schema "
     "validation also require it."},
    {"errors.deadletterqueue.topic.name", string, "", any, cluster_wide, medium, honoured, "",
     "Dead-letter topic for records that fail schema validation. If empty, the whole batch is rejected."},
    {"file.delete.delay.ms", &topic_config::file_delete_delay_ms, "60000", at_least(0), cluster_wide, medium, honoured,
     "", "How long the renamed files of a deleted segment remain on disk.", "log.segment.delete.delay.ms"},
    {"flush.messages", &topic_config::flush_messages, "9223372036854775807", at_least(1), cluster_wide, medium,
     honoured, "",
     "Number of records after which a partition is flushed to disk (fsync). The flush completes before the write is "
     "acknowledged.",
     "log.flush.interval.messages"},
    {"flush.ms", &topic_config::flush_ms, "9223372036854775807", at_least(0), cluster_wide, medium, honoured, "",
     "Maximum time before a record is flushed to disk (fsync).",
     "log.flush.interval.ms,log.flush.scheduler.interval.ms"},
    {"follower.replication.throttled.replicas", list, "", throttled_replicas, cluster_wide, medium, honoured, "",
     "Replicas to which `follower.replication.throttled.rate` applies. `*` selects all replicas."},
    {"index.interval.bytes", &topic_config::index_interval_bytes, "4096", at_least(0), cluster_wide, medium, honoured,
     "", "Approximate number of log bytes between offset index entries.", "log.index.interval.bytes"},
    {"internal.segment.bytes", int32, null, any, cluster_wide, medium, ignored, no_internals,
     "Segment size below the usual minimum, for Apache Kafka's tests.", "", internal},
    {"jackdaw.deletion.protection", boolean, "false", any, cluster_wide, medium, honoured, "",
     "Whether deleting the topic, DeleteRecords and config changes that discard records are rejected.",
     "jackdaw.log.deletion.protection"},
    {"jackdaw.remote.allow.missing.state", &topic_config::remote_allow_missing_state, "false", any, cluster_wide, low,
     honoured, "",
     "Whether a replica can start at the end of the remote log without producer state if the index object there is "
     "missing or corrupt. Retried batches can then be duplicated, and transactions that span that offset lose their "
     "atomicity. It also lets a leader skip unavailable records after a restore, a quorum recovery or an unclean "
     "election. Set it only until the partition has recovered."},
    {"jackdaw.remote.backup", string, "compacted", one_of("none,compacted,all"), cluster_wide, medium, honoured, "",
     "When the topic is backed up to the object store if it is not tiered: never (`none`), if `cleanup.policy` "
     "contains `compact` (`compacted`), or always (`all`). With `all`, `jackdaw.remote.max.local.only.ms` of a tiered "
     "topic defaults to two snapshot intervals.",
     "jackdaw.log.remote.backup"},
    {"jackdaw.remote.max.local.only.ms", &topic_config::remote_max_local_only_ms, "-1", at_least(-1), cluster_wide,
     medium, honoured, "",
     "Time after its arrival at which a record of a tiered or backed-up topic is uploaded. A tiered topic's segment is "
     "rolled early if necessary. It overrides the copy lag. -1 means no limit.",
     "jackdaw.log.remote.max.local.only.ms"},
    {"jackdaw.retention.from.arrival", &topic_config::retention_from_arrival, "true", any, cluster_wide, medium,
     honoured, "",
     "Whether `retention.ms` also counts from the arrival of a segment's last record, so that records with old "
     "timestamps are retained for the full period. With `false`, only the timestamps count, as in Kafka.",
     "jackdaw.log.retention.from.arrival"},
    {"jackdaw.schema.registry.view", boolean, "false", any, cluster_wide, low, honoured, "",
     "Whether the `_schemas` topic mirrors the built-in schema registry. The broker sets this when it creates the "
     "topic.",
     "", internal},
    {"jackdaw.schema.validation", string, "id", one_of("id,payload"), cluster_wide, medium, honoured, "",
     "Depth of schema validation: `id` checks the schema ID; `payload` also validates the data against the schema."},
    {"jackdaw.write.caching", &topic_config::write_caching, "false", any, cluster_wide, high, honoured, "",
     "Whether records are acknowledged and visible to consumers before they are on disk, as in Kafka. With `true`, a "
     "power failure can lose acknowledged records and tear transactions.",
     "jackdaw.log.write.caching"},
    {"leader.replication.throttled.replicas", list, "", throttled_replicas, cluster_wide, medium, honoured, "",
     "Replicas to which `leader.replication.throttled.rate` applies. `*` selects all replicas."},
    {"local.retention.bytes", &topic_config::local_retention_bytes, "-2", at_least(-2), cluster_wide, medium, honoured,
     "",
     "Size above which a tiered partition deletes the local copies of uploaded segments. -2 means the total retention "
     "size; -1 means no limit.",
     "log.local.retention.bytes"},
    {"local.retention.ms", &topic_config::local_retention_ms, "-2", at_least(-2), cluster_wide, medium, honoured, "",
     "Age at which a tiered partition deletes the local copy of an uploaded segment. -2 means the total retention "
     "time; -1 means no limit.",
     "log.local.retention.ms"},
    {"max.compaction.lag.ms", &topic_config::max_compaction_lag_ms, "9223372036854775807", at_least(1), cluster_wide,
     medium, honoured, "", "Record age that triggers compaction regardless of the dirty ratio.",
     "log.cleaner.max.compaction.lag.ms"},
    {"max.decompressed.message.bytes", int32, "2147483639", between(1, 2147483639), cluster_wide, medium, ignored,
     "the limits are fixed: 2 GiB per batch (256 MiB if the topic is compacted or the broker recompresses) and 128 MiB "
     "per record",
     "Maximum size of a batch after decompression.", "max.decompressed.message.bytes"},
    {"max.message.bytes", &topic_config::max_message_bytes, "1048588", at_least(0), cluster_wide, medium, honoured, "",
     "Maximum size of a record batch as stored, after any compression.", "message.max.bytes"},
    {"message.timestamp.after.max.ms", &topic_config::message_timestamp_after_max_ms, "3600000", at_least(0),
     cluster_wide, medium, honoured, "", "How far a record's timestamp can be ahead of the broker's clock.",
     "log.message.timestamp.after.max.ms"},
    {"message.timestamp.before.max.ms", &topic_config::message_timestamp_before_max_ms, "9223372036854775807",
     at_least(0), cluster_wide, medium, honoured, "", "How far a record's timestamp can be behind the broker's clock.",
     "log.message.timestamp.before.max.ms"},
    {"message.timestamp.type", string, "CreateTime", one_of("CreateTime,LogAppendTime"), cluster_wide, medium, honoured,
     "", "Source of record timestamps: the producer (`CreateTime`) or the broker (`LogAppendTime`).",
     "log.message.timestamp.type"},
    {"min.cleanable.dirty.ratio", &topic_config::min_cleanable_dirty_ratio, "0.5", between(0, 1), cluster_wide, medium,
     honoured, "", "Fraction of a log that must be uncompacted (dirty) to trigger compaction.",
     "log.cleaner.min.cleanable.ratio"},
    {"min.compaction.lag.ms", &topic_config::min_compaction_lag_ms, "0", at_least(0), cluster_wide, medium, honoured,
     "", "Minimum age of a record before compaction can remove it.", "log.cleaner.min.compaction.lag.ms"},
    {"min.insync.replicas", &topic_config::min_insync_replicas, "1", at_least(1), cluster_wide, medium, honoured, "",
     "Minimum number of in-sync replicas (ISR) required to accept a write with `acks=all`.", "min.insync.replicas"},
    {"preallocate", &topic_config::preallocate, "false", any, cluster_wide, medium, honoured,
     "Jackdaw writes zeros 256 KiB ahead; Kafka reserves the full segment size without writing it",
     "Whether disk space is preallocated for the active segment, which makes fsync cheaper.", "log.preallocate"},
    {"remote.copy.lag.bytes", &topic_config::remote_copy_lag_bytes, "-1", at_least(-1), cluster_wide, medium, honoured,
     "",
     "Delays the upload of a closed segment until this many bytes follow it, or until the time lag is reached. 0 means "
     "no delay; -1 means the local retention size.",
     "log.remote.copy.lag.bytes"},
    {"remote.copy.lag.ms", &topic_config::remote_copy_lag_ms, "0", at_least(-1), cluster_wide, medium, honoured, "",
     "Delays the upload of a closed segment until it has this age, or until the size lag is reached. 0 means no delay; "
     "-1 means the local retention time.",
     "log.remote.copy.lag.ms"},
    {"remote.log.copy.disable", &topic_config::remote_log_copy_disable, "false", any, cluster_wide, medium, honoured,
     "", "Whether uploads to tiered storage are disabled. Existing remote data remains readable."},
    {"remote.log.delete.on.disable", boolean, "false", any, cluster_wide, medium, honoured, "",
     "Whether tiered storage can be disabled for the topic, which permanently deletes its remote data."},
    {"remote.storage.enable", &topic_config::remote_storage_enable, "false", any, cluster_wide, medium, honoured, "",
     "Whether the topic uses tiered storage."},
    {"retention.bytes", &topic_config::retention_bytes, "-1", any, cluster_wide, medium, honoured, "",
     "Partition size above which the oldest segments are deleted. -1 means no limit.", "log.retention.bytes"},
    {"retention.ms", &topic_config::retention_ms, "604800000", at_least(-1), cluster_wide, medium, honoured, "",
     "Retention time: older segments are deleted. -1 means no limit.",
     "log.retention.ms,log.retention.minutes*60000,log.retention.hours*3600000"},
    {"segment.bytes", &topic_config::segment_bytes, "1073741824", at_least(1048576), cluster_wide, medium, honoured, "",
     "Size at which the active segment is rolled.", "log.segment.bytes"},
    {"segment.index.bytes", &topic_config::segment_index_bytes, "10485760", at_least(4), cluster_wide, medium, honoured,
     "", "Maximum size of an offset or time index. The segment is rolled when an index is full.",
     "log.index.size.max.bytes"},
    {"segment.jitter.ms", &topic_config::segment_jitter_ms, "0", at_least(0), cluster_wide, medium, honoured, "",
     "Segments roll early by a random time up to this value, so that partitions do not all roll together.",
     "log.roll.jitter.ms,log.roll.jitter.hours*3600000"},
    {"segment.ms", &topic_config::segment_ms, "604800000", at_least(1), cluster_wide, medium, honoured, "",
     "Age at which the active segment is rolled.", "log.roll.ms,log.roll.hours*3600000"},
    {"unclean.leader.election.enable", boolean, "false", any, cluster_wide, medium, honoured, "",
     "Whether an out-of-sync replica can become leader when no in-sync replica is available. An unclean leader "
     "election can lose acknowledged records.",
     "unclean.leader.election.enable"},
};

}  // namespace

std::span<const key_row> topic_keys() noexcept { return topic_table; }

}  // namespace jackdaw::config_rows
