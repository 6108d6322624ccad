// Generates the OpenAPI 3.1 document from the route table.
#pragma once

#include "route.hpp"

namespace jackdaw::console {

inline constexpr std::string_view openapi_path = "/openapi.json";

std::string openapi_document(const route_table& routes);

}  // namespace jackdaw::console
