#include "network_options.hpp"

#include <algorithm>
#include <cstdlib>

#include "logging.hpp"
#include "machine_fit.hpp"
#include "process.hpp"

namespace jackdaw::app {
namespace {

std::uint32_t limit(std::int32_t value) { return static_cast<std::uint32_t>(std::max(value, 0)); }

// A node that doesn't know what is durable must not go on; the next start recovers from the disk.
void end_process(const error& why) {
  log_for_shard(broker::log_level::error, broker::log_component::server,
                "Fatal error, exiting immediately: " + to_string(why));
  end_logging();
  std::_Exit(1);
}

}  // namespace

void set_limits(net::admission_options& o, const dynamic_config& config) {
  o.max_connections = limit(config.max_connections);
  o.max_connections_per_ip = limit(config.max_connections_per_ip);
  o.max_new_per_second = limit(config.max_connection_creation_rate);
  o.per_ip_overrides.clear();
  for (const auto& [host, count] : config.max_connections_per_ip_overrides) {
    o.per_ip_overrides.emplace_back(host, limit(count));
  }
}

// The others are for logs, which close files to stay within three quarters of them, and for connections to other nodes.
std::size_t descriptors_for_connections() { return open_files_max() / 2; }

net::server_options network_options(const broker_config& config, std::uint32_t shards, secure_listeners secured) {
  net::server_options o;
  o.shards = shards;
  o.listeners = std::move(secured.options);
  o.peers.brokers = std::move(secured.to_brokers);
  o.peers.controllers = std::move(secured.to_controllers);
  set_limits(o.admission, config.dynamic);
  o.admission.descriptors =
      static_cast<std::uint32_t>(std::min<std::size_t>(descriptors_for_connections(), UINT32_MAX));
  o.admission.ip_window = broker::quota_window_of(config);
  o.sockets.backlog = config.socket_listen_backlog_size;
  o.sockets.send_buffer_bytes = socket_buffer_bytes(config.socket_send_buffer_bytes);
  o.sockets.receive_buffer_bytes = socket_buffer_bytes(config.socket_receive_buffer_bytes);
  o.connections.max_frame_bytes = static_cast<std::uint32_t>(config.socket_request_max_bytes);
  o.connections.stranger_frame_bytes = static_cast<std::uint32_t>(config.sasl_server_max_receive_size);
  o.connections.max_idle = duration_of_ms(config.connections_max_idle_ms);
  o.connections.connection_bytes = static_cast<std::size_t>(config.memory_connection_bytes);
  o.connections.unsent_reply_bytes = o.connections.connection_bytes / 4;
  o.connections.requests_in_flight = static_cast<std::size_t>(config.connection_requests_max);
  o.connections.pool_bytes = static_cast<std::size_t>(config.memory_requests_bytes);
  o.out = {log_for_shard, is_logged, end_process, log_event};
  return o;
}

}  // namespace jackdaw::app
