#include "config_docs.hpp"

#include "jackdaw/base/config.hpp"

namespace jackdaw {
namespace {

constexpr const char* introduction =
    R"(<!-- Made from the tables in src/base/config by the test unit_base; JACKDAW_WRITE_DOCS=1 writes it anew. -->
# Configuration

`jackdawd` reads Apache Kafka's `server.properties`, the variables of Kafka's container images, and `--override`:

    jackdawd [server.properties] [--override key=value]...

Later ones win: defaults, the file, variables, overrides. With none of them a single node listens on
`localhost:9092` and keeps its data in `./data`.

## The file

Java's `.properties` syntax: `key=value` (or `:` or a blank between them), comments with `#` or `!`, lines continued by
a `\` at their end, escapes such as `\t` and `\u00e9`. A key that is written twice has its last value, with a warning.
The file may be in UTF-8, UTF-16 or Latin-1.

- A key of the tables below has its effect. For a [key without effect](#keys-without-effect) a warning says why.
- A key that belongs elsewhere (to clients, Kafka Connect, older versions of Kafka, other distributions) is named in
  one warning and otherwise ignored.
- Any other key gives a warning with the nearest key that there is, as files carry keys of plug-ins and of other
  distributions. Given by `--override`, or with `jackdaw.config.strict=true` (in any place), it ends the start.
- A value that isn't allowed ends the start with a line that names file, line, key and what is allowed.
- Where a number or a boolean is expected, a blank, `#` and what follows is a comment (`168  # 7 days`), with a
  warning: Kafka would refuse it.

## Variables

A variable whose name starts with `KAFKA_` sets the key that remains when the prefix is dropped, letters are made
lower case, `_` becomes `.`, `__` becomes `_`, and `___` becomes `-`: `KAFKA_LOG_DIRS` is `log.dirs`. `KAFKA_CFG_`
works in the same way without the last two rules. Variables for start scripts and the JVM (`KAFKA_OPTS`,
`KAFKA_HEAP_OPTS`, `KAFKA_JMX_PORT`, `KAFKA_LOG4J_OPTS` and their like) are left alone, and so are those that Kubernetes
sets for a service (`KAFKA_SERVICE_HOST`, `KAFKA_PORT=tcp://…`, `KAFKA_PORT_9092_TCP`). `CLUSTER_ID` gives the cluster
id. When only `KAFKA_ADVERTISED_LISTENERS` is set, the server listens on those ports on all interfaces.

Jackdaw's own image sets `JACKDAW_CONTAINER`. The server then also takes what the start scripts of Kafka's images take:
mounted files, `_FILE` variables, key stores, users and first topics. [Containers](../install/containers.md) lists them.

A value may stand elsewhere: `${file:PATH:KEY}`, `${directory:PATH:FILE}` or `${env:NAME}`, with `config.providers=file`
and `config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider`, or `DirectoryConfigProvider`
or `EnvVarConfigProvider`. A reference that can't be looked up ends the start.

## Limits of the machine

The server reads the limits of its control group (cgroup v1 or v2: a container's, or `CPUQuota` and `MemoryMax` of
systemd) when it starts. Its log says what it lowers.

| limit | what follows |
|---|---|
| processor | one shard for each core of the quota, rounded up, unless `jackdaw.shards` is set |
| memory | budgets that aren't set are lowered: `jackdaw.memory.shard.bytes` to a quarter of the limit for all shards together and `jackdaw.memory.fetch.sessions.bytes` to an eighth, each to 16 MiB at least; `jackdaw.memory.connection.bytes` to a quarter of a shard's |
| open files (`ulimit -Hn`) | one shard for each 64 files at most, even if `jackdaw.shards` asks for more |
| threads (`TasksMax`, `ulimit -u`) | a node needs 15. With a low limit it has fewer shards and workers, and goes on |

## While the server runs

The column *change* tells what the admin tools may alter: `restart` is only the file, `broker` is one broker at a time,
`cluster` is one broker or all of them at once. Of the sources that set a key the first in this order counts: the topic
(group, subscription) itself, the broker, all brokers, the file with variables and overrides, the default.
)";

const char* words(config_update update) {
  switch (update) {
    case config_update::read_only: return "restart";
    case config_update::per_broker: return "broker";
    case config_update::cluster_wide: return "cluster";
  }
  return "";
}

const char* words(config_effect effect) {
  switch (effect) {
    case config_effect::honoured: return "yes";
    case config_effect::mapped: return "as ";
    case config_effect::ignored: return "no: ";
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
  auto fallback = key.fallback;
  // A key of topics or groups without a default of its own has that of the server's key.
  if (const auto* inherited = find_key(config_scope::broker, key.synonyms); !fallback && inherited != nullptr)
    fallback = inherited->fallback;
  if (!fallback) return "none";
  if (fallback->empty()) return "empty";
  return '`' + cell(*fallback) + '`';
}

std::string effect_cell(const config_key& key) {
  std::string out = words(key.effect);
  if (key.effect == config_effect::honoured && !key.note.empty()) out += "; ";
  return out + cell(key.note);
}

void add_table(std::string& page, config_scope scope, bool with_change) {
  page += with_change ? "| key | default | allowed | change | effect | what it does |\n|---|---|---|---|---|---|\n"
                      : "| key | default | allowed | effect | what it does |\n|---|---|---|---|---|\n";
  for (const config_key* key : keys_of(scope)) {
    if (key->internal || key->effect == config_effect::ignored) continue;
    page.append("| `").append(key->name).append("` | ").append(default_cell(*key)).append(" | ");
    page.append(cell(allowed_values(*key))).append(" | ");
    if (with_change) page.append(words(key->update)).append(" | ");
    page.append(effect_cell(*key)).append(" | ").append(cell(key->help)).append(" |\n");
  }
}

void add_keys_without_effect(std::string& page) {
  constexpr std::pair<config_scope, const char*> scopes[] = {
      {config_scope::broker, "server"},      {config_scope::topic, "topic"},
      {config_scope::group, "group"},        {config_scope::client_metrics, "subscription"},
      {config_scope::client_quota, "quota"}, {config_scope::ip_quota, "quota"}};
  page +=
      "\n## Keys without effect\n\nThese keys of Kafka are accepted, checked and shown by the admin tools, and change "
      "nothing.\n\n| key | of | default | allowed | why it has no effect |\n|---|---|---|---|---|\n";
  for (const auto& [scope, owner] : scopes) {
    for (const config_key* key : keys_of(scope)) {
      if (key->internal || key->effect != config_effect::ignored) continue;
      page.append("| `").append(key->name).append("` | ").append(owner).append(" | ").append(default_cell(*key));
      page.append(" | ").append(cell(allowed_values(*key))).append(" | ").append(cell(key->note)).append(" |\n");
    }
  }
}

}  // namespace

std::string configuration_page() {
  std::string page = introduction;
  page += "\n## Keys of the server\n\n";
  add_table(page, config_scope::broker, true);
  page += "\n## Keys of topics\n\nA topic that doesn't set a key has the broker's value.\n\n";
  add_table(page, config_scope::topic, false);
  page += "\n## Keys of groups\n\n";
  add_table(page, config_scope::group, false);
  page += "\n## Keys of client-metrics subscriptions\n\n";
  add_table(page, config_scope::client_metrics, false);
  page += "\n## Quotas of users and client ids\n\n";
  add_table(page, config_scope::client_quota, false);
  page += "\n## Quotas of addresses\n\n";
  add_table(page, config_scope::ip_quota, false);
  add_keys_without_effect(page);
  return page;
}

}  // namespace jackdaw
