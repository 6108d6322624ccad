#include "jackdaw/admin/topic_safeguards.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "jackdaw/admin/activity.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/authorized_operations.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/log_story.hpp"
#include "jackdaw/base/deletion_protection.hpp"
#include "jackdaw/base/text.hpp"
#include "upload_problem.hpp"

namespace jackdaw::admin {
namespace {

bool may_describe_configs(const authorized_operations& permissions) {
  return allows(permissions, metadata::acl_operation::describe_configs);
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

std::string read_upload_problem(net::client& client, const std::string& topic) {
  if (!allows(authorized_cluster_operations(client), metadata::acl_operation::describe))
    return "checking the uploads requires DESCRIBE on the cluster";
  const auto up = brokers_up(client);
  omissions omitted;
  const auto reports = read_activity(client, {up.begin(), up.end()}, omitted);
  need(client.refresh_metadata(std::vector{topic}));
  const auto* described = client.metadata().topic(topic);
  auto problem = upload_problem_of(described != nullptr ? *described : net::topic_metadata{}, reports);
  // Any broker can be the one that uploads checkpoints.
  if (problem.empty() && !omitted.empty())
    return fmt::format("broker {} did not report its uploads", omitted.front().node.value());
  return problem;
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
  topic_safeguards out{configs[topic_protection_key] == "true", is_uploaded ? read_undo_period(client) : 0,
                       !is_tiered || (has_objective && configs["remote.log.copy.disable"] != "true")};
  if (out.undo_ms.value_or(0) > 0) out.upload_problem = read_upload_problem(client, topic);
  return out;
}

std::string describe_undo(const topic_safeguards& safeguards) {
  if (!safeguards.undo_ms) return "This is permanent, unless the cluster has an undo period and uploads the topic.";
  if (*safeguards.undo_ms == 0) return "This is permanent: no undo period covers the topic.";
  const auto period = format_long_duration(*safeguards.undo_ms);
  if (!safeguards.upload_problem.empty()) {
    return fmt::format("This can be permanent: {}. The undo period of {} covers only records in the object store.",
                       safeguards.upload_problem, period);
  }
  if (safeguards.covers_all_records) return "The records can be restored for " + period + ".";
  return "The segments that are in tiered storage can be restored for " + period + "; later records can be lost.";
}

}  // namespace jackdaw::admin
