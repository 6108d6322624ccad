#include "bootstrap.hpp"

#include <algorithm>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/disk/whole_file.hpp"

namespace jackdaw::cli {

namespace {

std::string address_of(const listener_config& l) {
  const bool is_all_interfaces = l.host.find_first_not_of("0.:") == std::string::npos;
  std::string host = is_all_interfaces ? "localhost" : l.host;
  if (host.find(':') != std::string::npos) host = '[' + host + ']';
  return host + ':' + std::to_string(l.port);
}

}  // namespace

std::string default_bootstrap(const std::vector<std::pair<std::string, std::string>>& environment) {
  std::string local = "localhost:9092";
  if (settings_from_environment(environment).empty() && !is_in_container(environment)) return local;
  config_input input;
  input.environment = environment;
  input.read_file = disk::whole_file;
  const auto server = load_broker_config(input);
  if (!server) return local;
  // A server that is no broker has those for controllers only.
  const auto& c = server->config;
  const auto& listeners = c.listeners.empty() ? c.controller_listeners : c.listeners;
  if (listeners.empty()) return local;
  const auto internal = std::find_if(listeners.begin(), listeners.end(),
                                     [&](const listener_config& l) { return l.name == c.inter_broker_listener; });
  return address_of(internal == listeners.end() ? listeners.front() : *internal);
}

}  // namespace jackdaw::cli
