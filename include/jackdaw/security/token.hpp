// The secret that goes with a delegation token (KIP-48): whoever has it logs in by SCRAM, with the token's id as the
// name.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::security {

// Raw bytes, the same on each broker that has the same delegation.token.secret.key. An imported cluster uses Kafka's
// HMAC-SHA-512 of the ID. Other clusters replace its last bytes with the ID, which is a UUID.
std::string token_hmac(const metadata::image& image, std::string_view secret_key, std::string_view token_id);
// Empty if no token has this HMAC. In an imported cluster, it computes the HMAC of every token.
std::optional<std::string> token_of_hmac(const metadata::image& image, std::string_view secret_key,
                                         std::string_view hmac);
// With what a client logs in that has the token: this is its password, the id its name.
std::string password_of_token(std::string_view hmac);
// Whether it is what clients log in with: the HMAC in base64.
bool is_password_of_token(const metadata::image& image, std::string_view secret_key, std::string_view token_id,
                          std::string_view password);
// What a login proves the possession of: its password is the HMAC in base64. Takes some milliseconds.
metadata::scram_credential credential_of_token(metadata::scram_mechanism mechanism, std::string_view hmac,
                                               std::string salt);

}  // namespace jackdaw::security
