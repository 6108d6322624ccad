// Listeners: the addresses on which the server listens, those that it advertises, and whether clients, brokers or
// controllers use them.
#include <algorithm>
#include <map>
#include <set>

#include "jackdaw/base/advertised_controller.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/node_listeners.hpp"
#include "loader.hpp"
#include "text.hpp"

namespace jackdaw {

const char* name_of(security_protocol protocol) noexcept {
  switch (protocol) {
    case security_protocol::plaintext: return "PLAINTEXT";
    case security_protocol::ssl: return "SSL";
    case security_protocol::sasl_plaintext: return "SASL_PLAINTEXT";
    case security_protocol::sasl_ssl: return "SASL_SSL";
  }
  return "unknown";
}

std::string listener_prefix(std::string_view listener) { return "listener.name." + to_lower(listener) + '.'; }

namespace {

bool has_login(const broker_config& config, std::string_view listener) {
  const auto is_it = [listener](const auto& l) { return l.name == listener && has_sasl(l.security); };
  return std::ranges::any_of(config.listeners, is_it) || std::ranges::any_of(config.controller_listeners, is_it);
}

}  // namespace

config_value value_of_listener(const broker_config& config, std::string_view listener, std::string_view key,
                               std::string_view mechanism) {
  const config_key& row = key_named(config_scope::broker, key);
  const std::string prefix = listener_prefix(listener);
  std::vector<std::string> names{prefix + std::string(key), std::string(key)};
  if (!mechanism.empty()) names.insert(names.begin(), prefix + to_lower(mechanism) + '.' + names.back());
  // KIP-684: the broker's value is for listeners on which a certificate is the login.
  if (key == "ssl.client.auth" && has_login(config, listener)) names.pop_back();
  for (const auto& name : names) {
    const auto set = config.settings.find(name);
    if (set == config.settings.end()) continue;
    auto value = parse(row, set->second);
    JD_ASSERT(value.has_value(), name);  // the loader checked it
    return std::move(*value);
  }
  return default_value(row);
}

namespace config_loader {
namespace {

std::optional<security_protocol> protocol_named(std::string_view name) {
  for (const auto p : {security_protocol::plaintext, security_protocol::ssl, security_protocol::sasl_plaintext,
                       security_protocol::sasl_ssl}) {
    if (config_text::to_upper(name) == name_of(p)) return p;
  }
  return std::nullopt;
}

using protocol_map = std::map<std::string, security_protocol, std::less<>>;
constexpr std::string_view protocols_key = "listener.security.protocol.map";

// Returns whether all of it could be read.
bool parse_protocols(std::string_view text, protocol_map& out) {
  bool is_whole = true;
  for (const std::string_view pair : config_text::split(text, ',')) {
    if (pair.empty()) continue;
    const auto colon = pair.find(':');
    const auto protocol =
        colon == std::string_view::npos ? std::nullopt : protocol_named(config_text::trim(pair.substr(colon + 1)));
    if (protocol) out[config_text::to_upper(config_text::trim(pair.substr(0, colon)))] = *protocol;
    is_whole = is_whole && protocol;
  }
  return is_whole;
}

protocol_map read_protocols(settings& from) {
  protocol_map out;
  if (!parse_protocols(from.text(protocols_key), out))
    from.problem(protocols_key,
                 "expected a comma-separated list of NAME:PROTOCOL, where PROTOCOL is one of PLAINTEXT, SSL, "
                 "SASL_PLAINTEXT, SASL_SSL");
  return out;
}

// The characters that Kafka allows in a host: letters, digits, "-%._:".
bool is_host_sign(char c) {
  const char l = to_lower(c);
  return (l >= 'a' && l <= 'z') || (c >= '0' && c <= '9') ||
         std::string_view("-%._:").find(c) != std::string_view::npos;
}

// Nothing, or zeros: "", "0.0.0.0", "::", "::0", "0:0:0:0:0:0:0:0".
bool is_all_interfaces(std::string_view host) { return host.find_first_not_of("0.:") == std::string_view::npos; }

// NAME://HOST:PORT with an empty host, an IPv4 address, a name, or an IPv6 address, which may stand in brackets.
std::optional<listener_config> parse_listener(std::string_view text) {
  const auto slashes = text.find("://");
  if (slashes == std::string_view::npos || slashes == 0) return std::nullopt;
  listener_config out;
  out.name = config_text::to_upper(text.substr(0, slashes));
  const std::string_view address = text.substr(slashes + 3);
  const auto colon = address.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const auto port = config_text::to_number<std::uint16_t>(address.substr(colon + 1));
  if (!port) return std::nullopt;
  out.port = *port;
  std::string_view host = address.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (!std::all_of(host.begin(), host.end(), is_host_sign)) return std::nullopt;
  out.host = std::string(host);
  return out;
}

class listener_reader {
 public:
  listener_reader(settings& from, std::string_view key, const protocol_map& protocols)
      : from_(from), key_(key), protocols_(protocols) {}

