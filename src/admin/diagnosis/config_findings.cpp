#include "config_findings.hpp"

#include <fmt/format.h>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/broker_ids.hpp"

namespace jackdaw::admin {

std::optional<node_problem> advertised_port_differs(const listed_node& broker, std::string_view listeners) {
  const auto port = fmt::format(":{}", broker.at.port);
  for (const auto& listener : split_list(listeners)) {
    // The operating system chooses the port of a listener with port 0.
    if (listener.ends_with(port) || listener.ends_with(":0")) return std::nullopt;
  }
  return node_problem{
      "advertised_port_differs",
      {fmt::format("Broker {} advertises {}, but does not listen on that port", broker.id.value(),
                   to_string(broker.at)),
       "clients can reach it only through a port mapping or a proxy, which the console cannot test",
       "without a mapping or a proxy, correct advertised.listeners. To test the address, run on a client's host: "
       "jackdaw cluster explain"},
      true,
      broker.id};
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
