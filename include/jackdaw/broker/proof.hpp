// The ways to authenticate that are not a SASL mechanism. The `proof` of a caller holds one of them, or the name of a
// SASL mechanism.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace jackdaw::broker {

enum class proof_type : std::uint8_t { certificate, password, bearer_token, oidc, delegation_token };

std::string proof_of(proof_type type);
// Empty for a SASL mechanism, and for a caller that has not authenticated.
std::optional<proof_type> proof_type_of(std::string_view proof) noexcept;

}  // namespace jackdaw::broker
