#include "jackdaw/admin/brokers_up.hpp"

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

}  // namespace jackdaw::admin
