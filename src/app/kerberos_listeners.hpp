#pragma once

#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/net/options.hpp"
#include "jackdaw/security/login_policy.hpp"

namespace jackdaw::app {

// Opens the keytab of each listener with GSSAPI. Where that fails, it logs a warning and disables GSSAPI, or returns an
// error if the listener has no other mechanism.
result<void> open_keytabs(std::vector<security::login_policy>& policies);

// Makes this node authenticate to others with the keytab and principal in `modules`. Contacts no KDC.
result<void> use_keytab_between_nodes(const broker_config& config, const listener_config& l,
                                      const security::jaas_modules& modules, net::peer_security& to);

}  // namespace jackdaw::app
