// The extensions of the REST API for cluster links.
#pragma once

#include <string_view>

namespace jackdaw::registry {

// With this query parameter set to true, a request ignores modes and aliases, and a registration keeps its ID and
// version but never replaces anything. A link thus needs no IMPORT mode, which would block other clients and could
// outlast a crash. It is ignored for callers that are subject to ACLs.
inline constexpr std::string_view mirror_parameter = "jackdaw.mirror";

// The controller sets this query parameter, and ignores the client's, while a link has a registry URL. New schemas then
// get IDs far above the source's.
inline constexpr std::string_view linked_parameter = "jackdaw.linked";

}  // namespace jackdaw::registry
