// Keys of the broker that only Jackdaw has.
#include "rows.hpp"

namespace jackdaw::config_rows {
namespace {

constexpr key_row broker_own_table[] = {
    {"jackdaw.cluster.id", &broker_config::cluster_id, null, any, read_only, low, honoured,
     "the variable CLUSTER_ID sets it",
     "Id of the cluster: written into an empty data directory, compared with that of one in use; not set: drawn."},
    {"jackdaw.cluster.id.of.new", string, null, any, read_only, low, honoured,
     "in Jackdaw's image 5L6g3nShT-eMCtK--X86sw, which Apache Kafka's image has, too",
     "Id of a cluster of several nodes that is formed without `jackdaw.cluster.id`; a directory in use keeps its own."},
    {"jackdaw.config.strict", boolean, "false", any, read_only, low, honoured, "",
     "Whether a key that nobody knows, in the file or a variable, ends the start instead of giving a warning."},
    {"jackdaw.connection.requests.max", &broker_config::connection_requests_max, "1024", at_least(1), read_only, low,
     honoured, "", "Unanswered requests of one connection; beyond them it isn't read from."},
    {"jackdaw.controllers.tls", &broker_config::controllers_tls, "required", one_of("accepted,used,required"),
     read_only, low, honoured, "",
     "For the way of a running cluster to TLS on `controller.listener.names`: with `accepted` nodes take TLS and plain "
     "text there and speak plain text, with `used` they speak TLS and still take both."},
    {"jackdaw.disk.threads", &broker_config::disk_threads, "0", between(0, 1024), read_only, low, honoured, "",
     "Threads for work that waits for a disk; 0 is chosen by the number of cores."},
    {"jackdaw.http.allow.anonymous", &broker_config::http_allows_anonymous, "false", any, read_only, medium, honoured,
     "",
     "Whether requests over HTTP need no login although clients do; without one they are `User:ANONYMOUS`, who may do "
     "what ACLs say."},
    {"jackdaw.http.host.names", list, "", items, read_only, low, honoured, "",
     "Names under which a proxy offers metrics and the schema registry, such as `schemas.example.com`. Web pages from "
     "there may use both; a listener on a loopback address then refuses all names but these and its own."},
    {"jackdaw.http.listeners", list, "http://localhost:9644", items, read_only, medium, honoured,
     "`https://` with the `ssl.*` settings; `listener.name.http.` before one is for this key alone",
     "Where health checks and metrics are served: `/healthz`, `/readyz`, `/metrics`. Empty: nowhere."},
    {"jackdaw.log.format", &broker_config::log_format, "text", one_of("text,json"), read_only, low, honoured, "",
     "How log lines look: for people, or one JSON object each."},
    {"jackdaw.log.level", &broker_config::log_level, "info", one_of("trace,debug,info,warn,error"), read_only, low,
     honoured, "", "What is logged: events of this level and above."},
    {"jackdaw.memory.connection.bytes", &broker_config::memory_connection_bytes, "33554432", at_least(65536), read_only,
     medium, honoured, "",
     "Memory that one connection's requests and answers may take; beyond it the connection isn't read from."},
    {"jackdaw.memory.fetch.sessions.bytes", &broker_config::memory_fetch_sessions_bytes, "134217728", at_least(0),
     read_only, medium, honoured, "", "Memory that fetch sessions may take; beyond it fetches are served without one."},
    {"jackdaw.memory.groups.bytes", &broker_config::memory_groups_bytes, "1073741824", at_least(1048576), read_only,
     medium, honoured, "",
     "Memory that members and committed offsets of groups may take; beyond it new ones are refused for now."},
    {"jackdaw.memory.shard.bytes", &broker_config::memory_shard_bytes, "268435456", at_least(1048576), read_only,
     medium, honoured, "", "Memory that the requests and answers of all connections of one shard may take."},
    {"jackdaw.metrics.excludes", &broker_config::metrics_excludes, "", items, read_only, low, honoured, "",
     "Which families `/metrics` leaves out unless they are asked for by name: beginnings of names, such as "
     "`kafka_log_log_`."},
    {"jackdaw.metrics.group.partitions.max", &broker_config::metrics_group_partitions_max, "50000", at_least(0),
     read_only, low, honoured, "",
     "Of how many committed offsets a node tells each by itself; those beyond are told in their topic's sum alone. 0: "
     "sums only."},
    {"jackdaw.orphans.retention.ms", &broker_config::orphans_retention_ms, "604800000", at_least(-1), read_only, low,
     honoured, "",
     "How long logs are kept that were set aside because the cluster doesn't know their partitions; -1: for ever."},
    {"jackdaw.schema.registry.listeners", list, "http://localhost:8081", items, read_only, medium, honoured,
     "as `jackdaw.http.listeners`, with `listener.name.registry.`",
     "Where the schema registry is served. Empty: nowhere."},
    {"jackdaw.shards", &broker_config::shards, "0", between(0, 1024), read_only, medium, honoured, "",
     "Threads that serve connections and partitions; 0 is one per core that the process may use."},
};

}  // namespace

std::span<const key_row> broker_own_keys() noexcept { return broker_own_table; }

}  // namespace jackdaw::config_rows
