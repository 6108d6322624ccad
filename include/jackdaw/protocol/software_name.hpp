#pragma once

#include <string_view>

namespace jackdaw::protocol {

// In the ApiVersions requests of Jackdaw's own nodes, links and tools. Any client can send it, so it enables protocol
// extensions but grants no permission.
inline constexpr std::string_view own_software_name = "jackdaw";

}  // namespace jackdaw::protocol
