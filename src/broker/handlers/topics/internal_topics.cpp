#include "internal_topics.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <utility>

#include "entry/internal_writer.hpp"
#include "entry/remote_groups.hpp"
#include "handlers/handler_waits.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/registry/topic_view.hpp"
#include "member/cluster_member.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {

using coordinator::state_topic;

namespace {

// A request waits no longer for a topic to be created: there may be no active controller.
constexpr duration made_within = std::chrono::seconds(1);

// The settings that Kafka's brokers choose, except for share groups: here each record has the whole progress of a group
// in a partition, so compaction may keep the last one only.
struct state_topic_settings {
  std::string prefix;  // of the names of the broker's settings
  std::vector<std::pair<std::string_view, std::string_view>> configs;
  bool has_min_isr;
};

state_topic_settings settings_of(std::string_view name) {
  const auto topic = coordinator::find_state_topic(name);
  if (!topic) return {"", {{"cleanup.policy", "compact"}, {schemas_view_key, "true"}}, false};
  switch (*topic) {
    case state_topic::transactions:
      return {"transaction.state.log.",
              {{"cleanup.policy", "compact"},
               {"compression.type", "uncompressed"},
               {"unclean.leader.election.enable", "false"}},
              true};
    case state_topic::shares:
      return {
          "share.coordinator.state.topic.", {{"cleanup.policy", "compact"}, {"compression.type", "producer"}}, true};
    case state_topic::offsets: break;
  }
  return {"offsets.topic.", {{"cleanup.policy", "compact"}, {"compression.type", "producer"}}, false};
}

std::int64_t number_of_broker(const shard_state& shard, const std::string& key) {
  return setting<std::int64_t>(*shard.image, shard.config(), key);
}

task<> create_state_topic(shard_state& shard, std::string name) {
  const auto settings = settings_of(name);
  protocol::create_topics_request message;
  message.timeout_ms = 30'000;
  auto& t = message.topics.emplace_back();
  t.name = name;
  const bool is_of_schemas = settings.prefix.empty();
  const auto number = [&](const char* key, std::int64_t of_schemas) {
    return is_of_schemas ? of_schemas : number_of_broker(shard, settings.prefix + key);
  };
  t.num_partitions = static_cast<std::int32_t>(number("num.partitions", 1));
  const auto brokers = std::max<std::int64_t>(1, static_cast<std::int64_t>(shard.image->brokers().size()));
  const auto replicas = std::min(brokers, number("replication.factor", 3));
  // With the default, a topic that is created while the cluster is forming gets more replicas later.
  const bool is_default = !shard.config().settings.contains(settings.prefix + "replication.factor") &&
                          replicas < full_replication_factor &&
                          replicas == controller::default_replication_factor(*shard.image, shard.config());
  t.replication_factor = static_cast<std::int16_t>(is_default ? -1 : replicas);
  for (const auto& [key, value] : settings.configs) t.configs.push_back({key, value, {}});
  const auto segment_bytes = std::to_string(number("segment.bytes", 100 << 20));
  t.configs.push_back({"segment.bytes", segment_bytes, {}});
  std::string min_isr;  // the request has a view of it
  if (settings.has_min_isr) {
    min_isr = std::to_string(std::min(replicas, number_of_broker(shard, settings.prefix + "min.isr")));
    t.configs.push_back({"min.insync.replicas", min_isr, {}});
  }
  co_await call(shard, to_this_node(), message);
}

// One topic after the other: for very many new logs the whole file system is synced, which may take long.
task<> create_state_topics(shard_state& shard, std::vector<std::string> names) {
  for (; !names.empty(); names.pop_back()) co_await create_state_topic(shard, names.back());
}

task<std::vector<std::string>> topics_with_records(shard_state& control_shard, std::vector<std::string> names) {
  std::vector<std::string> found;
  if (!control_shard.metadata) co_return found;
  for (auto& name : names) {
    const auto topic = coordinator::find_state_topic(name);
    bool has_any = !topic && registry::has_records(control_shard.metadata->state().schemas());
    if (topic) has_any = co_await has_state_for(control_shard, *topic);
    if (has_any) found.push_back(std::move(name));
  }
  co_return found;
}

task<> create_if_needed(shard_state& shard, std::vector<std::string> missing, bool always) {
  if (!missing.empty() && !always) {
    missing = co_await on_shard(shard, control_shard_id,
                                [&](shard_state& there) { return topics_with_records(there, missing); });
  }
  if (missing.empty() || shard.controller.id == broker_id{}) co_return;
  co_await wait_no_longer_than(shard, made_within, create_state_topics(shard, std::move(missing)));
}

}  // namespace

task<> ensure_internal_topics(const request& r, const std::optional<std::vector<std::string_view>>& names,
                              bool always) {
  auto& shard = r.home();
  std::vector<std::string> missing;
  const auto look_for = [&](std::string_view name) {
    const bool is_asked_for = !names || std::find(names->begin(), names->end(), name) != names->end();
    if (is_asked_for && !r.is_delegated() && shard.image->find_topic(name) == nullptr) missing.emplace_back(name);
  };
  for (const auto topic : coordinator::state_topics) look_for(coordinator::name_of(topic));
  if (!always) look_for(registry::schemas_topic);
  return create_if_needed(shard, std::move(missing), always);
}

}  // namespace jackdaw::broker
