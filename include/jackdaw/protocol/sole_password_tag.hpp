// Jackdaw's empty tagged field in an AlterUserScramCredentials request. It makes the controller reject the change of a
// user whose password is in a node's configuration. Kafka's clients can give such a user a SCRAM credential too.
#pragma once

#include <cstdint>

namespace jackdaw::protocol {

inline constexpr std::uint32_t sole_password_tag = 10'000;

}  // namespace jackdaw::protocol
