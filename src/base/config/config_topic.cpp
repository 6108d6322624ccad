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

}  // namespace

topic_config effective_topic_config(const config_layers& layers) {
  topic_config c;
  fill_fields(c, config_scope::topic, layers);
  const auto policy = setting<config_list>(config_scope::topic, "cleanup.policy", layers);
  c.cleanup_compact = contains(policy, "compact");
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
  if (setting<bool>(config_scope::topic, "remote.storage.enable", with_topic))
    return fail(errc::invalid_argument,
                "Tiered Storage functionality is disabled in the broker. "
                "Topic cannot be configured with remote log storage.");
  if (c.min_compaction_lag_ms > c.max_compaction_lag_ms)
    return fail(errc::invalid_argument, "conflict topic config setting min.compaction.lag.ms (" +
                                            std::to_string(c.min_compaction_lag_ms) + ") > max.compaction.lag.ms (" +
                                            std::to_string(c.max_compaction_lag_ms) + ")");
  return check_record_validation(with_topic);
}

}  // namespace jackdaw
