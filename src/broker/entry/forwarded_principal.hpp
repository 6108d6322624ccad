// The principal of an Envelope, with its groups (docs/development/formats/forwarding.md).
#pragma once

#include <optional>
#include <vector>

#include "clients/caller.hpp"
#include "jackdaw/base/bytes.hpp"

namespace jackdaw::broker {

// Without groups, this is Kafka's format. With groups, it has a version that release 0.2.0 rejects, so that no node
// authorizes the caller without them.
std::vector<std::byte> encode_forwarded_principal(const caller& from);
// The result has no token ID.
std::optional<authenticated_identity> decode_forwarded_principal(bytes_view bytes);

}  // namespace jackdaw::broker
