// A Jackdaw extension of DescribeLogDirs. If the request has this tagged field, so does each log directory in the
// response that is on a block device: the device number as decimal text.
#pragma once

#include <cstdint>
#include <string>

#include "jackdaw/protocol/tagged_fields.hpp"

namespace jackdaw::protocol {

inline constexpr std::uint32_t block_device_tag = 10'002;

// Empty if the broker reported none.
inline std::string block_device_in(const tagged_fields& tags) {
  const auto* field = tags.find(block_device_tag);
  return field != nullptr ? std::string(as_text(field->value)) : std::string();
}

}  // namespace jackdaw::protocol
