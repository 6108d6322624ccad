#include "jackdaw/admin/cordon.hpp"

#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/configs.hpp"

namespace jackdaw::admin {
namespace {

constexpr const char* cordon_key = "cordoned.log.dirs";

// The controller ignores lists of directories and values from the configuration file.
bool has_cordon(const config_values& values) {
  const auto found = values.find(cordon_key);
  return found != values.end() && found->second.text == "*" && found->second.source == config_source::dynamic_broker;
}

}  // namespace

cordon_status read_cordon(net::client& client, broker_id id, std::vector<std::string_view> keys) {
  keys.emplace_back(cordon_key);
  const auto values = read_broker_configs(client, {id}, keys).at(id);
  if (!values) throw values.error();
  cordon_status out{has_cordon(*values), {}};
  for (const auto& [name, value] : *values) out.settings[name] = value.text.value_or("");
  return out;
}

std::set<broker_id> cordoned_brokers(net::client& client, const std::set<broker_id>& brokers) {
  std::set<broker_id> out;
  for (const auto& [id, values] : read_broker_configs(client, brokers, {cordon_key})) {
    if (values && has_cordon(*values)) out.insert(id);
  }
  return out;
}

void set_cordon(net::client& client, broker_id id, bool cordoned) {
  resource broker{resource_type::broker, std::to_string(id.value())};
  // Any broker forwards this change for one that is down or does not respond.
  broker.is_at_controller = !listed_brokers_up(client).contains(id);
  change_configs(client, broker, {{cordon_key, cordoned ? config_operation::set : config_operation::remove, "*"}},
                 false);
}

}  // namespace jackdaw::admin
