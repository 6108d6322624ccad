#include "config_docs.hpp"

#include <algorithm>

#include "jackdaw/base/config.hpp"
#include "text.hpp"

namespace jackdaw {
namespace {

constexpr std::string_view generated_notice =
    "<!-- Generated from src/base/config. To update: JACKDAW_WRITE_DOCS=1 build/release/bin/unit_base -->\n";

constexpr const char* introduction = R"(# Configuration

`jackdawd` reads Apache Kafka's `server.properties` and the environment variables of Kafka's container images:

    jackdawd [server.properties] [--override key=value]...

`--override` takes precedence over environment variables, which take precedence over the file. Without any
configuration, a single node listens on `localhost:9092` and stores its data in `./data`.

This page lists the supported settings. Kafka's other settings are [accepted but ignored](ignored-settings.md).
`jackdawd --help-config WORD` describes the broker settings whose names contain `WORD`.

)";

constexpr const char* usage_sections = R"(
## Configuration file

The file uses Java's `.properties` syntax and can be encoded in UTF-8, Latin-1, or UTF-16 with a byte order mark.
Separate a key from its value with `=`, `:` or whitespace. Comments start with `#` or `!`, a trailing `\` continues a
line, and escapes such as `\t` and `\u00e9` are supported.

| Input | Result |
|---|---|
| Invalid value | Startup fails. The error gives the file, line, key and valid values. |
| Misspelled key | Startup fails, and the error gives the correct key. This covers up to two typos, other separators or case, and a wrong time unit, also after a listener prefix and in environment variables. If another program reads the key, add it to `jackdaw.import.kafka.ignore.settings`. |
| Other unknown key | A warning suggests the closest key, because files often contain plugin settings. Startup fails instead if the key comes from `--override` or `jackdaw.config.strict=true` is set. |
| Ignored Kafka setting, or a setting for clients, Kafka Connect, older Kafka versions or other distributions | A warning explains why it has no effect. |
| Duplicate key | The last value applies, with a warning. |
| Comment after a number or boolean (`168  # 7 days`) | The comment is ignored, with a warning. Kafka would reject the value. |

## Environment variables

A variable that starts with `KAFKA_` sets a key: `KAFKA_LOG_DIRS` sets `log.dirs`. The prefix is removed, the name is
lowercased, `_` becomes `.`, `__` becomes `_`, and `___` becomes `-`. The prefix `KAFKA_CFG_` works the same way,
without the last two rules.

- `CLUSTER_ID` sets the cluster ID.
- Variables make `listeners` default to all interfaces, as a configuration file does. Outside the image, a client
  application's variables do not: `KAFKA_BOOTSTRAP_SERVERS`, for example, with only settings that clients also have.
- If `KAFKA_ADVERTISED_LISTENERS` is set and `listeners` is not, the node binds the advertised ports on all interfaces.
  Outside the image, a listener that advertises a loopback address binds only that address, also with a file.
- Variables for startup scripts and the JVM, such as `KAFKA_OPTS`, `KAFKA_HEAP_OPTS` and `KAFKA_JMX_PORT`, are not
  treated as settings. Neither are Kubernetes service variables, such as `KAFKA_SERVICE_HOST` and `KAFKA_PORT=tcp://…`.
- Jackdaw's image sets `JACKDAW_CONTAINER`, which enables the conventions of Kafka's images: mounted files, `_FILE`
  variables, keystores, users and initial topics. See [Containers](../install/containers.md).

## Config providers

A value can reference a file or an environment variable, which keeps secrets out of the configuration file:

