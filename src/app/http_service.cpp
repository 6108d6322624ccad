#include "http_service.hpp"

#include <fmt/format.h>

#include <utility>

#include "jackdaw/http/routes.hpp"
#include "jackdaw/net/log.hpp"

namespace jackdaw::app {
namespace {

http::response status_response(int status, std::string_view state, std::string_view why) {
  http::response r;
  r.status = status;
  r.body = fmt::format(R"({{"status":"{}","message":"{}"}})", state, why);
  return r;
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
    : metrics_(config, host), server_(with_routes(std::move(listeners), [this, &admission] {
        http::routes answers;
        answers.add("GET", "/healthz", [](const http::request&, http::responder respond) {
          respond(status_response(200, "up", "The process is running."));
        });
        answers.add("GET", "/readyz",
                    [this](const http::request&, http::responder respond) { answer_readiness(std::move(respond)); });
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

void http_service::start() {
  for (const auto& port : server_.start()) {
    if (!port) net::server_log().warn("Failed to start an HTTP listener: {}", port.error().detail);
  }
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

void http_service::answer_readiness(http::responder respond) const {
  switch (phase_.load()) {
    case phase::starting:
      return respond(status_response(
          503, "starting",
          "The node is starting: it is loading its data or waiting for other nodes. See the server log for details."));
    case phase::serving: return respond(status_response(200, "ready", "The node is serving clients."));
    case phase::stopping:
      return respond(
          status_response(503, "stopping", "The node is shutting down and transferring leadership to other nodes."));
  }
}

}  // namespace jackdaw::app
