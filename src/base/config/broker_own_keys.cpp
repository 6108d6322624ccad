// Keys of the broker that only Jackdaw has.
#include "rows.hpp"

namespace jackdaw::config_rows {
namespace {

constexpr key_row broker_own_table[] = {
    {"jackdaw.audit.dir", string, null, any, read_only, low, honoured, "",
     "Directory for the audit log. Its parent must exist. If unset, it is `audit` in the metadata log directory."},
    {"jackdaw.audit.enable", boolean, "false", any, read_only, medium, honoured, "",
     "Whether this node records authentications, denials, admin requests and data access in local files."},
    {"jackdaw.audit.interval.ms", int64, "60000", between(100, 3600000), read_only, low, honoured, "",
     "Interval at which the audit log records the counts of repeated data access."},
    {"jackdaw.audit.max.bytes", int64, "1073741824", at_least(1048576), read_only, low, honoured, "",
     "Maximum total size of this node's audit files. The oldest files are deleted first."},
    {"jackdaw.auto.balance.enable", boolean, "false", any, cluster_wide, medium, honoured, "",
     "Whether the active controller moves replicas and leadership onto new brokers."},
    {"jackdaw.auto.balance.max.concurrent.moves", int32, "5", between(1, 1000), cluster_wide, low, honoured, "",
     "Maximum number of partitions that automatic balancing copies at a time in the cluster."},
    {"jackdaw.auto.balance.throttle.bytes.per.second", &dynamic_config::auto_balance_throttle, "52428800", at_least(1),
     cluster_wide, medium, honoured, "",
     "Maximum rate at which this broker fetches the replicas that automatic balancing moves onto it."},
    {"jackdaw.cluster.allow.single.node", boolean, "false", any, read_only, low, honoured, "",
     "Whether a new node with `zookeeper.connect` and no quorum settings starts as a single-node cluster even though "
     "its settings indicate several brokers."},
    {"jackdaw.cluster.id", &broker_config::cluster_id, null, any, read_only, low, honoured,
     "the environment variable CLUSTER_ID also sets it",
     "Cluster ID. It is written to empty log directories and must match formatted ones. If unset, a random ID is "
     "generated."},
    {"jackdaw.cluster.id.of.new", string, null, any, read_only, low, honoured,
     "the container image defaults to 5L6g3nShT-eMCtK--X86sw, as Apache Kafka's image does",
     "Cluster ID for a new multi-node cluster when `jackdaw.cluster.id` is not set. Formatted log directories keep "
     "their ID."},
    {"jackdaw.config.strict", boolean, "false", any, read_only, low, honoured, "",
     "Whether an unknown key in the configuration file or the environment fails startup instead of logging a warning."},
    {"jackdaw.connection.requests.max", &broker_config::connection_requests_max, "1024", at_least(1), read_only, low,
     honoured, "",
     "Maximum number of in-flight requests per connection. At the limit, the broker stops reading from the "
     "connection."},
    {"jackdaw.console.listeners", list, "", items, read_only, medium, honoured,
     "`https://` uses the `ssl.*` settings, which the prefix `listener.name.console.` overrides",
     "Listeners for the web console and the admin API, such as `http://localhost:9680`. An empty value disables them. "
     "Dedicated controllers ignore this setting."},
    {"jackdaw.console.oidc.ca.file", string, null, any, read_only, low, honoured, "",
     "PEM file with the CA certificates of the OpenID Connect provider. If unset, the system's CAs are trusted."},
    {"jackdaw.console.oidc.claim.check", string, null, any, read_only, low, honoured, "",
     "Filter that ID tokens must satisfy, such as `'admins' in @.groups`. If unset, they must satisfy the "
     "`oauth.custom.claim.check` of every broker listener."},
    {"jackdaw.console.oidc.client.id", string, null, any, read_only, medium, honoured, "",
     "Client ID of the console at the OpenID Connect provider."},
    {"jackdaw.console.oidc.client.secret", password, null, any, read_only, medium, honoured, "",
     "Client secret of the console at the OpenID Connect provider."},
    {"jackdaw.console.oidc.issuer.url", string, null, any, read_only, medium, honoured, "",
     "Issuer URL of the OpenID Connect provider, exactly as in its tokens. Enables single sign-on for the console."},
    {"jackdaw.console.oidc.principal.claim", string, "sub", any, read_only, medium, honoured, "",
     "ID token claim that contains the user name. Choose one that users cannot change."},
    {"jackdaw.console.oidc.principal.prefix", string, "oidc/", any, read_only, medium, honoured, "",
     "Prefix for the names of single sign-on users, which keeps them distinct from all other users."},
    {"jackdaw.console.oidc.scopes", list, "openid,profile,email", items, read_only, low, honoured, "",
     "Scopes that the console requests from the OpenID Connect provider. `openid` is always included."},
    {"jackdaw.console.oidc.session.timeout.ms", int64, "3600000", between(1000, 2592000000), read_only, low, honoured,
     "",
     "Time after a single sign-on at which the session expires. `jackdaw.console.session.timeout.ms` also applies."},
    {"jackdaw.console.public.url", string, null, any, read_only, medium, honoured, "",
     "URL at which browsers open the console, such as `https://kafka.example.com/`. The console accepts its host "
     "name. Required for single sign-on."},
    {"jackdaw.console.read.only", &broker_config::is_console_read_only, "false", any, read_only, medium, honoured, "",
     "Whether this node's console and admin API reject all changes, regardless of the user's ACLs."},
    {"jackdaw.console.session.secret", password, null, any, read_only, low, honoured, "",
     "Optional secret that is combined with the cluster's random key to sign console sessions. Use the same value on "
     "all brokers. Changing it ends all sessions."},
    {"jackdaw.console.session.timeout.ms", &broker_config::console_session_timeout_ms, "28800000",
     between(1000, 2592000000), read_only, low, honoured, "", "Time after sign-in at which a console session expires."},
    {"jackdaw.controllers.tls", &broker_config::controllers_tls, "required", one_of("accepted,used,required"),
     read_only, low, honoured, "",
     "Stage of a rolling migration of the controller listener to TLS. `accepted`: connect with plaintext, accept both. "
     "`used`: connect with TLS, accept both. `required`: TLS only."},
    {"jackdaw.disk.threads", &broker_config::disk_threads, "0", between(0, 1024), read_only, low, honoured, "",
     "Number of threads for blocking disk I/O. 0 derives it from the number of CPU cores."},
    {"jackdaw.fast.failover", &broker_config::fast_failover, "safe", one_of("safe,always,never"), read_only, medium,
     honoured, "",
     "Which of this broker's leaderships move before `broker.session.timeout.ms` if its host becomes unreachable. "
     "`safe`: those of topics without recent `acks=0` or `acks=1` writes. `always`: all, which can lose such writes. "
     "`never`: none, as in Kafka."},
    {"jackdaw.http.allow.anonymous", &broker_config::http_allows_anonymous, "false", any, read_only, medium, honoured,
     "",
     "Whether unauthenticated HTTP requests are accepted even though Kafka clients must authenticate. They are "
     "authorized as `User:ANONYMOUS`. It does not apply to the console."},
    {"jackdaw.http.host.names", list, "", items, read_only, low, honoured, "",
     "Host names under which a reverse proxy exposes the console, metrics or the schema registry, such as "
     "`kafka.example.com`. Browser requests to these hosts and from these origins are allowed. When set, a loopback "
     "listener rejects all host names except these and its own."},
    {"jackdaw.http.listeners", list, "http://localhost:9644", items, read_only, medium, honoured,
     "`https://` uses the `ssl.*` settings, which the prefix `listener.name.http.` overrides",
     "Listeners for health checks and metrics (`/healthz`, `/readyz`, `/metrics`). An empty value disables them."},
    {"jackdaw.import.kafka.enable", &broker_config::import_kafka_enable, "false", any, read_only, medium, honoured, "",
     "Whether the node converts Apache Kafka's data directories at startup, like `jackdaw storage import-kafka "
     "--execute`. It has no effect on empty directories, or after an import or export."},
    {"jackdaw.import.kafka.ignore.settings", &broker_config::import_kafka_ignore_settings, "", items, read_only, low,
     honoured, "",
     "Kafka settings whose loss you accept, such as `create.topic.policy.class.name`. An import reports them as "
     "warnings instead of blockers, and a node starts although it cannot enforce their access restrictions."},
    {"jackdaw.import.kafka.skip.nodes", list, "", items, read_only, low, honoured, "",
     "IDs of lost Kafka nodes that an import does not wait for. Use the same value on all controllers."},
    {"jackdaw.initial.scram.credential", password, null, any, read_only, low, honoured,
     "`jackdaw security init` sets it for the administrator",
     "SCRAM credential that the controllers store when they create a new cluster, in the format of `jackdaw storage "
     "format --add-scram`. It has no effect on an existing or restored cluster."},
    {"jackdaw.lazy.partitions.threshold", &broker_config::lazy_partitions_threshold, "1000", at_least(-1), read_only,
     low, honoured, "",
     "Number of partitions in the cluster above which new partitions get their logs only at the first write. That "
     "write "
     "needs the active controller, whose value applies. 0 means always, and -1 never."},
    {"jackdaw.log.deletion.protection", boolean, "false", any, cluster_wide, medium, honoured, "",
     "Default for the topic config `jackdaw.deletion.protection`. It allows Kafka Streams to purge its repartition "
     "topics. Set it dynamically for all brokers, so that dedicated controllers also apply it."},
    {"jackdaw.log.format", &broker_config::log_format, "text", one_of("text,json"), read_only, low, honoured, "",
     "Format of the server log: plain text, or one JSON object per line."},
    {"jackdaw.log.journal.max.bytes", int64, "1073741824", at_least(0), read_only, low, honoured, "",
     "Maximum size of each log directory's journal, which also stays below 2 % of its volume. With 0, each partition "
     "syncs its own segment, which is slower and equally safe."},
    {"jackdaw.log.level", &broker_config::log_level, "info", one_of("trace,debug,info,warn,error"), read_only, low,
     honoured, "", "Minimum level of messages in the server log."},
    {"jackdaw.log.retention.from.arrival", boolean, "true", any, cluster_wide, medium, honoured, "",
     "Default for the topic config `jackdaw.retention.from.arrival`."},
    {"jackdaw.log.write.caching", boolean, "false", any, cluster_wide, high, honoured, "",
     "Default for the topic config `jackdaw.write.caching`."},
    {"jackdaw.memory.connection.bytes", &broker_config::memory_connection_bytes, "33554432", at_least(65536), read_only,
     medium, honoured, "",
     "Memory limit for the requests and responses of one connection. At the limit, the broker stops reading from the "
     "connection."},
    {"jackdaw.memory.console.bytes", &broker_config::memory_console_bytes, "67108864", at_least(1048576), read_only,
     low, honoured, "",
     "Memory limit for all requests to this node's console and admin API. At the limit, requests fail with status "
     "429."},
    {"jackdaw.memory.fetch.sessions.bytes", &broker_config::memory_fetch_sessions_bytes, "134217728", at_least(0),
     read_only, medium, honoured, "",
     "Memory limit for the fetch sessions of consumers. At the limit, fetches are served without a session."},
    {"jackdaw.memory.groups.bytes", &broker_config::memory_groups_bytes, "1073741824", at_least(1048576), read_only,
     medium, honoured, "",
     "Memory limit for group members and committed offsets. At the limit, new ones are rejected until memory is "
     "freed."},
    {"jackdaw.memory.replica.fetch.bytes", &broker_config::memory_replica_fetch_bytes, "268435456", at_least(1048576),
     read_only, medium, honoured, "",
     "Memory budget for the fetch responses that a broker receives as a follower. At the limit, it requests smaller "
     "responses."},
    {"jackdaw.memory.requests.bytes", &broker_config::memory_requests_bytes, "1073741824", at_least(1048576), read_only,
     medium, honoured, "",
     "Memory limit for the requests and responses of all client connections on a node. At the limit, the broker stops "
     "reading from clients, but not from other nodes."},
    {"jackdaw.metrics.excludes", &broker_config::metrics_excludes, "", items, read_only, low, honoured, "",
     "Name prefixes, such as `kafka_log_log_`, of metric families that `/metrics` omits unless they are requested by "
     "name."},
    {"jackdaw.metrics.group.partitions.max", &broker_config::metrics_group_partitions_max, "50000", at_least(0),
     read_only, low, honoured, "",
     "Maximum number of committed offsets that a node exports as per-partition series. The rest appear only in "
     "per-topic totals. 0 exports only totals."},
    {"jackdaw.min.replication.factor", int32, "1", at_least(1), cluster_wide, medium, honoured, "",
     "Minimum replication factor of new topics, except internal, mirror and restored topics. Set it dynamically for "
     "all brokers, so that dedicated controllers also apply it."},
    {"jackdaw.oauth.groups.claim", string, null, any, read_only, medium, honoured,
     "the prefix `listener.name.NAME.` sets it for one listener",
     "Token claim that lists the groups for `Group:` ACLs: a name such as `groups`, or a path such as "
     "`$.realm_access.roles`. If unset, tokens have no groups."},
    {"jackdaw.oauth.groups.claim.required", boolean, "false", any, read_only, low, honoured,
     "the prefix `listener.name.NAME.` sets it for one listener",
     "Reject tokens and single sign-on users that lack the groups claim. If `false`, every group's DENY ACL "
     "applies to them, and no group's ALLOW ACL does."},
    {"jackdaw.orphans.retention.ms", &broker_config::orphans_retention_ms, "604800000", at_least(-1), read_only, low,
     honoured, "",
     "Retention time of orphaned logs, which were quarantined because their partitions are not in the cluster "
     "metadata. -1 means no limit."},
    {"jackdaw.replica.linger.ms", int32, "0", between(0, 100), read_only, low, honoured, "",
     "Time for which a leader collects small batches after it has sent records to a follower. It lowers CPU usage, "
     "and adds up to this time to `acks=all` writes. 0 disables it."},
    {"jackdaw.schema.registry.listeners", list, "http://localhost:8081", items, read_only, medium, honoured,
     "`https://` uses the `ssl.*` settings, which the prefix `listener.name.registry.` overrides",
     "Listeners for the schema registry. An empty value disables them."},
    {"jackdaw.scrub.bytes.per.second", int64, "4194304", at_least(0), cluster_wide, low, honoured, "",
     "Rate at which the scrub verifies the checksums of stored batches, per log directory. The default covers 4 TB in "
     "11 days. A pass starts at most once a day. 0 disables the scrub."},
    {"jackdaw.self.healing.disk.start.percent", int32, "85", between(2, 99), cluster_wide, medium, honoured, "",
     "Disk usage above which self-healing moves replicas off a log directory."},
    {"jackdaw.self.healing.disk.stop.percent", int32, "75", between(1, 98), cluster_wide, medium, honoured,
     "a value that is not below jackdaw.self.healing.disk.start.percent is treated as one point below it",
     "Disk usage at which self-healing stops moving replicas off a log directory."},
    {"jackdaw.self.healing.enable", boolean, "false", any, cluster_wide, medium, honoured, "",
     "Whether the active controller relieves nearly full disks and rebuilds replicas that stay out of sync."},
    {"jackdaw.self.healing.enable.for.new.cluster", boolean, "false", any, read_only, low, honoured, "",
     "Whether the controller that creates a new cluster stores `jackdaw.self.healing.enable=true` as a cluster-wide "
     "dynamic config. Existing, imported and restored clusters are not affected."},
    {"jackdaw.self.healing.interval.ms", int64, "30000", between(100, 3600000), cluster_wide, low, honoured, "",
     "Interval at which self-healing collects disk usage and replica sizes from the brokers."},
    {"jackdaw.self.healing.offline.timeout.ms", int64, "900000", between(1000, 2592000000), cluster_wide, medium,
     honoured, "",
     "Time that a replica must be offline, or out of sync without progress, before self-healing rebuilds it. "
     "Self-healing also waits this long after a broker starts or stops, up to 5 minutes."},
    {"jackdaw.shards", &broker_config::shards, "0", between(0, 1024), read_only, medium, honoured, "",
     "Number of shards, the threads that serve connections and partitions. 0 means one per available CPU core."},
    {"jackdaw.shutdown.isr.timeout.ms", int32, "0", at_least(0), read_only, medium, honoured, "",
     "Maximum time that a graceful shutdown waits while it would take a partition below `min.insync.replicas`. 0 "
     "disables the wait."},
    {"jackdaw.slow.follower.timeout.ms", int32, "1000", at_least(0), cluster_wide, low, honoured, "",
     "Time after which a leader removes a follower from the ISR if it is much slower than the other replicas. A broker "
     "that two leaders report is excluded. 0 disables both."},
    {"jackdaw.writeback.pacing.enable", boolean, "true", any, read_only, low, honoured, "",
     "Whether the node starts disk writeback as files grow, and throttles writers while a disk is behind. If `false`, "
     "the kernel does both, and offset commits can wait behind its bursts."},
};

}  // namespace

std::span<const key_row> broker_own_keys() noexcept { return broker_own_table; }

}  // namespace jackdaw::config_rows
