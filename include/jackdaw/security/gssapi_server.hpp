// The server side of SASL/GSSAPI (RFC 4752).
#pragma once

#include <memory>
#include <string>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/security/kerberos.hpp"
#include "jackdaw/security/kerberos_names.hpp"
#include "jackdaw/security/sasl.hpp"

namespace jackdaw::security {

struct gssapi_policy {
  kerberos_login login;
  std::string service_name;  // if it is set, principal="*" accepts only tickets for this service
  kerberos_name_rules names;
  std::shared_ptr<const gss_acceptor> acceptor;  // null until the process has opened the keytab
};

// `modules` are the listener's login modules for GSSAPI.
result<gssapi_policy> gssapi_policy_of(const broker_config& config, const listener_config& l,
                                       const jaas_modules& modules);

// The credentials with which this node authenticates to others on that listener. `mechanism_key` selected GSSAPI.
result<kerberos_login> node_kerberos_login(const broker_config& config, const listener_config& l,
                                           std::string_view mechanism_key, const jaas_modules& modules);

// Every step calls the library, so the owner should run its blocking_work() on a worker first.
std::unique_ptr<sasl_exchange> make_gssapi_exchange(gssapi_policy policy);

}  // namespace jackdaw::security
