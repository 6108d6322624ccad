// Health checks during a Kafka import: the node is live, and not ready for the reason last set.
#pragma once

#include <mutex>
#include <string>
#include <vector>

#include "jackdaw/http/server.hpp"

namespace jackdaw::app {

class import_health {
 public:
  explicit import_health(std::vector<http::listener_options> listeners);

  // Also shown by `systemctl status`.
  void set_reason(const std::string& reason);

 private:
  http::server_options options_for(std::vector<http::listener_options> listeners);

  std::mutex mutex_;
  std::string message_ = "Kafka import: starting";
  http::server server_;  // last, because its thread uses the other members
};

}  // namespace jackdaw::app
