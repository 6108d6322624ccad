// Settings with which a process doesn't start, and those of which its log warns.
#include <fmt/format.h>

#include <algorithm>

#include "broker_process.hpp"
#include "jackdaw/security/access.hpp"
#include "listener_addresses.hpp"

namespace jackdaw::app {

result<void> check_supported(const broker_config& config) {
  if (config.is_broker && config.listeners.empty())
    return fail(errc::invalid_argument, "listeners names no listener for clients");
  if (!config.is_controller && config.controller_quorum_voters.empty() &&
      config.controller_quorum_bootstrap_servers.empty()) {
    return fail(errc::invalid_argument,
                "process.roles has no controller, so this node needs others: name them in "
                "controller.quorum.bootstrap.servers or controller.quorum.voters");
  }
  const std::size_t voters = config.controller_quorum_voters.size();
  if (config.is_controller && voters > 1 && config.controller_listeners.empty()) {
    return fail(errc::invalid_argument,
                fmt::format("controller.quorum.voters names {} nodes, so controllers need a listener to meet on: name "
                            "one in listeners and in controller.listener.names",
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
      "There is no login and no encryption on {}: whoever can reach it may read and change everything. "
      "Give clients a listener with SASL_SSL, and keep this one to a network that you trust",
      listener_list(open));
}

}  // namespace jackdaw::app