    config.providers=file
    config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
    ssl.key.password=${file:/run/secrets/tls.properties:password}

`DirectoryConfigProvider` (`${directory:PATH:FILE}`) and `EnvVarConfigProvider` (`${env:NAME}`) are declared the same
way. Startup fails if a provider cannot resolve a reference, or if a secret references an undeclared provider.

## Automatic sizing

At startup, the node reads its process and cgroup limits (v1 or v2, as set by a container runtime or by systemd's
`CPUQuota` and `MemoryMax`). It logs each value that it lowers.

| Limit | Effect |
|---|---|
| CPU | One shard per core of the quota, rounded up, unless `jackdaw.shards` is set. |
| Memory | At most one shard per 32 MiB, unless `jackdaw.shards` is set. Unset memory limits are lowered. Requests and responses get a quarter of the memory (`jackdaw.memory.requests.bytes`) and fetch sessions and replica fetch responses an eighth each (`jackdaw.memory.fetch.sessions.bytes`, `jackdaw.memory.replica.fetch.bytes`); no such setting drops below 16 MiB. `jackdaw.memory.connection.bytes` is at most a quarter of the request limit. The log cleaner's key maps get an eighth, at least 8 MiB (`log.cleaner.dedupe.buffer.size`). [Caches and background jobs](node-limits.md#memory-for-stored-data) shrink too. |
| File descriptors (`ulimit -Hn`) | At most one shard per 64 file descriptors, even if `jackdaw.shards` is higher. |
| Threads (`TasksMax`, `ulimit -u`) | A node needs 15 threads. Under a low limit, it runs with fewer shards and workers. |

## Dynamic configuration

The *Update mode* column shows how to change a broker setting:

- `read-only`: edit the static configuration (file, environment or `--override`) and restart the node.
- `per-broker`: also changeable at runtime for one broker, with `jackdaw config` or `kafka-configs`.
  [SASL settings](../security/unsupported-restrictions.md#dynamic-configs) are the exception: treat them as `read-only`.
- `cluster-wide`: also changeable at runtime for one broker or as a default for all brokers.

Topic, group, client metrics and quota settings are always dynamic. The order of precedence is: the value on the topic,
group or subscription; the per-broker value; the cluster-wide default; the static configuration; the built-in default.
)";

struct docs_section {
  std::string_view title;
  // Comma-separated. A key belongs to the section of its scope with the longest matching prefix; "" matches any key.
  std::string_view prefixes;
  config_scope scope = config_scope::broker;
};

constexpr docs_section docs_sections[] = {
    {"Node and cluster", ""},
    {"Listeners and connections",
     "advertised.,listener,early.,inter.broker.,connection,max.connection,socket.,request.,jackdaw.http.,jackdaw."
     "schema."},
    {"Metadata quorum", "controller.,metadata.,broker.session.,broker.heartbeat.,initial.broker."},
    {"Topic defaults",
     "auto.create.,create.topic.,delete.topic.,default.,num.partitions,compression.,message.,log.message.,max."
     "decompressed.,errors."},
    {"Storage and retention",
     "log.,cordoned.,num.recovery.,num.replica.alter.,jackdaw.lazy.,jackdaw.orphans.,jackdaw.scrub."},
    {"Log compaction", "log.cleaner."},
    {"Tiered storage", "remote.,log.remote.,log.local.,follower.fetch.last.,jackdaw.remote.,jackdaw.log.remote."},
    {"Replication and leader election",
     "replica.,num.replica.,min.insync.,unclean.,auto.leader.,leader.,jackdaw.fast.failover,jackdaw.auto.balance.,"
     "jackdaw.self.healing.,jackdaw.replica."},
    {"Consumer groups and offsets", "group.,offset"},
    {"Share groups", "group.share.,share."},
    {"Streams groups", "group.streams."},
    {"Transactions and idempotence", "transaction,producer.id.,add.partitions."},
    {"TLS", "ssl.,security.,jackdaw.controllers.tls"},
    {"Authentication", "sasl.,delegation.,principal.,connection.failed.,connections.max.reauth.,jackdaw.http.allow."},
    {"Authorization", "authorizer.,allow.everyone.,super."},
    {"Quotas and throttling",
     "quota.,client.quota.,controller.quota.,replication.quota.,leader.replication.,follower.replication.,replica."
     "alter.,alter.log."},
    {"Threads and memory",
     "jackdaw.shards,jackdaw.disk.,jackdaw.memory.,jackdaw.connection.,background.,num.io.,num.network.,queued.,fetch.,"
     "max.incremental.,max.request.,producer.purgatory.,delete.records."},
    {"Logging and metrics", "jackdaw.log.,jackdaw.metrics.,metric,kafka.metrics.,telemetry."},
    {"Web console", "jackdaw.console."},
    {"Migration from Kafka", "jackdaw.import."},
    {"Topic settings", "", config_scope::topic},
    {"Group settings", "", config_scope::group},
    {"Client metrics subscriptions", "", config_scope::client_metrics},
    {"User and client quotas", "", config_scope::client_quota},
    {"IP quotas", "", config_scope::ip_quota},
};

const docs_section* section_of(config_scope scope, const config_key& key) {
  const docs_section* best = nullptr;
  std::size_t longest = 0;
  for (const auto& section : docs_sections) {
    if (section.scope != scope) continue;
    for (const auto prefix : config_text::split(section.prefixes, ',')) {
      if (prefix.size() < longest || !key.name.starts_with(prefix)) continue;
      best = &section;
      longest = prefix.size();
    }
  }
  return best;
}

const char* update_mode_name(config_update update) {
  switch (update) {
    case config_update::read_only: return "read-only";
    case config_update::per_broker: return "per-broker";
    case config_update::cluster_wide: return "cluster-wide";
  }
  return "";
}

std::string cell(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '|') out += '\\';
    out += c;
  }
  return out;
}

