#include "http_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "jackdaw/broker/readiness.hpp"
#include "jackdaw/http/routes.hpp"
#include "jackdaw/net/log.hpp"
#include "listener_addresses.hpp"

namespace jackdaw::app {
namespace {

// The check needs no authentication, so the response names no topic.
http::response sync_response(broker::sync_status status) {
  if (status == broker::sync_status::in_sync)
    return status_response(200, "ready", "The node has caught up and is serving clients.");
  return status_response(
      503, "catching_up",
      status == broker::sync_status::waiting_for_quorum
          ? "The node has not caught up with the metadata quorum. Run jackdaw quorum describe for details."
          : "Some replicas on this node have not rejoined the ISR. Run jackdaw cluster explain for details.");
}

// A parameter rather than a route, so that the same probe also works with releases that ignore it.
bool wants_current_state(const http::request& request) {
  return std::ranges::any_of(request.query, [](const auto& p) { return p.first == "current" && p.second == "true"; });
}

http::server_options with_routes(std::vector<http::listener_options> listeners, const http::routes& answers) {
  http::server_options o;
  o.listeners = std::move(listeners);
  for (auto& l : o.listeners) {
    if (!l.answer) l.answer = answers;
  }
  return o;
}

}  // namespace

http_service::http_service(std::vector<http::listener_options> listeners, const broker_config& config,
                           broker::node_host& host, const http_admission& admission)
    : host_(host),
      session_timeout_(config.broker_session_timeout_ms),
      metrics_(config, host),
      server_(with_routes(std::move(listeners), [this, &admission] {
        http::routes answers;
        answers.add("GET", "/healthz", [](const http::request&, http::responder respond) {
          respond(status_response(200, "up", "The process is running."));
        });
        answers.add("GET", "/readyz", [this](const http::request&, http::responder respond) {
          if (auto* node = serving_node(respond)) respond_with_health(*node, false, std::move(respond));
        });
        answers.add("GET", "/readyz/in-sync", [this](const http::request& request, http::responder respond) {
          respond_in_sync(wants_current_state(request), std::move(respond));
        });
        answers.add("GET", "/metrics",
                    admission.for_callers_who_may(
                        metadata::acl_operation::describe, [this](const auto&, const auto& asked, auto respond) {
                          auto* node = node_.load();
                          if (node == nullptr)
                            return respond(http::error_response(
                                503, "Metrics are available only while the node is serving clients."));
                          metrics_.answer(*node, asked, std::move(respond));
                        }));
        return answers;
      }())) {}

void http_service::start(broker_config& config) {
  const auto ports = server_.start();
  auto port = ports.begin();
  const auto report = [&](const char* service, const char* key, const std::vector<listener_config>& listeners) {
    std::string urls;
    for (auto l : listeners) {
      if (const auto& bound = *port++; bound) {
        l.port = *bound;
        net::server_log().info("{}: {}", service, url_of(l));
      } else {
        net::server_log().warn("Failed to start an HTTP listener: {}", bound.error().detail);
      }
      urls += (urls.empty() ? "" : ",") + url_of(l);
    }
    if (std::ranges::count(listeners, 0, &listener_config::port) != 0) config.settings.insert_or_assign(key, urls);
  };
  report("Health checks and metrics", "jackdaw.http.listeners", config.http_listeners);
  report("Schema registry", "jackdaw.schema.registry.listeners", config.registry_listeners);
}

void http_service::serves(broker::node& node) {
  node_ = &node;
  phase_ = phase::serving;
}

void http_service::stop() {
  node_ = nullptr;
  server_.stop();
  metrics_.stop();
}

broker::node* http_service::serving_node(http::responder& respond) {
  const auto now = phase_.load();
  if (auto* node = node_.load(); now == phase::serving && node != nullptr) return node;
  if (now == phase::starting) {
    respond(status_response(
        503, "starting",
        "The node is starting: it is loading its data or waiting for other nodes. See the server log for details."));
  } else {
    respond(status_response(503, "stopping", "The node is shutting down and transferring leadership to other nodes."));
  }
  return nullptr;
}

void http_service::respond_in_sync(bool reports_lag, http::responder respond) {
  auto* node = serving_node(respond);
  if (node == nullptr) return;
  if (*is_in_sync_ && reports_lag) return respond_with_health(*node, true, std::move(respond));
  // Once passed, the check stays passed: neither a busy shard nor a fault elsewhere may make every node unready.
  if (*is_in_sync_) return respond(sync_response(broker::sync_status::in_sync));
  node->check_sync([is_in_sync = is_in_sync_, respond = std::move(respond)](broker::sync_status status) mutable {
    if (status == broker::sync_status::in_sync) *is_in_sync = true;
    respond(sync_response(status));
  });
}

http::response http_service::response_to(health state) {
  if (state == health::ready) return status_response(200, "ready", "The node is serving clients.");
  if (state == health::lagging) return sync_response(broker::sync_status::waiting_for_replicas);
  if (state == health::stalled)
    return status_response(503, "stalled",
                           "The node has not responded for broker.session.timeout.ms. Check its disks.");
  return status_response(503, "outside_cluster",
                         "The broker is fenced, or cannot reach the active controller that other nodes have. Check its "
                         "server log and its connections to the controllers.");
}

void http_service::respond_with_health(broker::node& node, bool reports_lag, http::responder respond) {
  const auto& check = reports_lag ? lag_ : readiness_;
  // While shard 0 is busy, the last result applies: probes that time out under load would make every node unready.
  const auto now = std::chrono::steady_clock::now();
  if (check->is_pending.exchange(true))
    return respond(response_to(now - check->started_at > session_timeout_ ? health::stalled : check->last.load()));
  check->started_at = now;
  auto finish = [&node, check, respond = std::move(respond)](bool is_lagging = false) mutable {
    const auto inside = is_lagging ? health::lagging : health::ready;
    const auto state = broker::is_outside_cluster(node.at(shard_id{0})) ? health::outside_cluster : inside;
    check->last = state;
    check->is_pending = false;
    respond(response_to(state));
  };
  reports_lag ? node.check_lag(std::move(finish)) : host_.run_at(shard_id{0}, std::move(finish));
}

http::response status_response(int status, std::string_view state, std::string_view why) {
  http::response r;
  r.status = status;
  r.body = fmt::format(R"({{"status":"{}","message":"{}"}})", state, why);
  return r;
}

}  // namespace jackdaw::app
