// DescribeConfigs, IncrementalAlterConfigs and ListConfigResources, for verbs and tools.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <set>
#include "jackdaw/admin/requests.hpp"
#include "jackdaw/base/config.hpp"
#include "jackdaw/protocol/messages/describe_configs.hpp"

namespace jackdaw::admin {

// Kafka's numbers.
enum class resource_type : std::int8_t { topic = 2, broker = 4, broker_logger = 8, client_metrics = 16, group = 32 };

struct resource {
  resource_type type = resource_type::topic;
  std::string name;               // empty: all brokers
  bool is_at_controller = false;  // the client talks to a controller, which names no brokers

  std::string describe() const;
  // The source of the settings that are set on this very resource.
  std::int8_t own_source() const noexcept;
};

// "topic", "broker", "broker-logger", "group", "client-metrics"; for a broker the name is its id or "default".
resource parse_resource(std::string_view type, std::string_view name);

enum class config_operation : std::int8_t { set = 0, remove = 1, append = 2, subtract = 3 };

struct config_change {
  std::string name;
  config_operation operation = config_operation::set;
  std::string value;
};

inline constexpr std::int8_t source_topic = 1;
inline constexpr std::int8_t source_default = 5;
const char* name_of_config_source(std::int8_t source) noexcept;

using described_resource = protocol::describe_configs_response::describe_configs_result;
using described_config = protocol::describe_configs_response::describe_configs_resource_result;

// In one request; all settings where `keys` is empty. Each result's error code is the caller's.
net::answer<protocol::describe_configs_response> describe_topic_configs(net::client& client,
                                                                        const std::vector<std::string>& topics,
                                                                        const std::vector<std::string>& keys = {});
// Passes each resource's result to `take`, which must check its error code. Sends few requests. Not for brokers or
// their loggers, which only the broker itself describes.
void describe_each_resource(net::client& client, resource_type type, const std::vector<std::string>& names,
                            bool with_synonyms, const std::function<void(described_resource&)>& take);
// Sorted names of groups or subscriptions that have settings.
std::vector<std::string> list_config_resources(net::client& client, resource_type type);

// The answer holds one result, without error. Without `keys` it has all settings that the broker lists.
net::answer<protocol::describe_configs_response> describe_configs(net::client& client, const resource& of,
                                                                  bool with_documentation,
                                                                  const std::vector<std::string>& keys = {});
void change_configs(net::client& client, const resource& of, const std::vector<config_change>& changes,
                    bool validate_only);

// "key=value" texts as changes; "key+=item" and "key-=item" change a list.
std::vector<config_change> parse_changes(const std::vector<std::string>& set, const std::vector<std::string>& unset);

// These two send their requests concurrently. For the first, the client must know the brokers.
using config_values = std::map<std::string, effective_value>;
std::map<broker_id, outcome<config_values>> read_broker_configs(net::client& client, const std::set<broker_id>& brokers,
                                                                const std::vector<std::string_view>& keys);
void change_broker_configs(net::client& client, const std::set<broker_id>& brokers,
                           const std::vector<config_change>& changes);

}  // namespace jackdaw::admin