  std::vector<listener_config> read() {
    std::vector<listener_config> out;
    for (const std::string& text : from_.list(key_)) {
      auto listener = parse_listener(text);
      if (!listener) {
        problem(text, "expected NAME://HOST:PORT with a port from 0 to 65535" +
                          std::string(
                              text.find('*') == std::string::npos ? "" : "; leave HOST empty to bind all interfaces"));
        continue;
      }
      const auto protocol = protocols_.find(listener->name);
      if (protocol == protocols_.end()) {
        problem(text, "listener.security.protocol.map has no entry for this listener");
        continue;
      }
      listener->security = protocol->second;
      check_unique(out, *listener, text);
      out.push_back(std::move(*listener));
    }
    return out;
  }

 private:
  void check_unique(const std::vector<listener_config>& others, const listener_config& l, const std::string& text) {
    for (const listener_config& other : others) {
      if (other.name == l.name) problem(text, "duplicate listener name");
      if (key_ == "listeners" && l.port != 0 && other.port == l.port && !one_port_is_enough(other, l))
        problem(text, "duplicate listener port");
    }
  }
  // Two addresses of different families may share a port; all interfaces are those of both.
  static bool one_port_is_enough(const listener_config& a, const listener_config& b) {
    const bool a6 = a.host.find(':') != std::string::npos;
    const bool b6 = b.host.find(':') != std::string::npos;
    return a6 != b6 && !is_all_interfaces(a.host) && !is_all_interfaces(b.host);
  }
  void problem(const std::string& text, const std::string& what) { from_.problem(key_, text + ": " + what); }

