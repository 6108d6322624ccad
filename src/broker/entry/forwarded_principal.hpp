// The principal of an Envelope, with its groups (docs/development/formats/forwarding.md).
#pragma once

#include <optional>
#include <vector>

#include "clients/caller.hpp"
#include "jackdaw/base/bytes.hpp"

namespace jackdaw::broker {

// Without groups, this is Kafka's format. With groups, it has its own version, so that no reader can authorize the
// caller without them.
std::vector<std::byte> encode_forwarded_principal(const caller& from);
// The result has no token ID.
std::optional<authenticated_identity> decode_forwarded_principal(bytes_view bytes);

}  // namespace jackdaw::broker
