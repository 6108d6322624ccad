#include "jackdaw/admin/brokers_up.hpp"

#include "jackdaw/admin/failure.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"

namespace jackdaw::admin {

std::set<broker_id> brokers_up(net::client& client) {
  std::set<broker_id> out;
  auto answered = client.call<protocol::describe_cluster_response>(protocol::describe_cluster_request{});
  if (answered && answered->body.error_code == protocol::error_code::none) {
    for (const auto& b : answered->body.brokers)
      if (!b.is_fenced) out.insert(b.broker_id);
  }
  // A broker too old for that question names in Metadata whom it sees.
  if (out.empty()) {
    for (const auto& b : client.metadata().brokers()) out.insert(b.id);
  }
  return out;
}

std::set<broker_id> listed_brokers_up(net::client& client) {
  if (client.metadata().brokers().empty()) need(client.refresh_metadata(std::vector<std::string>{}));
  auto out = brokers_up(client);
  // In this order, a broker that has just started is not mistaken for one that does not respond.
  need(client.refresh_metadata(std::vector<std::string>{}));
  std::erase_if(out, [&client](broker_id id) { return client.metadata().broker(id) == nullptr; });
  return out;
}

void expect_listed_broker(net::client& client, broker_id id) {
  if (client.metadata().broker(id) != nullptr) return;
  const auto name = "broker " + std::to_string(id.value());
  if (brokers_up(client).contains(id))
    throw failure{failure_kind::unreachable, name + " is not responding", "see: jackdaw cluster explain"};
  throw failure{failure_kind::not_found, "unknown " + name, "see: jackdaw cluster describe"};
}

}  // namespace jackdaw::admin
