#include "reported_listeners.hpp"

#include <algorithm>

#include "check_evidence.hpp"

#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {
namespace {

std::string normalized_listener_name(std::string_view text) {
  std::string name(trim(text, " \t"));
  for (char& c : name) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return name;
}

}  // namespace

std::vector<std::string_view> config_items(std::string_view list) {
  std::vector<std::string_view> items;
  while (!list.empty()) {
    const auto end = std::min(list.find(','), list.size());
    if (const auto item = trim(list.substr(0, end), " \t"); !item.empty()) items.push_back(item);
    list.remove_prefix(std::min(end + 1, list.size()));
  }
  return items;
}

std::vector<reported_listener> parse_reported_listeners(std::string_view list) {
  std::vector<reported_listener> listeners;
  for (const auto item : config_items(list)) {
    const auto separator = item.find("://");
    if (separator == std::string_view::npos) continue;
    auto host = item.substr(separator + 3);
    const auto colon = host.rfind(':');
    const std::string port(colon == std::string_view::npos ? std::string_view() : host.substr(colon + 1));
    host = host.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    listeners.push_back({normalized_listener_name(item.substr(0, separator)), std::string(host), port});
  }
  return listeners;
}

std::vector<reported_listener> advertised_listeners_in(const config_values& configs) {
  auto listeners = parse_reported_listeners(config_text_of(configs, "advertised.listeners"));
  if (listeners.empty()) listeners = parse_reported_listeners(config_text_of(configs, "listeners"));
  for (const auto& name : controller_listeners_in(configs))
    std::erase_if(listeners, [&name](const reported_listener& listener) { return listener.name == name; });
  return listeners;
}

std::vector<std::string> controller_listeners_in(const config_values& configs) {
  std::vector<std::string> names;
  for (const auto item : config_items(config_text_of(configs, "controller.listener.names")))
    names.push_back(normalized_listener_name(item));
  return names;
}

std::string inter_broker_listener_in(const config_values& configs) {
  auto name = normalized_listener_name(config_text_of(configs, "inter.broker.listener.name"));
  if (name.empty()) name = normalized_listener_name(config_text_of(configs, "security.inter.broker.protocol"));
  const auto listeners = advertised_listeners_in(configs);
  const bool exists = std::ranges::count(listeners, name, &reported_listener::name) != 0;
  return exists || listeners.empty() ? name : listeners.front().name;
}

std::string security_protocol_in(const config_values& configs, const std::string& listener) {
  for (const auto pair : config_items(config_text_of(configs, "listener.security.protocol.map"))) {
    const auto colon = pair.find(':');
    if (colon != std::string_view::npos && normalized_listener_name(pair.substr(0, colon)) == listener)
      return normalized_listener_name(pair.substr(colon + 1));
  }
  return "PLAINTEXT";  // only a controller listener can be unmapped, and this is its default
}

bool is_loopback_listener_host(std::string_view host) {
  const bool is_ipv4 = host.find_first_not_of("0123456789.") == std::string_view::npos;
  return normalized_listener_name(host) == "LOCALHOST" || host == "::1" || (is_ipv4 && host.starts_with("127."));
}

}  // namespace jackdaw::admin
