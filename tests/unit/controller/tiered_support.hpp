// A new cluster whose brokers have an object store.
#pragma once

#include "jackdaw/controller/configs.hpp"
#include "jackdaw/controller/remote_logs.hpp"
#include "jackdaw/controller/topics.hpp"
#include "support.hpp"

namespace jackdaw::controller {

class tiered_cluster_test : public ::testing::Test {
 protected:
  tiered_cluster_test() {
    c_.apply(records_of_new_cluster("abc", config_)).brokers(2).topic("t");
    for (const int id : {1, 2}) {
      auto broker = *c_.image().find_broker(broker_id{id});
      broker.features.push_back({std::string(metadata::remote_store_feature), 0, 1});
      c_.apply({broker});
    }
  }

  verdict alter(const config_map& configs, const std::string& name = "t",
                metadata::config_resource type = metadata::config_resource::topic) {
    protocol::incremental_alter_configs_request request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<std::int8_t>(type);
    resource.resource_name = name;
    for (const auto& [key, value] : configs) {
      auto& entry = resource.configs.emplace_back();
      entry.name = key;
      entry.value = value;
    }
    return commit(incremental_alter_configs(c_.image(), request, config_)).at(0).outcome;
  }
  verdict enable(const std::string& name = "t") { return alter({{"remote.storage.enable", "true"}}, name); }
  verdict disable() { return alter({{"remote.storage.enable", "false"}, {"remote.log.delete.on.disable", "true"}}); }

  verdict send(protocol::alter_remote_logs_request request, int broker = 1) {
    request.broker_id = broker_id{broker};
    if (request.broker_epoch == broker_epoch{}) request.broker_epoch = c_.epoch_of(broker);
    return commit(alter_remote_logs(c_.image(), request)).outcome;
  }
  verdict propose(std::string_view root) {
    protocol::alter_remote_logs_request request;
    request.proposed_root = root;
    return send(request);
  }

  template <class Reply>
  Reply commit(decision<Reply> decided) {
    records_ = std::move(decided.records);
    c_.apply(metadata::decode(metadata::encode(records_)).value());
    return std::move(decided.reply);
  }

  broker_config config_;
  cluster c_;
  std::vector<metadata::record> records_;  // of the last decision
};

}  // namespace jackdaw::controller