std::string default_cell(const config_key& key) {
  // The table holds Kafka's default for DescribeConfigs, but the value in effect differs. The note explains it.
  if (key.fallback && key.note.starts_with("if unset,")) return "see description";
  auto fallback = key.fallback;
  // A key of topics or groups without a default of its own has that of the server's key.
  if (const auto* inherited = find_key(config_scope::broker, key.synonyms); !fallback && inherited != nullptr)
    fallback = inherited->fallback;
  if (!fallback) return "none";
  if (fallback->empty()) return "empty";
  return '`' + cell(*fallback) + '`';
}

std::string description_cell(const config_key& key) {
  std::string out(key.help);
  if (!key.note.empty()) {
    if (!out.empty()) out += ' ';
    out += config_text::upper(key.note.front());
    out.append(key.note.substr(1)).append(".");
  }
  return cell(out);
}

// The heading and table of a section's supported keys. Empty if it has none.
std::string section_text(const docs_section& section) {
  const bool has_update_mode = section.scope == config_scope::broker;
  std::string rows;
  for (const config_key* key : keys_of(section.scope)) {
    if (key->internal || key->effect == config_effect::ignored) continue;
    if (section_of(section.scope, *key) != &section) continue;
    rows.append("| `").append(key->name).append("` | ").append(description_cell(*key)).append(" | ");
    rows.append(default_cell(*key)).append(" | ").append(cell(allowed_values(*key)));
    if (has_update_mode) rows.append(" | ").append(update_mode_name(key->update));
    rows += " |\n";
  }
  if (rows.empty()) return rows;
  std::string out = "\n## ";
  out.append(section.title).append("\n\n| Setting | Description");
  out.append(" | Default | Valid values |").append(has_update_mode ? " Update mode |\n|---" : "\n");
  return out + "|---|---|---|---|\n" + rows;
}

}  // namespace

std::string configuration_page() {
  std::string contents;
  std::string tables;
  for (const auto& section : docs_sections) {
    const std::string text = section_text(section);
    if (text.empty()) continue;
    std::string anchor = to_lower(section.title);
    std::ranges::replace(anchor, ' ', '-');
    contents.append("- [").append(section.title).append("](#").append(anchor).append(")\n");
    tables += text;
  }
  return std::string(generated_notice) + introduction + contents + usage_sections + tables;
}

}  // namespace jackdaw
