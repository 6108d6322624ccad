// Keys with listener.name.NAME. before them that nothing reads. An operator who writes one believes a listener to be
// protected by it.
#include <algorithm>
#include <set>

#include "loader.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

constexpr std::string_view listener_key_prefix = "listener.name.";

// Empty: the key is read. `rest` follows the listener's name.
std::string why_unread(std::string_view rest) {
  constexpr std::string_view mechanisms[] = {"plain.", "scram-sha-256.", "scram-sha-512.", "oauthbearer.", "gssapi."};
  const auto* mechanism =
      std::find_if(std::begin(mechanisms), std::end(mechanisms), [rest](auto m) { return rest.starts_with(m); });
  const bool has_mechanism = mechanism != std::end(mechanisms);
  if (has_mechanism) rest.remove_prefix(mechanism->size());
  const auto* row = find_key(config_scope::broker, rest);
  if (row == nullptr)
    return "the SASL mechanism prefix must be one of " +
           config_text::join(config_list(std::begin(mechanisms), std::end(mechanisms)), " ");
  if (row->effect == config_effect::ignored) return {};  // that has a warning of its own
  if (rest == "sasl.jaas.config")
    return has_mechanism ? "" : "it requires a SASL mechanism prefix, as in plain.sasl.jaas.config";
  if (rest.starts_with("sasl.oauthbearer.") || rest == "connections.max.reauth.ms" ||
      rest.starts_with("jackdaw.oauth."))
    return {};
  const bool is_of_listeners = rest.starts_with("ssl.") || rest.starts_with("sasl.kerberos.") ||
                               rest == "sasl.enabled.mechanisms" || rest.starts_with("sasl.mechanism.");
  if (!is_of_listeners) return "it cannot be set per listener; set " + std::string(rest) + " instead";
  return has_mechanism ? "it cannot be set per SASL mechanism; remove the mechanism prefix" : "";
}

}  // namespace

std::set<std::string, std::less<>> listener_names(const settings& from, const broker_config& config) {
  std::set<std::string, std::less<>> names{"http", "registry", "console",
                                           to_lower(from.text("inter.broker.listener.name"))};
  for (const auto& l : config.listeners) names.insert(to_lower(l.name));
  for (const auto& name : from.list("controller.listener.names")) names.insert(to_lower(name));
  return names;
}

void warn_of_unread_keys(settings& from, const broker_config& config) {
  const auto names = listener_names(from, config);
  for (const auto& [key, value] : from.plain()) {
    if (!key.starts_with(listener_key_prefix)) continue;
    const auto rest = std::string_view(key).substr(listener_key_prefix.size());
    const auto name = rest.substr(0, rest.find('.'));
    const auto why = names.contains(name)
                         ? why_unread(rest.substr(name.size() + 1))
                         : "this node has no listener " + std::string(name) + " (the prefix uses the lowercase name)";
    if (!why.empty()) from.warn(from.origin(key) + ": " + key + " has no effect: " + why);
  }
  if (from.text("ssl.client.auth") == "none") return;
  for (const auto& l : all_listeners(config)) {
    const auto own = listener_prefix(l.name) + "ssl.client.auth";
    if (l.security != security_protocol::sasl_ssl || from.has(own)) continue;
    from.warn(from.origin("ssl.client.auth") + ": ssl.client.auth has no effect on SASL_SSL listener " + l.name +
              ": to also require client certificates (mTLS), set " + own);
  }
}

}  // namespace jackdaw::config_loader
