// What topics' settings mean for the logs and leaders of one shard: made once for all partitions of a topic.
#pragma once

#include <array>
#include <memory>
#include <unordered_map>

#include "context/shard_context.hpp"
#include "jackdaw/base/config_validation.hpp"
#include "jackdaw/log/log_config.hpp"
#include "jackdaw/metadata/topic.hpp"
#include "jackdaw/replica/partition_leader.hpp"
#include "jackdaw/security/replication_rate.hpp"
#include "partition_events.hpp"

namespace jackdaw::broker {

class topic_configs {
 public:
  explicit topic_configs(const shard_context& shard) : shard_(shard) {}

  const std::shared_ptr<const log::log_config>& of_logs(const metadata::topic& topic) { return of(topic).log; }
  // Null: the topic's records are taken as they are.
  const std::shared_ptr<const record_validation_config>& validation_of(const metadata::topic& topic) {
    return of(topic).validation;
  }
  const replica::leader_settings& of_leaders(const metadata::topic& topic) { return of(topic).leader; }
  const security::throttled_partitions& throttled(const metadata::topic& topic, replication_side side) {
    return of(topic).throttled[static_cast<std::size_t>(side)];
  }
  // A topic was deleted or its settings changed; or the broker's settings changed.
  void forget(const uuid& topic) { made_.erase(topic); }
  void forget_all() { made_.clear(); }

 private:
  struct made {
    std::shared_ptr<const log::log_config> log;
    std::shared_ptr<const record_validation_config> validation;
    replica::leader_settings leader;
    std::array<security::throttled_partitions, 2> throttled;
  };
  const made& of(const metadata::topic& topic);

  const shard_context& shard_;
  std::unordered_map<uuid, made> made_;
};

}  // namespace jackdaw::broker
