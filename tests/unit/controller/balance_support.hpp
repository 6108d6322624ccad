// A cluster on which an operator cordons brokers and reassigns partitions.
#pragma once

#include "jackdaw/controller/configs.hpp"
#include "jackdaw/controller/cordon.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "walk_support.hpp"

namespace jackdaw::controller {

class operated_cluster : public walking_cluster {
 public:
  altered_resource cordon(std::string_view broker, std::string_view value = "*") {
    protocol::incremental_alter_configs_request request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<std::int8_t>(metadata::config_resource::broker);
    resource.resource_name = broker;
    auto& entry = resource.configs.emplace_back();
    entry.name = cordon_key;
    entry.value = value;
    const auto decided = incremental_alter_configs(image(), request, config_);
    apply(decided.records);
    return decided.reply.at(0);
  }

  // Without replicas, cancels the reassignment.
  verdict reassign(std::string_view name, std::int32_t p, std::optional<std::vector<broker_id>> replicas) {
    protocol::alter_partition_reassignments_request request;
    auto& entry = request.topics.emplace_back();
    entry.name = name;
    entry.partitions.emplace_back().partition_index = partition_id(p);
    entry.partitions.back().replicas = std::move(replicas);
    const auto decided = alter_reassignments(image(), request, config_);
    apply(decided.records);
    return decided.reply.at(0).partitions.at(0).outcome;
  }
};

}  // namespace jackdaw::controller
