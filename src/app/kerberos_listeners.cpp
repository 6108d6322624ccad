#include "kerberos_listeners.hpp"

#include <utility>

#include "jackdaw/net/kerberos.hpp"
#include "jackdaw/net/kerberos_client.hpp"
#include "jackdaw/net/log.hpp"

namespace jackdaw::app {

result<void> open_keytabs(std::vector<security::login_policy>& policies) {
  for (auto& policy : policies) {
    if (policy.gssapi) {
      auto acceptor = net::make_gss_acceptor(policy.gssapi->login);
      if (acceptor) {
        net::server_log().info("GSSAPI enabled (listener={} principal={} default_realm={})", policy.listener,
                               policy.gssapi->login.principal, (*acceptor)->default_realm());
        policy.gssapi->acceptor = std::move(*acceptor);
      } else if (auto disabled = security::disable_gssapi(policy, acceptor.error().detail); !disabled) {
        return disabled;
      }
    }
    if (!policy.gssapi_problem.empty())
      net::server_log().warn("GSSAPI disabled (listener={}): {}", policy.listener, policy.gssapi_problem);
  }
  return {};
}

result<void> use_keytab_between_nodes(const broker_config& config, const listener_config& l,
                                      const security::jaas_modules& modules, net::peer_security& to) {
  auto login = security::kerberos_login_of(modules);
  if (!login || !login->uses_keytab || login->principal.empty() || login->principal == "*") {
    return fail(errc::invalid_argument, "Missing inter-node credentials: listener " + l.name +
                                            " authenticates nodes with GSSAPI (" + to.mechanism_setting +
                                            "). Choose another mechanism, or add Krb5LoginModule with useKeyTab=true " +
                                            R"(keyTab="PATH" principal="kafka/HOST@REALM" to )" + to.login_setting);
  }
  const auto configured = value_of_listener(config, l.name, "sasl.kerberos.service.name");
  const auto service =
      security::kerberos_service_name(*login, configured.is_null() ? std::string() : configured.text());
  if (!service) return service.error();
  login->service_name = service->empty() ? login->principal.substr(0, login->principal.find_first_of("/@")) : *service;
  login->uses_ticket_cache = false;
  to.user = login->principal;
  to.kerberos = net::make_gss_initiator({.login = std::move(*login), .logs_failures = true});
  return {};
}

}  // namespace jackdaw::app
