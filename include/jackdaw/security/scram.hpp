// The arithmetic of SCRAM (RFC 5802): what is stored of a password, and what a client proves with it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/metadata/credential_records.hpp"

namespace jackdaw::security {

// Takes some milliseconds, by intention: the more, the longer who steals credentials needs to find the password.
std::string salted_password_of(metadata::scram_mechanism mechanism, std::string_view password, std::string_view salt,
                               std::int32_t iterations);
metadata::scram_credential credential_of(metadata::scram_mechanism mechanism, std::string_view salted_password,
                                         std::string salt, std::int32_t iterations);

// Whether `stored` was made of this password. Takes those milliseconds, too.
bool is_password_of(metadata::scram_mechanism mechanism, const metadata::scram_credential& stored,
                    std::string_view password);

// A user's credentials: none, or one for each mechanism.
using stored_passwords = std::vector<std::pair<metadata::scram_mechanism, metadata::scram_credential>>;
// Takes as long for a user who has none, so that nobody learns which names exist.
bool is_password_of_one(const stored_passwords& stored, std::string_view password);
// Changes when the password does: for checked_passwords.
std::string digest_of_stored(const stored_passwords& stored);

}  // namespace jackdaw::security
