#include "jackdaw/admin/topic_safeguards.hpp"

#include <algorithm>
#include <map>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/authorized_operations.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/log_story.hpp"
#include "jackdaw/base/deletion_protection.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {
namespace {

bool may_describe_configs(const authorized_operations& permissions) {
  return std::ranges::any_of(permissions, [](const auto& entry) {
    return std::ranges::count(entry.second, metadata::acl_operation::describe_configs) != 0;
  });
}

// The shortest of all brokers, because any of them can delete objects.
std::optional<std::int64_t> read_undo_period(net::client& client) {
  constexpr const char* undo_key = "jackdaw.remote.storage.undo.ms";
  constexpr const char* store_key = "remote.log.storage.system.enable";
  if (!may_describe_configs(authorized_cluster_operations(client))) return std::nullopt;
  std::optional<std::int64_t> shortest;
  for (auto& [id, values] : read_broker_configs(client, brokers_up(client), {undo_key, store_key})) {
    const auto undo =
        parse(*find_key(config_scope::broker, undo_key), values ? (*values)[undo_key].text.value_or("") : "");
    if (!undo) return std::nullopt;
    const std::int64_t period = (*values)[store_key].text == "true" ? undo->integer() : 0;
    shortest = std::min(shortest.value_or(period), period);
  }
  return shortest;
}

}  // namespace

topic_safeguards read_topic_safeguards(net::client& client, const std::string& topic) {
  if (!may_describe_configs(request_topic_operations(client, {topic}))) return {};
  const auto response = describe_configs(client, {resource_type::topic, topic}, false, {});
  std::map<std::string_view, std::string> configs;
  for (const auto& config : response.body.results.front().configs)
    configs[config.name] = to_lower(trim(config.value.value_or("")));
  const auto& backup = configs["jackdaw.remote.backup"];
  const bool is_compacted = configs["cleanup.policy"].find("compact") != std::string::npos;
  const bool is_tiered = configs["remote.storage.enable"] == "true";
  const bool is_uploaded = is_tiered || backup == "all" || (backup == "compacted" && is_compacted);
  const bool has_objective = backup == "all" || configs["jackdaw.remote.max.local.only.ms"] != "-1";
  return {configs[topic_protection_key] == "true", is_uploaded ? read_undo_period(client) : 0,
          !is_tiered || (has_objective && configs["remote.log.copy.disable"] != "true")};
}

std::string describe_undo(const topic_safeguards& safeguards) {
  if (!safeguards.undo_ms) return "This is permanent, unless the cluster has an undo period and uploads the topic.";
  if (*safeguards.undo_ms == 0) return "This is permanent: no undo period covers the topic.";
  const auto period = format_long_duration(*safeguards.undo_ms);
  if (safeguards.covers_all_records) return "The records can be restored for " + period + ".";
  return "The segments that are in tiered storage can be restored for " + period + "; later records can be lost.";
}

}  // namespace jackdaw::admin
