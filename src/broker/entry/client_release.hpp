// Releases clients that wait for a broker which does not respond. librdkafka and franz-go abandon their requests to a
// broker that Metadata omits, but they refresh their metadata only after a timeout or a closed connection. So when a
// broker is omitted, two healthy brokers close their client connections once, each while it has no request in flight.
#pragma once

#include <set>
#include <unordered_map>

#include "clients/connection.hpp"
#include "context/shard_context.hpp"
#include "context/waits.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/protocol/apis.hpp"

namespace jackdaw::broker {

// One per shard.
class client_release {
 public:
  using connection_map = std::unordered_map<connection_id, connection>;

  // Both outlive this.
  client_release(shard_context& shard, connection_map& connections) : shard_(shard), connections_(connections) {}

  void apply(const metadata::delta& change);
  void on_request(connection& c, protocol::api_key key) {
    c.added_offsets_at.reset();
    if (key == protocol::api_key::offset_commit || key == protocol::api_key::join_group) c.must_stay_open = true;
    if (key == protocol::api_key::add_offsets_to_txn) watch_transaction(c);
  }

 private:
  task<> close_connections(duration delay);
  void watch_transaction(connection& c);
  void wake_transactions();

  shard_context& shard_;
  connection_map& connections_;
  time_point omitted_at_ = time_point::min();  // the last broker
  std::set<connection_id> transactions_;
  timer transaction_check_{shard_.timers, shard_.tasks};
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
