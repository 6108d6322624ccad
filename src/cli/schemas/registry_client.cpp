#include "registry_client.hpp"

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/registry_http.hpp"
#include "kit/bearer_properties.hpp"
#include "kit/client_properties.hpp"
#include "registry_discovery.hpp"

namespace jackdaw::cli {

namespace {

constexpr std::size_t answer_bytes_max = 256 << 20;

registry_properties registry_properties_in(const std::string& config) {
  return config.empty() ? registry_properties{} : read_registry_properties(config);
}

// `config` is the file that may have bearer.auth.* properties. Basic authentication overrides them.
admin::registry_access registry_access_for(const std::string& login, const std::string& config) {
  admin::registry_access access;
  if (!config.empty() && login.empty()) {
    auto bearer = read_bearer_properties(read_client_properties(config)).parsed;
    if (bearer.is_enabled()) access.bearer = std::make_shared<admin::bearer_token>(std::move(bearer));
  }
  return access;
}

net::http_client_options registry_options(const std::string& timeout, const registry_properties& known) {
  net::http_client_options options;
  options.patience = std::chrono::milliseconds(need(parse_duration_ms(timeout)));
  options.body_bytes_max = answer_bytes_max;
  options.tls = known.tls;
  return options;
}

registry_client connect_to_urls(const context& ctx, const std::string& urls, const registry_properties& known,
                                const std::string& login, const std::string& config) {
  auto servers = parse_registry_urls(urls);
  for (auto& server : servers) {
    if (server.login.empty()) server.login = login;
  }
  auto access = registry_access_for(servers.front().login, config);
  return registry_client(
      http_registry_transport(std::move(servers), registry_options(ctx.timeout, known), std::move(access)));
}

registry_connector default_registry_connector(const context& ctx, const registry_properties& known) {
  // The brokers' password and a token are not sent in plaintext to an address that the user did not specify.
  const bool inherits_login = known.uses_broker_login || (known.are_brokers_secure && !known.broker_login.empty());
  const auto& login = inherits_login ? known.broker_login : known.login;
  return [login, access = registry_access_for(login, known.are_brokers_secure ? ctx.config : ""),
          options = registry_options(ctx.timeout, known)](net::web_address server,
                                                          std::optional<std::chrono::milliseconds> probe_timeout) {
    server.login = login;
    auto chosen = options;
    if (probe_timeout) chosen.patience = *probe_timeout;
    return http_registry_transport({std::move(server)}, chosen, access);
  };
}

}  // namespace

registry_client connect_default_registry(const context& ctx, const std::string& probe_timeout) {
  const auto known = registry_properties_in(ctx.config);
  return discover_registry(ctx, known, default_registry_connector(ctx, known),
                           std::chrono::milliseconds(need(parse_duration_ms(probe_timeout))));
}

registry_client connect_reported_registry(context& ctx) {
  const auto known = registry_properties_in(ctx.config);
  return discover_reported_registry(ctx, known, default_registry_connector(ctx, known));
}

registry_client connect_registry(const context& ctx) {
  const auto known = registry_properties_in(ctx.config);
  const auto& urls = ctx.registry.empty() ? known.urls : ctx.registry;
  if (urls.empty()) return connect_default_registry(ctx, ctx.timeout);
  return connect_to_urls(ctx, urls, known, known.uses_broker_login ? known.broker_login : known.login, ctx.config);
}

registry_client connect_registry(const context& ctx, const std::string& urls, const std::string& config) {
  const auto known = registry_properties_in(config);
  return connect_to_urls(ctx, urls, known, known.login, config);
}

}  // namespace jackdaw::cli
