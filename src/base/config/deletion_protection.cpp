#include "jackdaw/base/deletion_protection.hpp"

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/config_topic.hpp"
#include "jackdaw/base/streams_topics.hpp"

namespace jackdaw {
namespace {

// A negative limit means no limit.
bool is_lower_limit(std::int64_t before, std::int64_t after) { return after >= 0 && (before < 0 || after < before); }

// Empty if `after` keeps every record that `before` keeps.
std::string_view discarding_config(const topic_config& before, const topic_config& after) {
  if (before.remote_storage_enable && !after.remote_storage_enable) return "remote.storage.enable";
  if (after.cleanup_compact) {
    if (!before.cleanup_compact) return "cleanup.policy";
    if (after.min_compaction_lag_ms < before.min_compaction_lag_ms) return "min.compaction.lag.ms";
    if (after.delete_retention_ms < before.delete_retention_ms) return "delete.retention.ms";
  }
  if (after.cleanup_delete) {
    if (!before.cleanup_delete && (after.retention_ms >= 0 || after.retention_bytes >= 0)) return "cleanup.policy";
    if (is_lower_limit(before.retention_ms, after.retention_ms)) return "retention.ms";
    if (after.retention_ms >= 0 && before.retention_from_arrival && !after.retention_from_arrival)
      return "jackdaw.retention.from.arrival";
    if (is_lower_limit(before.retention_bytes, after.retention_bytes)) return "retention.bytes";
  }
  return {};
}

protection_violation violation_of(std::string_view topic, std::string_view config, const std::string& reason) {
  const std::string name(topic);
  return {config, "Deletion protection is enabled for topic " + name + ": " + reason +
                      ". To lift it, first run: jackdaw config set topic " + name + ' ' +
                      std::string(topic_protection_key) + "=false"};
}

}  // namespace

std::optional<protection_violation> find_protection_violation(std::string_view topic, topic_operation operation,
                                                              const config_layers& before, const config_layers& after) {
  if (!setting<bool>(config_scope::topic, topic_protection_key, before)) return std::nullopt;
  if (operation == topic_operation::delete_topic) return violation_of(topic, {}, "it cannot be deleted");
  if (operation == topic_operation::delete_records) {
    const bool is_explicit = before.resource != nullptr && before.resource->contains(topic_protection_key);
    if (!is_explicit && is_repartition_topic(topic)) return std::nullopt;
    return violation_of(topic, {}, "its records cannot be deleted");
  }
  const auto config = discarding_config(effective_topic_config(before), effective_topic_config(after));
  if (config.empty()) return std::nullopt;
  const auto value_in = [config](const config_layers& layers) {
    return effective(config_scope::topic, key_named(config_scope::topic, config), layers).text.value_or("");
  };
  return violation_of(
      topic, config,
      "changing " + std::string(config) + " from " + value_in(before) + " to " + value_in(after) + " discards records");
}

}  // namespace jackdaw
