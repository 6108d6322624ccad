// The schema registry for commands that also work on a cluster without one.
#pragma once

#include "schemas/registry_client.hpp"

namespace jackdaw::cli {

// Like connect_registry. If the user has specified no registry, the default address is optional.
registry_client connect_optional_registry(const context& ctx);

// Sends one request with `probe` before the first use. If no registry responds to it, no subject exists, and every
// other request fails immediately.
registry_client optional_registry(registry_client probe, registry_client registry);

}  // namespace jackdaw::cli
