// Hashes and encodings that logins are made of, by OpenSSL.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/base/base64.hpp"
#include "jackdaw/metadata/credential_records.hpp"

namespace jackdaw::security {

// By the hash of a mechanism. Results are raw bytes.
std::string hash_of(metadata::scram_mechanism mechanism, std::string_view text);
std::string hmac_of(metadata::scram_mechanism mechanism, std::string_view key, std::string_view text);

// Takes as long whatever differs, so that nobody finds a secret letter by letter. Lengths may show.
bool are_same_secrets(std::string_view a, std::string_view b) noexcept;

}  // namespace jackdaw::security
