// The endpoints of this process over HTTP: whether it is alive, whether it serves clients, and its metrics.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "http_admission.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/broker/node.hpp"
#include "jackdaw/http/server.hpp"
#include "metrics_page.hpp"

namespace jackdaw::app {

// The body of a health check. The arguments are not escaped.
http::response status_response(int status, std::string_view state, std::string_view why);

// Made, started and ended by the process's main thread.
class http_service {
 public:
  // `host` runs the shards of the node that is given later; `admission` authenticates callers. Both outlive this
  // object. Listeners that have a handler keep it: they start and end with this service.
  http_service(std::vector<http::listener_options> listeners, const broker_config& config, broker::node_host& host,
               const http_admission& admission);

  // Starts to answer requests. A listener that can't be opened is noted in the log, and doesn't end the process.
  // Logs the URLs, and replaces port 0 in the settings of `config` so that DescribeConfigs reports the bound ports.
  // The constructor's listeners must be config.http_listeners followed by config.registry_listeners.
  void start(broker_config& config);
  // Called when clients are served: `node` gives its metrics until stop() has returned.
  void serves(broker::node& node);
  // From now on /readyz and /metrics say that this node stops.
  void stops() noexcept {
    phase_ = phase::stopping;
    metrics_.hands_over();
  }
  // Called before the shards end: requests that are being answered need them.
  void stop();

 private:
  enum class phase { starting, serving, stopping };
  enum class health { ready, lagging, outside_cluster, stalled };
  struct health_check {
    std::atomic<bool> is_pending = false;
    std::chrono::steady_clock::time_point started_at;  // HTTP thread only
    std::atomic<health> last = health::ready;
  };

  static http::response response_to(health state);
  // Null after it has responded that the node is starting or stopping.
  broker::node* serving_node(http::responder& respond);
  void respond_in_sync(bool reports_lag, http::responder respond);
  void respond_with_health(broker::node& node, bool reports_lag, http::responder respond);

  broker::node_host& host_;
  std::chrono::milliseconds session_timeout_;
  metrics_page metrics_;
  std::atomic<phase> phase_ = phase::starting;
  std::atomic<broker::node*> node_ = nullptr;
  std::shared_ptr<std::atomic<bool>> is_in_sync_ = std::make_shared<std::atomic<bool>>(false);  // set by shard 0
  std::shared_ptr<health_check> readiness_ = std::make_shared<health_check>();                  // the same
  std::shared_ptr<health_check> lag_ = std::make_shared<health_check>();                        // the same
  http::server server_;  // the last: its thread uses the others
};

}  // namespace jackdaw::app
