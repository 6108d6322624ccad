// Broker settings that may change while the server runs.
#include "fields.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "text.hpp"

namespace jackdaw {

result<std::vector<std::pair<std::string, std::int32_t>>> parse_connection_overrides(std::string_view text) {
  std::vector<std::pair<std::string, std::int32_t>> out;
  if (config_text::trim(text).empty()) return out;
  for (const std::string_view part : config_text::split(text, ',')) {
    const auto colon = part.rfind(':');
    const auto count =
        colon == std::string_view::npos ? std::nullopt : config_text::to_number<std::int32_t>(part.substr(colon + 1));
    if (!count || *count < 0 || colon == 0)
      return fail(errc::invalid_argument, "expected a comma-separated list of HOST:COUNT, got " + std::string(part));
    out.emplace_back(part.substr(0, colon), *count);
  }
  return out;
}

namespace {

// "ssl.keystore.location" and "listener.name.internal.ssl.keystore.location".
bool is_of_tls(std::string_view key) {
  return key.starts_with("ssl.") || (key.starts_with("listener.name.") && key.find(".ssl.") != std::string_view::npos);
}

}  // namespace

dynamic_config effective_dynamic_config(const config_layers& layers) {
  dynamic_config c;
  fill_fields(c, config_scope::broker, layers);
  fill_fields(c.cleaner, config_scope::broker, layers);
  fill_fields(c.remote, config_scope::broker, layers);
  for (const auto* set : {layers.dynamic_broker, layers.dynamic_default, layers.static_broker}) {
    if (set != nullptr && set->contains("num.replica.fetchers"))
      c.replica_fetchers =
          static_cast<std::uint32_t>(setting<std::int32_t>(config_scope::broker, "num.replica.fetchers", layers));
  }
  const auto per_ip = setting<std::string>(config_scope::broker, "max.connections.per.ip.overrides", layers);
  // Values were checked before they were stored.
  if (auto overrides = parse_connection_overrides(per_ip)) c.max_connections_per_ip_overrides = std::move(*overrides);
  for (const auto* set : {layers.dynamic_broker, layers.dynamic_default}) {
    if (set == nullptr) continue;
    for (const auto& [key, value] : *set) {
      if (is_of_tls(key)) c.tls.emplace(key, value);
    }
  }
  return c;
}

}  // namespace jackdaw
