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
  auto login = security::node_kerberos_login(config, l, to.mechanism_setting, modules);
  if (!login) return login.error();
  to.user = login->principal;
  to.kerberos = net::make_gss_initiator({.login = std::move(*login), .logs_failures = true});
  return {};
}

}  // namespace jackdaw::app
