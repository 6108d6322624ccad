// The JAAS options of an OAUTHBEARER listener, most of which are Strimzi's. Each option is applied, is known to
// restrict nothing, or fails startup.
#pragma once

#include <string_view>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/security/jaas.hpp"
#include "jackdaw/security/web_tokens.hpp"

namespace jackdaw::security {

// Checks that the options disable, so that Kafka's settings for them are not required.
struct disabled_token_checks {
  bool audience = false;
  bool issuer = false;
};

// `rules` already has the values of Kafka's settings. Errors name the option and the fix.
result<disabled_token_checks> apply_oauth_options(const broker_config& config, const listener_config& l,
                                                  const jaas_modules& modules, token_rules& rules);

bool selects_strimzi_validator(const broker_config& config, const listener_config& l);
// Whether ignoring the option admits no additional client and changes no principal.
bool is_harmless_oauth_option(std::string_view name);

}  // namespace jackdaw::security
