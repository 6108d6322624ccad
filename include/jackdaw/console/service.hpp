// The web console and the admin API. It has its own HTTP server and threads, so its load cannot delay health checks,
// metrics or the schema registry.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "jackdaw/console/authenticator.hpp"
#include "jackdaw/http/server.hpp"

namespace jackdaw::broker {
class node;
class node_host;
}  // namespace jackdaw::broker

namespace jackdaw::console {

class oidc_flow;

class service {
 public:
  // The references outlive the service, and the service outlives the shards' threads. `oidc` is null if single
  // sign-on is disabled.
  service(std::vector<http::listener_options> listeners, broker::node& node, broker::node_host& host,
          authenticator& users, oidc_flow* oidc);
  ~service();

  // Opens the listeners, as http::server::start does. API requests fail with 503 until set_ready().
  std::vector<result<std::uint16_t>> start();
  // Any thread.
  void set_ready() noexcept;
  // Aborts the requests in progress. Call it before the shards stop. False: a handler was still running after a second.
  // It can send no more requests, but the destructor would wait for it.
  bool stop();

 private:
  class state;
  std::unique_ptr<state> state_;
};

}  // namespace jackdaw::console
