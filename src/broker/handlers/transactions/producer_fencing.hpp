// The error for a producer that was replaced by a newer one with its transactional id.
#pragma once

#include <cstdint>

#include "jackdaw/protocol/error_codes.hpp"

namespace jackdaw::broker {

// PRODUCER_FENCED from version `since` of the request on; older versions don't know this error (KIP-588).
constexpr protocol::error_code fenced_as_of(std::int16_t since, std::int16_t version,
                                            protocol::error_code code) noexcept {
  using protocol::error_code;
  return code == error_code::producer_fenced && version < since ? error_code::invalid_producer_epoch : code;
}

}  // namespace jackdaw::broker
