// Connections between nodes during a Kafka import. It runs a broker in import mode on a scratch directory, so TLS,
// SASL and ACLs work as they do afterward. Client listeners stay closed: every client retries a refused connection.
#pragma once

#include <future>
#include <memory>
#include <vector>

#include "jackdaw/broker/import_mode.hpp"
#include "jackdaw/broker/node.hpp"
#include "jackdaw/net/server.hpp"
#include "key_fetcher.hpp"
#include "secure_listeners.hpp"

namespace jackdaw::app {

class import_transport final : broker::node_host {
 public:
  using pending_response = std::future<result<std::vector<std::byte>>>;

  // The broker formats the data directory of `config`.
  import_transport(broker_config config, secure_listeners secured);
  ~import_transport() override;

  // Returns the address at which other nodes reach this controller. Fails if the port of any listener is in use.
  result<endpoint_config> bind();
  // `d` outlives the transport.
  result<void> start(log::disk& d, broker::import_mode mode);
  // Sends an ImportMetadata request.
  pending_response call(const endpoint_config& to, bytes_view payload);

 private:
  broker::environment& environment_of(shard_id id) override { return server_.environment(id); }
  void run_at(shard_id id, unique_function<void()> task) override { server_.run_at(id, std::move(task)); }

  broker_config config_;
  secure_listeners secured_;
  key_fetcher issuers_;
  disk::worker_pools workers_;
  net::server server_;
  std::unique_ptr<broker::node> node_;
  std::unique_ptr<net::request_handler> handler_;
};

}  // namespace jackdaw::app
