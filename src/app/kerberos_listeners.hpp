#pragma once

#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/security/login_policy.hpp"

namespace jackdaw::app {

// Opens the keytab of each listener with GSSAPI. Where that fails, it logs a warning and disables GSSAPI, or returns an
// error if the listener has no other mechanism.
result<void> open_keytabs(std::vector<security::login_policy>& policies);

}  // namespace jackdaw::app
