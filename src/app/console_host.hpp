// The console as a part of this process. It exists only on a broker with jackdaw.console.listeners.
#pragma once

#include <memory>
#include <vector>

#include "console_authenticator.hpp"
#include "jackdaw/console/service.hpp"
#include "oidc_settings.hpp"

namespace jackdaw::app {

class console_host {
 public:
  // Opens the listeners. One that fails is logged and does not fail startup. The references outlive this object.
  console_host(std::vector<http::listener_options> listeners, broker::node& node, broker::node_host& host,
               const http_rules& rules, console_settings settings);

  console::service& service() noexcept { return service_; }
  void log_urls() const;

 private:
  const broker_config& config_;
  const console_settings settings_;
  console_authenticator users_;
  const std::unique_ptr<console::oidc_flow> oidc_;  // null if single sign-on is disabled
  console::service service_;
  std::vector<listener_config> open_listeners_;  // with the bound ports
};

}  // namespace jackdaw::app