  settings& from_;
  std::string_view key_;
  const protocol_map& protocols_;
};

const listener_config* find_listener(const std::vector<listener_config>& in, std::string_view name) {
  const auto at = std::find_if(in.begin(), in.end(), [&](const listener_config& l) { return l.name == name; });
  return at == in.end() ? nullptr : &*at;
}

std::set<std::string> controller_names(settings& from, const std::vector<listener_config>& all, bool is_controller) {
  std::set<std::string> names;
  for (const std::string& text : from.list("controller.listener.names")) {
    const std::string name = config_text::to_upper(text);
    if (is_controller && find_listener(all, name) == nullptr)
      from.problem("controller.listener.names",
                   name + " is not defined in listeners, but process.roles includes controller");
    if (!is_controller && find_listener(all, name) != nullptr)
      from.problem("controller.listener.names",
                   name + " is defined in listeners, but process.roles does not include controller");
    names.insert(name);
  }
  return names;
}

void read_inter_broker(settings& from, broker_config& to) {
  const bool by_name = from.has("inter.broker.listener.name");
  const bool by_protocol = from.has("security.inter.broker.protocol");
  if (by_name && by_protocol) {
    from.problem("inter.broker.listener.name", "set this or security.inter.broker.protocol, not both");
    return;
  }
  if (to.listeners.empty()) return;
  if (by_name || by_protocol) {
    const std::string_view key = by_name ? "inter.broker.listener.name" : "security.inter.broker.protocol";
    const std::string name = config_text::to_upper(from.text(key));
    if (find_listener(to.listeners, name) == nullptr) from.problem(key, name + " is not defined in listeners");
    to.inter_broker_listener = name;
    return;
  }
  const bool plaintext = find_listener(to.listeners, "PLAINTEXT") != nullptr;
  to.inter_broker_listener = plaintext ? "PLAINTEXT" : to.listeners.front().name;
}

void read_advertised(settings& from, const protocol_map& protocols, const std::set<std::string>& controllers,
                     broker_config& to) {
  constexpr std::string_view key = "advertised.listeners";
  const bool given = from.has(key);
  const auto all = given ? listener_reader(from, key, protocols).read() : to.listeners;
  for (const listener_config& l : all) {
    if (controllers.count(l.name) != 0) continue;
    if (find_listener(to.listeners, l.name) == nullptr) {
      from.problem(key, l.name + " is not defined in listeners");
      continue;
    }
    to.advertised_listeners.push_back(l);
    if (l.host.empty() || !is_all_interfaces(l.host)) continue;
    // Kafka refuses 0.0.0.0, and advertises "::", which only works on the same machine: the machine's name works
    // everywhere.
    if (!given && l.host.find(':') != std::string::npos) {
      to.advertised_listeners.back().host.clear();
      continue;
    }
    from.problem(given ? key : "listeners", l.name + ": clients cannot connect to " + l.host +
                                                "; set advertised.listeners to an address that they can reach");
  }
  if (given && !to.listeners.empty() && find_listener(to.advertised_listeners, to.inter_broker_listener) == nullptr)
    from.problem(key, "the inter-broker listener " + to.inter_broker_listener + " must be advertised");
}

}  // namespace

void read_listeners(settings& from, broker_config& to) {
  protocol_map protocols = read_protocols(from);
  // Kafka: a controller listener without an entry is plain text when nothing in the map says otherwise.
  if (!from.has("listener.security.protocol.map")) {
    for (const std::string& name : from.list("controller.listener.names"))
      protocols.try_emplace(config_text::to_upper(name), security_protocol::plaintext);
  }
  const auto all = listener_reader(from, "listeners", protocols).read();
  const auto controllers = controller_names(from, all, to.is_controller);
  for (const listener_config& l : all)
    (controllers.count(l.name) != 0 ? to.controller_listeners : to.listeners).push_back(l);
  if (to.is_broker && to.listeners.empty() && from.problems().empty())
    from.problem("listeners", "a broker needs at least one listener that is not in controller.listener.names");
  read_inter_broker(from, to);
  read_advertised(from, protocols, controllers, to);
}

std::vector<listener_config> read_http_listeners(settings& from, std::string_view key, const std::string& name) {
  std::vector<listener_config> out;
  for (const std::string& text : from.list(key)) {
    auto listener = parse_listener(text.ends_with('/') ? std::string_view(text).substr(0, text.size() - 1) : text);
    if (!listener || (listener->name != "HTTP" && listener->name != "HTTPS")) {
      from.problem(key, text +
                            ": expected http://HOST:PORT or https://HOST:PORT; an empty HOST binds all interfaces, and "
                            "an empty value disables the listener");
      continue;
    }
    if (listener->name == "HTTPS") listener->security = security_protocol::ssl;
    listener->name = name;
    out.push_back(std::move(*listener));
  }
  return out;
}

}  // namespace config_loader

std::optional<endpoint_config> advertised_controller(const broker_config& config) {
  const auto given = config.settings.find("advertised.listeners");
  if (given == config.settings.end() || config.controller_listeners.empty()) return std::nullopt;
  for (const auto text : config_text::split(given->second, ',')) {
    const auto l = config_loader::parse_listener(config_text::trim(text));
    if (!l || l->name != config.controller_listeners.front().name) continue;
    const bool is_local = l->host == "localhost" || l->host == "::1" || l->host.starts_with("127.");
    if (!is_local && l->port != 0 && !config_loader::is_all_interfaces(l->host))
      return endpoint_config{l->host, l->port};
  }
  return std::nullopt;
}

std::vector<listener_config> all_listeners(const broker_config& config) {
  auto all = config.listeners;
  all.insert(all.end(), config.controller_listeners.begin(), config.controller_listeners.end());
  return all;
}

listener_use use_of(const broker_config& config, std::string_view listener) {
  if (config_loader::find_listener(config.controller_listeners, listener) != nullptr) return listener_use::controllers;
  const bool is_apart = listener == config.inter_broker_listener && config.listeners.size() > 1;
  return is_apart ? listener_use::brokers : listener_use::clients;
}

bool takes_nodes(const broker_config& config, std::string_view listener) {
  return use_of(config, listener) != listener_use::clients || listener == config.inter_broker_listener;
}

std::optional<listener_config> listener_of_controllers(const broker_config& config) {
  using namespace config_loader;
  if (!config.controller_listeners.empty()) return config.controller_listeners.front();
  const auto names = value_of_listener(config, {}, "controller.listener.names");
  if (names.is_null() || names.list().empty()) return std::nullopt;
  const auto name = config_text::to_upper(names.list().front());
  protocol_map protocols;
  parse_protocols(value_of_listener(config, {}, protocols_key).text(), protocols);
  // As in Kafka a name needs no protocol where all listeners speak plain text. Elsewhere Kafka refuses to start; here
  // controllers then have the protocol of the brokers' listener.
  const bool is_plain = std::all_of(config.listeners.begin(), config.listeners.end(),
                                    [](const auto& l) { return l.security == security_protocol::plaintext; });
  if (is_plain && !config.settings.contains(protocols_key)) protocols.try_emplace(name, security_protocol::plaintext);
  const auto protocol = protocols.find(name);
  if (protocol == protocols.end()) return std::nullopt;
  return listener_config{name, {}, 0, protocol->second};
}

listener_config listener_of_brokers(const broker_config& config) {
  const auto name = value_of_listener(config, {}, "inter.broker.listener.name");
  return {name.is_null() ? std::string() : config_text::to_upper(name.text()), {}, 0, security_protocol::sasl_ssl};
}

}  // namespace jackdaw
