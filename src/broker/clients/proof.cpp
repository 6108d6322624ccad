#include "jackdaw/broker/proof.hpp"

#include <iterator>

#include "caller.hpp"

namespace jackdaw::broker {
namespace {

// Indexed by proof_type.
constexpr std::string_view proof_texts[] = {"a certificate", "a password", bearer_proof, oidc_proof, token_proof};
static_assert(std::size(proof_texts) == static_cast<std::size_t>(proof_type::delegation_token) + 1);

}  // namespace

std::string proof_of(proof_type type) { return std::string(proof_texts[static_cast<std::size_t>(type)]); }

std::optional<proof_type> proof_type_of(std::string_view proof) noexcept {
  for (std::size_t i = 0; i < std::size(proof_texts); ++i)
    if (proof_texts[i] == proof) return static_cast<proof_type>(i);
  return std::nullopt;
}

}  // namespace jackdaw::broker
