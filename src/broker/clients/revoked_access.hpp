// Whether the credential that a caller authenticated with has been removed from the metadata.
#pragma once

#include <string_view>

#include "caller.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::broker {

// Empty if the caller still has access. A password change revokes nothing, so that running clients stay connected.
inline std::string_view revocation_reason(const metadata::image& image, const caller& from) {
  using enum metadata::scram_mechanism;
  if (!from.token_id.empty())
    return image.tokens().find(from.token_id) == nullptr ? "the delegation token has expired or was revoked" : "";
  const bool is_removed = from.is_scram_user && image.find_credential({from.identity.name, sha_256}) == nullptr &&
                          image.find_credential({from.identity.name, sha_512}) == nullptr;
  return is_removed ? "the user was removed" : "";
}

}  // namespace jackdaw::broker
