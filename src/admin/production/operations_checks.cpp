// Production checks of limits, configuration hygiene and current health.
#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "check_evidence.hpp"

namespace jackdaw::admin {
namespace {

void check_current_health(check_evidence& e) {
  e.applies();
  if (const auto* problems = e.known("", e.facts().health_problems)) {
    for (const auto& problem : *problems) e.violation("", problem);
  }
}

void check_file_descriptors(check_evidence& e) {
  constexpr std::int64_t per_replica = 8;
  constexpr std::int64_t per_connection = 3;
  // The checks usually run before there is any load.
  constexpr std::int64_t limit_min = 16'384;
  e.applies();
  for (const auto& broker : e.facts().brokers) {
    const auto* machine = e.known(broker_subject(broker.id), broker.machine);
    if (machine == nullptr) continue;
    const auto needed = std::max(limit_min, per_replica * broker.replicas + per_connection * machine->connections);
    if (machine->file_descriptor_limit < needed) {
      e.violation(broker_subject(broker.id),
                  fmt::format("the limit is {}, but should be at least {}", machine->file_descriptor_limit, needed));
    }
  }
}

void check_auto_creation(check_evidence& e) { e.expect_broker_config("auto.create.topics.enable", "false"); }

void check_ignored_settings(check_evidence& e) {
  e.applies();
  // Only Jackdaw has this key, and only Jackdaw ignores the settings.
  e.for_each_broker({"jackdaw.config.strict"}, [&e](const std::string& broker, const config_values& configs) {
    for (const auto& [name, value] : configs) {
      const auto* key = find_key(config_scope::broker, name);
      if (key != nullptr && key->effect == config_effect::ignored && value.source != config_source::default_config)
        e.violation(broker, name + " has no effect");
    }
  });
}

void check_client_quotas(check_evidence& e) {
  e.applies();
  const auto* count = e.known("", e.facts().quota_count);
  if (count != nullptr && *count == 0) e.violation("", "no user or client ID has a quota");
}

void check_connection_limits(check_evidence& e) {
  e.applies();
  e.for_each_broker({"max.connections.per.ip"}, [&e](const std::string& broker, const config_values& configs) {
    constexpr std::int64_t unlimited = std::numeric_limits<std::int32_t>::max();
    if (config_number_of(configs, "max.connections.per.ip") == unlimited)
      e.violation(broker, "max.connections.per.ip is not set");
  });
}

constexpr production_check operations_table[] = {
    {"health", check_current_health, "The cluster is healthy", "run `jackdaw cluster explain` for causes and fixes"},
    {"file_descriptors", check_file_descriptors, "The file descriptor limit is high enough",
     "raise the hard limit (`LimitNOFILE` or `ulimit -Hn`) to 1048576, and restart the node"},
    {"auto_create_topics", check_auto_creation, "Topics are not created automatically",
     "set `auto.create.topics.enable=false`, unless applications depend on it"},
    {"ignored_settings", check_ignored_settings, "No broker has a setting that Jackdaw ignores",
     "remove these settings; the server log explains why each is ignored"},
    {"quotas", check_client_quotas, "Client quotas are set",
     "on a shared cluster, set a default quota for all users; see `jackdaw quota set --help`"},
    {"connection_limits", check_connection_limits, "Connections per IP address are limited",
     "on a shared cluster, run `jackdaw config set broker default max.connections.per.ip=1000`; allow more if clients "
     "share an address"},
};

}  // namespace

std::span<const production_check> operations_checks() { return operations_table; }

}  // namespace jackdaw::admin
