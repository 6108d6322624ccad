// Releases clients that wait for a broker which does not respond. Some clients abandon their requests to a broker that
// Metadata no longer lists at its address, but they refresh their metadata only after a timeout or a closed connection.
// So two healthy brokers close the connections of those clients once, each while it has no request in flight.
#pragma once

#include <unordered_map>

#include "clients/connection.hpp"
#include "context/shard_context.hpp"
#include "context/waits.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/protocol/apis.hpp"

namespace jackdaw::broker {

// Whether Metadata must list an omitted broker with an invalid address. A transactional librdkafka producer hangs if it
// drops its group coordinator.
bool needs_placeholder_address(const connection& c);
// Whether a client that has sent this request loses nothing with its connection. A share consumer would lose its
// acquired records, and another consumer could look for its coordinator on the omitted broker.
bool survives_reconnect(protocol::api_key key) noexcept;

// One per shard.
class client_release {
 public:
  using connection_map = std::unordered_map<connection_id, connection>;

  // Both outlive this.
  client_release(shard_context& shard, const connection_map& connections) : shard_(shard), connections_(connections) {}

  void apply(const metadata::delta& change);

 private:
  task<> close_connections(duration delay);

  shard_context& shard_;
  const connection_map& connections_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
