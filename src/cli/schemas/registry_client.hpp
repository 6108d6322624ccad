// Connects to a schema registry over HTTP.
#pragma once

#include <string>

#include "jackdaw/admin/registry_client.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

// By --registry, JACKDAW_REGISTRY or --config; else the default registry.
registry_client connect_registry(const context& ctx);
// The registry of the cluster that `ctx` connects to. `probe_timeout` limits the request for its cluster ID.
registry_client connect_default_registry(const context& ctx, const std::string& probe_timeout);
// Another one: by `urls`, with commas between them, and the client properties of its own in `config`, if that isn't
// empty.
registry_client connect_registry(const context& ctx, const std::string& urls, const std::string& config);

}  // namespace jackdaw::cli
