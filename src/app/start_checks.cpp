// Settings with which a process doesn't start, and those of which its log warns.
#include <fmt/format.h>

#include <algorithm>

#include "broker_process.hpp"
#include "jackdaw/security/access.hpp"
#include "listener_addresses.hpp"

namespace jackdaw::app {

result<void> check_supported(const broker_config& config) {
  if (config.is_broker && config.listeners.empty())
    return fail(errc::invalid_argument, "Missing client listener: add one to listeners");
  if (!config.is_controller && config.controller_quorum_voters.empty() &&
      config.controller_quorum_bootstrap_servers.empty()) {
    return fail(errc::invalid_argument,
                "No controllers configured: process.roles does not include controller, so set "
                "controller.quorum.bootstrap.servers or controller.quorum.voters");
  }
  const std::size_t voters = config.controller_quorum_voters.size();
  if (config.is_controller && voters > 1 && config.controller_listeners.empty()) {
    return fail(errc::invalid_argument,
                fmt::format("Missing controller listener: controller.quorum.voters lists {} nodes. Add a controller "
                            "listener to listeners and controller.listener.names",
                            voters));
  }
  return {};
}

std::string warning_of_open_listeners(const broker_config& config) {
  const auto supers = security::parse_super_users(config.super_users);
  const bool is_anybody_super = std::find(supers.begin(), supers.end(), "User:ANONYMOUS") != supers.end();
  if (config.is_authorization_enforced && !is_anybody_super) return {};  // ACLs say what anonymous clients may do
  auto open = all_listeners(config);
  std::erase_if(open, [](const auto& l) { return is_loopback(l.host) || l.security != security_protocol::plaintext; });
  if (open.empty()) return {};
  return fmt::format(
      "No authentication or encryption on {}: anyone who can connect can read and change all data. Give clients a "
      "SASL_SSL listener, and restrict this one to a trusted network",
      listener_list(open));
}

}  // namespace jackdaw::app
