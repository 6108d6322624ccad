// An extension of ApiVersions with which a node reports whether it knows an active controller. ApiVersions carries it
// because every listener answers that API immediately, even before the node is ready.
#pragma once

#include <cstdint>
#include <optional>

#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/software_name.hpp"

namespace jackdaw::protocol {

// Empty in the request, and one byte in the response.
inline constexpr std::uint32_t controller_status_tag = 10001;
inline constexpr std::int16_t controller_status_version = 3;

enum class controller_status : std::uint8_t {
  absent = 0,
  known = 1,
  absent_since_startup = 2,  // the node does not serve clients yet
};

inline api_versions_request controller_status_request() {
  api_versions_request request;
  request.client_software_name = own_software_name;
  request.client_software_version = "unknown";
  request.unknown_tags.add({controller_status_tag, {}});
  return request;
}

// Nothing if the node does not support the extension.
inline std::optional<controller_status> controller_status_of(const api_versions_response& response) {
  const auto* tag = response.unknown_tags.find(controller_status_tag);
  if (tag == nullptr || tag->value.empty()) return std::nullopt;
  const auto status = static_cast<controller_status>(tag->value.front());
  if (status > controller_status::absent_since_startup) return std::nullopt;
  return status;
}

}  // namespace jackdaw::protocol
