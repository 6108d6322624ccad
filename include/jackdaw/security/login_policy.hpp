// What a listener asks of who connects to it, made of the settings: by which mechanisms clients log in, who is known
// there by password, and how certificates name users.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/security/gssapi_server.hpp"
#include "jackdaw/security/jaas.hpp"
#include "jackdaw/security/principal_mapping.hpp"
#include "jackdaw/security/sasl.hpp"
#include "jackdaw/security/web_tokens.hpp"

namespace jackdaw::security {

struct login_policy {
  std::string listener;
  // As the client is told them; empty: nobody logs in here.
  std::vector<std::string> mechanisms;
  std::vector<std::string> left_out;  // mechanisms that the settings name and that aren't served
  password_map users;                 // by PLAIN
  // By these mechanisms of SCRAM users get in here, and TLS hides passwords: such a user may say the password by PLAIN.
  std::vector<metadata::scram_mechanism> stored_for_plain;
  // On a controller's listener, the user by which this node logs in to other controllers by SCRAM. All nodes have the
  // same, so it can be checked before there is a leader, from whom the cluster's users are known.
  std::map<metadata::scram_user, metadata::scram_credential> controllers;
  token_rules tokens;  // by OAUTHBEARER
  std::optional<gssapi_policy> gssapi;
  std::string gssapi_problem;  // why GSSAPI is disabled although the settings enable it
  principal_mapping certificates;
  // How long a login lasts, by mechanism (KIP-368); none or 0: as long as the connection.
  std::map<std::string, std::int64_t, std::less<>> longest_ms;

  bool serves(std::string_view mechanism) const noexcept {
    return std::find(mechanisms.begin(), mechanisms.end(), mechanism) != mechanisms.end();
  }
};

// "listener.name.internal.plain.sasl.jaas.config"
std::string key_of_modules(const listener_config& l, std::string_view mechanism);
// What is said of a mechanism on a listener: by a setting, else by `jaas`, which is what the file has that
// java.security.auth.login.config names; there an entry for one listener goes before the one for all. Empty: nothing
// is.
result<jaas_modules> login_modules(const broker_config& config, const listener_config& l, std::string_view mechanism,
                                   const jaas_entries& jaas);

// One for each listener of `config`. Salts are made of `secret`, which nobody else knows. Errors name the setting.
result<std::vector<login_policy>> login_policies(const broker_config& config, const jaas_entries& jaas,
                                                 std::string_view secret = {});

// GSSAPI is in the default of sasl.enabled.mechanisms, so a listener can have it without using it. This removes it from
// the policy, and fails if no other mechanism remains.
result<void> disable_gssapi(login_policy& policy, std::string reason);

// The name and password with which this node logs in to others, options of the login modules that also name the users
// of its own listener. Nothing: there are none.
std::optional<std::pair<std::string, std::string>> own_login(const jaas_modules& modules);

}  // namespace jackdaw::security
