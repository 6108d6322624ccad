#include "import_health.hpp"

#include <algorithm>

#include "http_service.hpp"
#include "jackdaw/http/routes.hpp"
#include "service_manager.hpp"

namespace jackdaw::app {

// The normal start reports listeners that fail.
import_health::import_health(std::vector<http::listener_options> listeners)
    : server_(options_for(std::move(listeners))) {
  static_cast<void>(server_.start());
}

http::server_options import_health::options_for(std::vector<http::listener_options> listeners) {
  http::routes routes;
  routes.add("GET", "/healthz", [](const http::request&, http::responder respond) {
    respond(status_response(200, "up", "The process is running."));
  });
  for (const char* path : {"/readyz", "/readyz/in-sync", "/metrics"}) {
    routes.add("GET", path, [this](const http::request&, http::responder respond) {
      const std::lock_guard lock(mutex_);
      respond(status_response(503, "importing", message_ + ". See the server log for details."));
    });
  }
  http::server_options options;
  options.listeners = std::move(listeners);
  for (auto& l : options.listeners) l.answer = routes;
  return options;
}

void import_health::set_reason(const std::string& reason) {
  auto message = "Kafka import: " + reason;
  // The reason can come from another node, and is neither escaped for JSON nor for systemd.
  std::ranges::replace_if(
      message, [](char c) { return c < ' ' || c > '~' || c == '"' || c == '\\'; }, '?');
  set_service_status(message);
  const std::lock_guard lock(mutex_);
  message_ = std::move(message);
}

}  // namespace jackdaw::app
