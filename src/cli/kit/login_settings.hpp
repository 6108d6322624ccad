// As whom the command line logs in, by the sasl.* settings that Kafka's tools have.
#pragma once

#include <map>
#include <string>

#include "jackdaw/base/result.hpp"
#include "jackdaw/net/client_options.hpp"
#include "jackdaw/security/kerberos.hpp"

namespace jackdaw::cli {

using client_settings = std::map<std::string, std::string, std::less<>>;

std::string setting_of(const client_settings& all, std::string_view key, std::string otherwise = {});

// The options of Krb5LoginModule, with the service name from either place. Reads no file.
result<security::kerberos_login> read_kerberos_login(const client_settings& all, const security::jaas_modules& modules);

// Fills in mechanism and identity. Errors name the setting, never a password.
result<void> read_login(const client_settings& all, net::client_security& to);

}  // namespace jackdaw::cli
