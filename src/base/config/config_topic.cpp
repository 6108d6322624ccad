// A topic's settings as a whole.
#include "jackdaw/base/config_topic.hpp"

#include <algorithm>

#include "fields.hpp"
#include "jackdaw/base/config_validation.hpp"

namespace jackdaw {
namespace {

compression_policy compression_named(const std::string& name) {
  if (name == "uncompressed") return compression_policy::none;
  if (name == "gzip") return compression_policy::gzip;
  if (name == "snappy") return compression_policy::snappy;
  if (name == "lz4") return compression_policy::lz4;
  if (name == "zstd") return compression_policy::zstd;
  return compression_policy::producer;
}

bool contains(const config_list& list, std::string_view item) {
  return std::find(list.begin(), list.end(), item) != list.end();
}

// `unit` is "ms" or "bytes".
result<void> check_tiered_retention(const std::string& unit, const config_layers& layers) {
  const auto value = [&](const char* prefix) {
    return setting<std::int64_t>(config_scope::topic, prefix + unit, layers);
  };
  const auto text = [&](const char* prefix) { return prefix + unit + "=" + std::to_string(value(prefix)); };
  const char* const local_key = value("local.retention.") == -2 ? "retention." : "local.retention.";
  const auto total = value("retention.");
  const auto local = value(local_key);
  if (total >= 0 && (local < 0 || local > total)) {
    return fail(errc::invalid_argument,
                text(local_key) + (local < 0 ? " (unlimited)" : "") + " must not exceed " + text("retention.") + ".");
  }
  if (local >= 0 && value("remote.copy.lag.") > local)
    return fail(errc::invalid_argument, text("remote.copy.lag.") + " must not exceed " + text(local_key) + ".");
  if (local != total && setting<bool>(config_scope::topic, "remote.log.copy.disable", layers)) {
    return fail(errc::invalid_argument,
                text(local_key) + " can't be enforced with remote.log.copy.disable=true. Set it to -2.");
  }
  return {};
}

}  // namespace

topic_config effective_topic_config(const config_layers& layers) {
  topic_config c;
  fill_fields(c, config_scope::topic, layers);
  const auto policy = setting<config_list>(config_scope::topic, "cleanup.policy", layers);
  // The controller can't reject a broker's static log.cleanup.policy.
  c.cleanup_compact = contains(policy, "compact") && !c.remote_storage_enable;
  c.cleanup_delete = contains(policy, "delete");
  c.compression_type = compression_named(setting<std::string>(config_scope::topic, "compression.type", layers));
  c.message_timestamp_log_append_time =
      setting<std::string>(config_scope::topic, "message.timestamp.type", layers) == "LogAppendTime";
  return c;
}

result<void> check_topic_config(const config_map& proposed, const config_layers& layers) {
  for (const auto& [name, text] : proposed) {
    if (find_key(config_scope::topic, name) == nullptr)
      return fail(errc::invalid_argument, "Unknown topic config name: " + name);
  }
  for (const auto& [name, text] : proposed) {
    if (auto value = parse(*find_key(config_scope::topic, name), text); !value) return value.error();
  }
  config_layers with_topic = layers;
  with_topic.resource = &proposed;
  const topic_config c = effective_topic_config(with_topic);
  if (c.min_compaction_lag_ms > c.max_compaction_lag_ms)
    return fail(errc::invalid_argument, "conflict topic config setting min.compaction.lag.ms (" +
                                            std::to_string(c.min_compaction_lag_ms) + ") > max.compaction.lag.ms (" +
                                            std::to_string(c.max_compaction_lag_ms) + ")");
  return check_record_validation(with_topic);
}

result<void> check_tiered_config(const config_layers& layers) {
  if (contains(setting<config_list>(config_scope::topic, "cleanup.policy", layers), "compact"))
    return fail(errc::invalid_argument, "cleanup.policy must not contain compact if remote.storage.enable=true.");
  if (auto checked = check_tiered_retention("ms", layers); !checked) return checked;
  return check_tiered_retention("bytes", layers);
}

}  // namespace jackdaw
