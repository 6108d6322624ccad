#pragma once

#include <string_view>

namespace jackdaw::protocol {

// In the ApiVersions requests of Jackdaw's own nodes, links and tools. Any client can send it, so it enables protocol
// extensions but grants no permission.
inline constexpr std::string_view own_software_name = "jackdaw";

constexpr bool is_node_software(std::string_view name, std::string_view version) noexcept {
  return name == own_software_name && version == "node";
}

}  // namespace jackdaw::protocol
