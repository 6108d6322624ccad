// A Jackdaw extension of DescribeLogDirs. If the request has this tagged field, so does each tiered partition in the
// response: an int64 with its size in tiered storage.
#pragma once

#include <cstdint>

namespace jackdaw::protocol {

inline constexpr std::uint32_t remote_size_tag = 10001;

}  // namespace jackdaw::protocol
