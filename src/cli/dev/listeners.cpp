#include "listeners.hpp"

#include <algorithm>
#include <cctype>
#include <map>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/text.hpp"
#include "kit/failure.hpp"

namespace jackdaw::cli::dev {
namespace {

constexpr std::string_view protocol_map_key = "listener.security.protocol.map";

std::string normalized_name(std::string_view text) {
  std::string name(text);
  for (char& c : name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return name;
}

bool is_security_protocol(std::string_view name) {
  return name == "PLAINTEXT" || name == "SSL" || name == "SASL_PLAINTEXT" || name == "SASL_SSL";
}

bool is_built_in_listener(std::string_view name) { return name == "PLAINTEXT" || name == "CONTROLLER"; }

bool is_alphanumeric_or(std::string_view text, std::string_view others) {
  return !text.empty() && std::ranges::all_of(text, [others](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || others.find(c) != std::string_view::npos;
  });
}

bool is_valid_host(std::string_view host) {
  const bool is_ipv6 = host.starts_with('[') && host.ends_with(']');
  if (is_ipv6) host = host.substr(1, host.size() - 2);
  const bool is_wildcard = host.find_first_not_of("0.:") == std::string_view::npos;
  return !is_wildcard && host.size() <= 255 && is_alphanumeric_or(host, is_ipv6 ? ":.%" : "-._");
}

// Other names, such as host.docker.internal, usually resolve only where the clients run.
bool is_bindable_host(std::string_view host) {
  return to_lower(host) == "localhost" || host.starts_with('[') ||
         host.find_first_not_of("0123456789.") == std::string_view::npos;
}

// By listener name. As with every setting, the last override applies.
std::map<std::string, std::string> overridden_protocols(const std::vector<std::string>& overrides) {
  std::map<std::string, std::string> protocols;
  for (const auto& setting : overrides) {
    const auto [key, value] = need(parse_pair(setting));
    if (trim(key) != protocol_map_key) continue;
    protocols.clear();
    for (const auto entry : split(value, ',')) {
      const auto colon = entry.find(':');
      const std::string name = normalized_name(trim(entry.substr(0, colon)));
      const std::string protocol =
          colon == std::string_view::npos ? "" : normalized_name(trim(entry.substr(colon + 1)));
      const std::string invalid = "invalid entry '" + std::string(entry) + "' in " + std::string(protocol_map_key);
      if (!is_security_protocol(protocol))
        throw usage(invalid + ": expected NAME:PROTOCOL with PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
      if (is_built_in_listener(name) && protocol != "PLAINTEXT")
        throw usage(invalid + ": jackdaw dev manages that listener; add another one with --listener");
      protocols[name] = protocol;
    }
  }
  return protocols;
}

// A listener that was meant to be secured must not silently accept every client. Without any secured listener, every
// security setting shows such an intention.
void check_meant_as_plaintext(const std::string& name, const std::vector<std::string>& overrides, bool has_secured) {
  std::string hints = to_lower(name);
  const std::string prefix = has_secured ? "listener.name." + hints + '.' : "";
  for (const auto& setting : overrides) {
    if (const auto key = to_lower(trim(setting.substr(0, setting.find('=')))); key.starts_with(prefix))
      hints += ' ' + key;
  }
  for (const char* word : {"sasl", "ssl", "tls"}) {
    if (hints.find(word) == std::string::npos) continue;
    throw usage("the security protocol of listener " + name + " is unknown; add, for example, --override " +
                std::string(protocol_map_key) + '=' + name + ":SASL_SSL");
  }
}

listener parse_listener_option(const std::string& text, int node_count) {
  const auto invalid = [&text](const std::string& why) { return usage("invalid --listener '" + text + "': " + why); };
  const auto scheme_end = text.find("://");
  const std::string address = scheme_end == std::string::npos ? "" : text.substr(scheme_end + 3);
  const auto colon = address.ends_with(']') ? std::string::npos : address.rfind(':');
  listener l{.name = normalized_name(text.substr(0, scheme_end)),
             .protocol = {},
             .host = address.substr(0, colon),
             .ports = {}};
  const auto first_port = colon == std::string::npos ? 0 : parse_port(address.substr(colon + 1));
  if (!is_alphanumeric_or(l.name, "_") || !is_valid_host(l.host) || !first_port)
    throw invalid("expected NAME://HOST[:PORT] with a HOST that clients can connect to, such as SSL://localhost:9192");
  if (is_built_in_listener(l.name)) throw invalid("every node has a listener " + l.name + "; use another name");
  for (int index = 0; index < node_count; ++index) l.ports.push_back(*first_port == 0 ? 0 : *first_port + 2 * index);
  if (l.ports.back() > UINT16_MAX) throw invalid("the last node would need port " + std::to_string(l.ports.back()));
  return l;
}

std::string listener_entry(const listener& l, const std::string& host, const node& n) {
  return ',' + l.name + "://" + host + ':' + std::to_string(l.ports[n.id - 1]);
}

}  // namespace

std::vector<listener> parse_listeners(const cluster_options& options, int node_count) {
  auto protocols = overridden_protocols(options.overrides);
  std::vector<listener> listeners;
  for (const auto& text : options.listeners) {
    listener l = parse_listener_option(text, node_count);
    if (std::ranges::count(listeners, l.name, &listener::name) != 0)
      throw usage("--listener " + l.name + " is specified twice; use different names");
    l.protocol = protocols.contains(l.name) ? protocols[l.name] : is_security_protocol(l.name) ? l.name : "PLAINTEXT";
    listeners.push_back(std::move(l));
  }
  const bool has_secured = std::ranges::any_of(listeners, [](const listener& l) { return l.protocol != "PLAINTEXT"; });
  for (const listener& l : listeners) {
    if (l.protocol == "PLAINTEXT" && !protocols.contains(l.name))
      check_meant_as_plaintext(l.name, options.overrides, has_secured);
  }
  for (const auto& [name, protocol] : protocols) {
    if (name != protocol && !is_built_in_listener(name) && std::ranges::count(listeners, name, &listener::name) == 0)
      throw usage(std::string(protocol_map_key) + " has an entry for " + name + ", but no --listener has that name");
  }
  return listeners;
}

std::string bound_listeners(const cluster& c, const node& n, bool all_interfaces) {
  std::string entries;
  for (const listener& l : c.listeners)
    entries += listener_entry(l, !all_interfaces && is_bindable_host(l.host) ? l.host : "", n);
  return entries;
}

std::string advertised_listeners(const cluster& c, const node& n) {
  std::string entries;
  for (const listener& l : c.listeners) entries += listener_entry(l, l.host, n);
  return entries;
}

std::string protocol_map_setting(const cluster& c) {
  std::string setting = std::string(protocol_map_key) + "=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT";
  for (const listener& l : c.listeners) setting += ',' + l.name + ':' + l.protocol;
  return setting;
}

// NAME,PROTOCOL,HOST,PORT...
std::string to_property(const listener& l) {
  std::string text = l.name + ',' + l.protocol + ',' + l.host;
  for (const int port : l.ports) text += ',' + std::to_string(port);
  return text;
}

std::optional<listener> from_property(std::string_view text) {
  const auto fields = split(text, ',');
  if (fields.size() < 4) return std::nullopt;
  listener l{std::string(fields[0]), std::string(fields[1]), std::string(fields[2]), {}};
  for (std::size_t i = 3; i < fields.size(); ++i) l.ports.push_back(positive_integer(fields[i]));
  return l;
}

}  // namespace jackdaw::cli::dev
