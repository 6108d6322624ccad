#include "jackdaw/admin/cordon.hpp"

#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/configs.hpp"

namespace jackdaw::admin {
namespace {

constexpr const char* cordon_key = "cordoned.log.dirs";

}  // namespace

cordon_status read_cordon(net::client& client, broker_id id, std::vector<std::string_view> keys) {
  keys.emplace_back(cordon_key);
  const resource broker{resource_type::broker, std::to_string(id.value())};
  protocol::describe_configs_request request;
  request.resources.push_back({static_cast<std::int8_t>(broker.type), broker.name, keys, {}});
  const auto response = need(client.call<protocol::describe_configs_response>(request, id));
  cordon_status out;
  for (const auto& r : response.body.results) {
    if (r.error_code != protocol::error_code::none) throw refused(broker.describe(), r.error_code, r.error_message);
    for (const auto& c : r.configs) {
      out.settings[std::string(c.name)] = c.value.value_or("");
      // The controller ignores lists of directories and values from the configuration file.
      if (c.name == cordon_key) out.is_cordoned = c.value == "*" && c.config_source == broker.own_source();
    }
  }
  return out;
}

std::set<broker_id> cordoned_brokers(net::client& client) {
  std::set<broker_id> out;
  for (const broker_id id : brokers_up(client)) {
    const auto status = attempt([&] { return read_cordon(client, id); });
    if (status && status->is_cordoned) out.insert(id);
  }
  return out;
}

void set_cordon(net::client& client, broker_id id, bool cordoned) {
  resource broker{resource_type::broker, std::to_string(id.value())};
  // Any broker forwards this change for one that is down.
  broker.is_at_controller = !brokers_up(client).contains(id);
  change_configs(client, broker, {{cordon_key, cordoned ? config_operation::set : config_operation::remove, "*"}},
                 false);
}

}  // namespace jackdaw::admin
