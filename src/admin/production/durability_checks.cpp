// Production checks of the settings that protect records against failures and mistakes.
#include <fmt/format.h>

#include "check_evidence.hpp"
#include "jackdaw/base/deletion_protection.hpp"
#include "jackdaw/base/min_replication_factor.hpp"
#include "jackdaw/base/replica_counts.hpp"
#include "reported_listeners.hpp"

namespace jackdaw::admin {
namespace {

std::string topic_subject(const production_topic& topic) { return "topic " + topic.name; }

void check_topic_replication(check_evidence& e) {
  for (const auto& topic : e.facts().topics) {
    e.applies();
    const auto* factor = e.known(topic_subject(topic), topic.replication_factor);
    if (factor != nullptr && *factor < std::size_t{full_replication_factor})
      e.violation(topic_subject(topic), fmt::format("the replication factor is {}", *factor));
  }
}

void check_minimum_replication(check_evidence& e) {
  e.applies();
  e.for_each_broker({min_replication_factor_key}, [&e](const std::string& broker, const config_values& configs) {
    for (const auto key : {min_replication_factor_key, replication_factor_key}) {
      const auto factor = config_number_of(configs, key);
      if (factor < full_replication_factor) e.violation(broker, fmt::format("{}={}", key, factor));
    }
    // The active controller enforces the minimum, and a dedicated one does not read the brokers' files.
    const auto source = configs.at(std::string(min_replication_factor_key)).source;
    if (source == config_source::dynamic_default_broker || source == config_source::default_config) return;
    if (!e.dedicated_controllers().empty())
      e.violation(broker,
                  fmt::format("{} is not a dynamic cluster-wide config, so dedicated controllers may not apply it",
                              min_replication_factor_key));
  });
}

// No value is safe with fewer than three replicas, which another check reports.
void check_topic_min_isr(check_evidence& e) {
  for (const auto& topic : e.facts().topics) {
    const auto subject = topic_subject(topic);
    const auto* factor = e.known(subject, topic.replication_factor);
    if (factor == nullptr || *factor < std::size_t{full_replication_factor}) continue;
    e.applies();
    const auto* configs = e.known(subject, topic.configs, {min_isr_key});
    if (configs == nullptr) continue;
    const auto min_isr = config_number_of(*configs, min_isr_key);
    if (min_isr < 2) {
      e.violation(subject, "min.insync.replicas=1 lets a single replica acknowledge a write");
    } else if (min_isr >= static_cast<std::int64_t>(*factor)) {
      e.violation(subject, fmt::format("min.insync.replicas={} blocks writes while a broker restarts", min_isr));
    }
  }
}

void check_unclean_election(check_evidence& e) {
  constexpr std::string_view key = "unclean.leader.election.enable";
  e.expect_broker_config(key, "false");
  for (const auto& topic : e.facts().topics) {
    const auto* configs = e.known(topic_subject(topic), topic.configs, {key});
    if (configs != nullptr && config_text_of(*configs, key) == "true")
      e.violation(topic_subject(topic), fmt::format("{}=true", key));
  }
}

void check_write_caching(check_evidence& e) {
  e.expect_broker_config("jackdaw.log.write.caching", "false");
  for (const auto& topic : e.facts().topics) {
    const auto* configs = e.known(topic_subject(topic), topic.configs);
    if (configs != nullptr && config_text_of(*configs, "jackdaw.write.caching") == "true")
      e.violation(topic_subject(topic), "jackdaw.write.caching=true");
  }
}

void check_deletion_protection(check_evidence& e) { e.expect_broker_config(default_protection_key, "true"); }

void check_undo_period(check_evidence& e) {
  static constexpr std::string_view key = "jackdaw.remote.storage.undo.ms";
  static constexpr std::int64_t day_ms = 86'400'000;
  e.for_each_broker({key}, [&e](const std::string& broker, const config_values& configs) {
    const bool has_store = !config_text_of(configs, "jackdaw.remote.storage.url").empty() ||
                           config_text_of(configs, "remote.log.storage.system.enable") == "true";
    if (!has_store) return;
    e.applies();
    const auto period = config_number_of(configs, key);
    if (period < day_ms) e.violation(broker, fmt::format("{}={}", key, period));
  });
}

void check_log_directories(check_evidence& e) {
  e.applies();
  e.for_each_broker({"log.dirs", "log.dir"}, [&e](const std::string& broker, const config_values& configs) {
    auto directories = config_items(config_text_of(configs, "log.dirs"));
    if (directories.empty()) directories = config_items(config_text_of(configs, "log.dir"));
    if (const auto metadata = config_text_of(configs, "metadata.log.dir"); !metadata.empty())
      directories.push_back(metadata);
    for (const auto directory : directories) {
      const auto path = std::string(directory) + '/';
      if (!path.starts_with('/')) e.violation(broker, fmt::format("{} is a relative path", directory));
      if (path.starts_with("/tmp/") || path.starts_with("/var/tmp/"))
        e.violation(broker, fmt::format("{} is in a temporary directory", directory));
    }
  });
}

void check_file_systems(check_evidence& e) {
  e.applies();
  for (const auto& broker : e.facts().brokers) {
    const auto subject = broker_subject(broker.id);
    const auto* machine = e.known(subject, broker.machine);
    if (machine == nullptr) continue;
    for (const auto& [directory, type] : machine->file_systems) {
      if (type.empty()) {
        e.unknown(subject, "the file system of " + directory + " is unknown");
      } else if (type != "ext4" && type != "xfs") {
        e.violation(subject, fmt::format("{} is on {}", directory, type));
      }
    }
  }
}

constexpr production_check durability_table[] = {
    {"replication_factor", check_topic_replication, "Topics have at least three replicas",
     "run `jackdaw reassign run --replicas 3 TOPIC`"},
    {"min_replication_factor", check_minimum_replication, "New topics get at least three replicas",
     "with three or more brokers, remove a lower `default.replication.factor` and run `jackdaw config set broker "
     "default jackdaw.min.replication.factor=3`"},
    {"min_insync_replicas", check_topic_min_isr, "min.insync.replicas is at least 2 and below the replication factor",
     "run `jackdaw config set topic TOPIC min.insync.replicas=2`"},
    {"unclean_leader_election", check_unclean_election, "Unclean leader election is disabled",
     "set `unclean.leader.election.enable=false`, because an unclean election can lose acknowledged records"},
    {"write_caching", check_write_caching, "Records are on disk before they are acknowledged",
     "remove `jackdaw.log.write.caching` and `jackdaw.write.caching`, because a power failure can lose cached records"},
    {"deletion_protection", check_deletion_protection, "Topics are protected against deletion by default",
     "run `jackdaw config set broker default jackdaw.log.deletion.protection=true`"},
    {"undo_period", check_undo_period, "The object store retains deleted records for at least a day",
     "run `jackdaw config set broker default jackdaw.remote.storage.undo.ms=86400000`"},
    {"log_directories", check_log_directories, "Log directories have absolute, persistent paths",
     "stop the node, move its data to a persistent volume, and set `log.dirs` to the absolute path"},
    {"file_system", check_file_systems, "Log directories are on ext4 or XFS",
     "use local ext4 or XFS volumes; the fault tests cover no other file system"},
};

}  // namespace

std::span<const production_check> durability_checks() { return durability_table; }

}  // namespace jackdaw::admin
