// Keys of the broker: remote storage.
#include "rows.hpp"

namespace jackdaw::config_rows {
namespace {

constexpr key_row broker_remote_table[] = {
    {"jackdaw.log.remote.backup", string, "compacted", one_of("none,compacted,all"), cluster_wide, medium, honoured, "",
     "Which topics without tiered storage are backed up to the object store: `none`, `compacted` (`cleanup.policy` "
     "contains `compact`) or `all`. With `all`, `jackdaw.remote.max.local.only.ms` of tiered topics defaults to two "
     "snapshot intervals. The default is `all` if `jackdaw.remote.storage.undo.ms` is greater than 0. Otherwise it is "
     "`none` in a cluster that was upgraded from an old feature level."},
    {"jackdaw.log.remote.max.local.only.ms", int64, "-1", at_least(-1), cluster_wide, medium, honoured, "",
     "Time after its arrival at which a record of a tiered or backed-up topic is uploaded. A tiered topic's segment is "
     "rolled early if necessary. It overrides the copy lag. -1 means no limit."},
    {"jackdaw.remote.storage.access.key.id", password, null, any, read_only, medium, honoured, "",
     "S3 access key ID, or the access ID of a Google HMAC key. If unset, S3 credentials come from the standard AWS "
     "environment variables and providers."},
    {"jackdaw.remote.storage.azure.account.key", password, null, any, read_only, medium, honoured, "",
     "Access key of the Azure storage account. Without a key, SAS token or connection string, credentials come from "
     "the "
     "Azure environment variables, the workload identity or the managed identity."},
    {"jackdaw.remote.storage.azure.account.name", &remote_storage_config::azure_account_name, null, any, read_only,
     medium, honoured, "", "Name of the Azure storage account. If unset, it comes from `AZURE_STORAGE_ACCOUNT`."},
    {"jackdaw.remote.storage.azure.connection.string", password, null, any, read_only, medium, honoured, "",
     "Azure Storage connection string, with an account key or a shared access signature (SAS)."},
    {"jackdaw.remote.storage.azure.sas.token", password, null, any, read_only, medium, honoured, "",
     "Shared access signature (SAS) for the Azure container, with read, write, delete and list permissions."},
    {"jackdaw.remote.storage.ca.file", &remote_storage_config::ca_file, null, any, read_only, low, honoured, "",
     "PEM file with the certificate authorities (CAs) for the object store. If unset, the system's CAs are used."},
    {"jackdaw.remote.storage.cache.bytes", &remote_storage_config::cache_bytes, "1073741824", at_least(16777216),
     read_only, medium, honoured, "", "Maximum disk space that a broker uses to cache records from tiered storage."},
    {"jackdaw.remote.storage.delete.inherited", &remote_dynamic_config::delete_inherited, "false", any, cluster_wide,
     low, honoured, "it can be enabled only dynamically",
     "Whether retention and topic deletion in a restored cluster also delete objects of the original cluster. Enable "
     "it only after that cluster is permanently gone."},
    {"jackdaw.remote.storage.dismissed.dispute", &remote_dynamic_config::dismissed_dispute, null, any, cluster_wide,
     low, honoured, "",
     "The comma-separated keys of dispute objects that no longer stop deletions. Add a key only if the cluster that "
     "stored the object does not need its remote records."},
    {"jackdaw.remote.storage.dual.stack.endpoint", &remote_storage_config::dual_stack_endpoint, "auto",
     one_of("auto,true,false"), read_only, low, honoured, "",
     "Whether to use the dual-stack (IPv4 and IPv6) endpoints of Amazon S3 and STS. `auto` follows "
     "`AWS_USE_DUALSTACK_ENDPOINT`."},
    {"jackdaw.remote.storage.endpoint", &remote_storage_config::endpoint, null, any, read_only, medium, honoured, "",
     "URL of the object store's server. If unset, it is the cloud's public endpoint, or for S3 the one in the AWS "
     "environment variables."},
    {"jackdaw.remote.storage.fips.endpoint", &remote_storage_config::fips_endpoint, "auto", one_of("auto,true,false"),
     read_only, low, honoured, "",
     "Whether to use the FIPS endpoints of Amazon S3 and STS. `auto` follows `AWS_USE_FIPS_ENDPOINT`."},
    {"jackdaw.remote.storage.gcs.credentials.json", password, null, any, read_only, medium, honoured, "",
     "Content of a Google credentials file: a service account key or a workload identity federation configuration."},
    {"jackdaw.remote.storage.gcs.credentials.path", &remote_storage_config::gcs_credentials_path, null, any, read_only,
     medium, honoured, "",
     "Google credentials file. If unset, credentials come from `GOOGLE_APPLICATION_CREDENTIALS` or the metadata "
     "server."},
    {"jackdaw.remote.storage.min.free.bytes", &remote_storage_config::min_free_bytes, "-1", at_least(-1), read_only,
     low, honoured, "",
     "Free space in a data directory below which the broker evicts cached and uploaded records, regardless of local "
     "retention. -1 means 10% of the volume, at most 20 GiB; 0 disables eviction."},
    {"jackdaw.remote.storage.orphan.grace.ms", &remote_storage_config::orphan_grace_ms, "604800000", at_least(0),
     read_only, low, honoured, "",
     "Minimum age of an object that is deleted only because nothing refers to it, and how long the backup of a deleted "
     "topic is kept."},
    {"jackdaw.remote.storage.path.style", &remote_storage_config::path_style, "auto", one_of("auto,true,false"),
     read_only, low, honoured, "",
     "Whether S3 requests have the bucket name in the path instead of the host name. `auto` uses the path for a custom "
     "endpoint and for bucket names with dots."},
    {"jackdaw.remote.storage.read.only.root", &remote_dynamic_config::read_only_root, null, any, cluster_wide, medium,
     honoured, "",
     "For a cluster that was started from a copy of another's disks: the original's root in the bucket. The cluster "
     "reads from that root, uploads to a new one, and deletes no inherited objects."},
    {"jackdaw.remote.storage.region", &remote_storage_config::region, null, any, read_only, medium, honoured, "",
     "Region of the S3 bucket. If unset, it comes from the AWS environment variables."},
    {"jackdaw.remote.storage.request.timeout.ms", &remote_storage_config::request_timeout_ms, "30000", at_least(1),
     read_only, low, honoured, "", "Timeout for a request to the object store. Large transfers get additional time."},
    {"jackdaw.remote.storage.restart.grace.ms", &remote_dynamic_config::restart_grace_ms, "86400000", at_least(0),
     cluster_wide, low, honoured, "",
     "How long a cluster deletes no remote objects after a restart of all brokers that it cannot distinguish from the "
     "start of a copy, such as a reboot. 0 disables this protection."},
    {"jackdaw.remote.storage.secret.access.key", password, null, any, read_only, medium, honoured, "",
     "S3 secret access key, or the secret of a Google HMAC key."},
    {"jackdaw.remote.storage.session.token", password, null, any, read_only, low, honoured, "",
     "Session token for temporary S3 credentials."},
    {"jackdaw.remote.storage.snapshot.interval.ms", &remote_storage_config::snapshot_interval_ms, "60000", at_least(1),
     read_only, medium, honoured, "",
     "How often a snapshot of the cluster metadata and a checkpoint are uploaded for restores, if they have changed."},
    {"jackdaw.remote.storage.sse.bucket.key.enabled", &remote_storage_config::sse_bucket_key, "false", any, read_only,
     low, honoured, "", "Whether uploads with `aws:kms` use an S3 Bucket Key, which reduces requests to KMS."},
    {"jackdaw.remote.storage.sse.kms.key.id", &remote_storage_config::sse_kms_key_id, null, any, read_only, low,
     honoured, "",
     "ID, alias or ARN of the KMS key for server-side encryption. If unset, S3 uses the AWS managed key."},
    {"jackdaw.remote.storage.sse.type", &remote_storage_config::sse_type, "none",
     one_of("none,AES256,aws:kms,aws:kms:dsse"), read_only, low, honoured, "",
     "Server-side encryption that S3 uploads request. With `none`, the bucket's default encryption applies."},
    {"jackdaw.remote.storage.sweep.interval.ms", &remote_storage_config::sweep_interval_ms, "3600000", at_least(1),
     read_only, low, honoured, "",
     "How often brokers look for unused objects, such as those of interrupted uploads. Idle backups are verified at "
     "least every 24 intervals, "
     "and compaction waits that long for a stalled backup."},
    {"jackdaw.remote.storage.undo.ms", &remote_dynamic_config::undo_ms, "0", at_least(0), cluster_wide, high, honoured,
     "",
     "How long deleted records and old metadata snapshots stay in the object store, so that any time within this "
     "period can be restored. It covers all topics unless `jackdaw.log.remote.backup` is set. A change also applies to "
     "the objects that already wait."},
    {"jackdaw.remote.storage.url", &remote_storage_config::url, null, any, read_only, high, honoured, "",
     "Location of tiered storage: `s3://BUCKET/PREFIX`, `azblob://CONTAINER/PREFIX`, `gs://BUCKET/PREFIX`, or "
     "`file:///PATH` for a directory that all brokers share."},
    {"remote.fetch.max.wait.ms", &remote_dynamic_config::fetch_max_wait_ms, "500", at_least(1), cluster_wide, medium,
     honoured, "", "How long a Fetch request waits for tiered storage. The download continues for the next request."},
    {"remote.list.offsets.request.timeout.ms", &remote_dynamic_config::list_offsets_timeout_ms, "30000", at_least(1),
     cluster_wide, medium, honoured, "", "Timeout for an offset lookup in tiered storage."},
    {"remote.log.index.file.cache.total.size.bytes", int64, "1073741824", at_least(1), cluster_wide, low, ignored,
     no_index_files, "Disk space for indexes fetched from tiered storage."},
    {"remote.log.index.file.cache.ttl.ms", int64, "900000", at_least(-1), read_only, low, ignored, no_index_files,
     "How long an unused index fetched from tiered storage is kept.", "", internal},
    {"remote.log.manager.copier.thread.pool.size", &remote_dynamic_config::copier_threads, "10", at_least(1),
     cluster_wide, medium, honoured, "", "Number of threads that copy segments to tiered storage."},
    {"remote.log.manager.copy.max.bytes.per.second", &remote_dynamic_config::copy_max_bytes_per_second,
     "9223372036854775807", at_least(1), cluster_wide, medium, honoured, "", "Maximum upload rate to tiered storage."},
    {"remote.log.manager.copy.quota.window.num", int32, "11", at_least(1), read_only, medium, ignored, no_samples,
     "Number of sample windows for the tiered storage upload quota."},
    {"remote.log.manager.copy.quota.window.size.seconds", int32, "1", at_least(1), read_only, medium, ignored,
     no_samples, "Duration of a sample window for the tiered storage upload quota."},
    {"remote.log.manager.expiration.thread.pool.size", int32, "10", at_least(1), cluster_wide, medium, ignored,
     no_internals, "Number of threads that delete segments from tiered storage."},
    {"remote.log.manager.fetch.max.bytes.per.second", &remote_dynamic_config::fetch_max_bytes_per_second,
     "9223372036854775807", at_least(1), cluster_wide, medium, honoured, "", "Maximum read rate from tiered storage."},
    {"remote.log.manager.fetch.quota.window.num", int32, "11", at_least(1), read_only, medium, ignored, no_samples,
     "Number of sample windows for the tiered storage read quota."},
    {"remote.log.manager.fetch.quota.window.size.seconds", int32, "1", at_least(1), read_only, medium, ignored,
     no_samples, "Duration of a sample window for the tiered storage read quota."},
    {"remote.log.manager.follower.thread.pool.size", int32, "2", at_least(1), cluster_wide, medium, ignored,
     no_internals, "Number of threads that track tiered storage on followers."},
    {"remote.log.manager.task.interval.ms", &remote_storage_config::task_interval_ms, "30000", at_least(1), read_only,
     low, honoured, "", "How often segments are checked for upload and deletion."},
    {"remote.log.manager.task.retry.backoff.max.ms", &remote_storage_config::retry_backoff_max_ms, "30000", at_least(1),
     read_only, low, honoured, "", "Maximum backoff after a tiered storage error.", "", internal},
    {"remote.log.manager.task.retry.backoff.ms", &remote_storage_config::retry_backoff_ms, "500", at_least(1),
     read_only, low, honoured, "", "Initial backoff after a tiered storage error.", "", internal},
    {"remote.log.manager.task.retry.jitter", float64, "0.2", between(0, 0.5), read_only, low, ignored, no_internals,
     "Jitter of the backoff after a tiered storage error.", "", internal},
    {"remote.log.manager.thread.pool.size", int32, "2", at_least(1), read_only, medium, ignored, no_internals,
     "Number of general-purpose tiered storage threads."},
    {"remote.log.metadata.custom.metadata.max.bytes", int32, "128", at_least(0), read_only, low, ignored,
     no_remote_metadata_topic, "Maximum size of a storage plugin's custom metadata per segment."},
    {"remote.log.metadata.manager.class.name", string,
     "org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager", non_empty, read_only,
     medium, ignored, no_java, "Java class that keeps track of remote segments."},
    {"remote.log.metadata.manager.class.path", string, null, any, read_only, medium, ignored, no_java,
     "Class path of the remote log metadata manager."},
    {"remote.log.metadata.manager.impl.prefix", string, "rlmm.config.", non_empty, read_only, medium, ignored,
     no_remote_metadata_topic, "Prefix of the remote log metadata manager's settings."},
    {"remote.log.metadata.manager.listener.name", string, null, non_empty, read_only, medium, ignored,
     no_remote_metadata_topic, "Listener that the remote log metadata manager connects to."},
    {"remote.log.reader.max.pending.tasks", int32, "100", at_least(1), read_only, medium, ignored, no_internals,
     "Maximum number of queued reads from tiered storage."},
    {"remote.log.reader.threads", &remote_dynamic_config::reader_threads, "10", at_least(1), cluster_wide, medium,
     honoured, "", "Number of threads that read from tiered storage."},
    {"remote.log.storage.manager.class.name", string, null, non_empty, read_only, medium, ignored, no_java,
     "Java class that stores segments remotely."},
    {"remote.log.storage.manager.class.path", string, null, any, read_only, medium, ignored, no_java,
     "Class path of the remote storage manager."},
    {"remote.log.storage.manager.impl.prefix", string, "rsm.config.", non_empty, read_only, medium, honoured, "",
     "Prefix of the remote storage manager's settings."},
    {"remote.log.storage.system.enable", boolean, "false", any, read_only, medium, honoured,
     "if unset, setting `jackdaw.remote.storage.url` enables it", "Whether tiered storage is enabled on the broker."},
};

}  // namespace

std::span<const key_row> broker_remote_keys() noexcept { return broker_remote_table; }

}  // namespace jackdaw::config_rows
