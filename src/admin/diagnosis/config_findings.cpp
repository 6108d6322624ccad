#include "config_findings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/broker_ids.hpp"
#include "production/reported_listeners.hpp"

namespace jackdaw::admin {

std::vector<std::string_view> listener_config_keys() {
  return {"listeners", "advertised.listeners", "controller.listener.names", "inter.broker.listener.name"};
}

std::vector<mapped_listener> mapped_listeners_in(const config_values& configs, bool has_peers) {
  const auto value = configs.find("listeners");
  if (value == configs.end()) return {};
  const auto bound = parse_reported_listeners(value->second.text.value_or(""));
  const auto advertised = advertised_listeners_in(configs);
  const auto inter_broker = has_peers && advertised.size() > 1 ? inter_broker_listener_in(configs) : std::string();
  std::vector<mapped_listener> out;
  for (const auto& listener : advertised) {
    const auto own = std::ranges::find(bound, listener.name, &reported_listener::name);
    if (own == bound.end() || own->port == listener.port) continue;
    // An advertised port of 0 stands for the listener's port.
    if (listener.port == "0" || listener.name == inter_broker) continue;
    const bool is_ipv6 = listener.host.find(':') != std::string::npos;
    const auto host = is_ipv6 ? '[' + listener.host + ']' : listener.host;
    out.push_back({listener.name, host + ':' + listener.port, own->port});
  }
  return out;
}

node_problem advertised_port_differs(broker_id broker, const mapped_listener& listener) {
  return {"advertised_port_differs",
          {fmt::format("Broker {} advertises {}, but its listener {} is on port {}", broker.value(),
                       listener.advertised, listener.name, listener.port),
           "that address works only through a port mapping or a proxy, and no client has used it since the broker "
           "started",
           "without a mapping or a proxy, correct advertised.listeners. Otherwise, this clears when a client produces "
           "or fetches, or when you run this on a client's host: jackdaw cluster explain"},
          true,
          broker};
}

node_problem replication_throttled(const throttle& found) {
  return {"replication_throttled",
          {fmt::format("Replication is throttled to {} per second on {}, but no reassignment is in progress",
                       format_bytes(static_cast<double>(found.bytes_per_second)), name_brokers(found.brokers)),
           "throttled replicas that fall out of the ISR catch up only at that rate",
           "unless the throttle is intentional, remove it: jackdaw reassign status --wait"},
          true};
}

}  // namespace jackdaw::admin
