// The default schema registry: one bootstrap host, on the port that its broker reports.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "jackdaw/admin/registry_client.hpp"
#include "jackdaw/net/http_client.hpp"
#include "kit/client_properties.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

// With a timeout, the transport sends only the request for the registry's cluster ID.
using registry_connector = std::function<std::unique_ptr<registry_transport>(
    net::web_address server, std::optional<std::chrono::milliseconds> probe_timeout)>;

// A host can run several clusters, so a registry is used only after its cluster ID has been compared with the
// brokers'. Sends nothing until the first request, and does not keep a reference to `ctx`.
registry_client discover_registry(const context& ctx, const registry_properties& properties,
                                  registry_connector connector, std::chrono::milliseconds probe_timeout);

// The default registry, for a command that must not slow down on a cluster without one. Requests fail with `not_found`
// if the bootstrap broker reports no registry listener, or if it cannot be described and no registry responds quickly.
// Uses the client of `ctx`, which must have the cluster's metadata, and must outlive the result.
registry_client connect_reported_registry(context& ctx);
registry_client discover_reported_registry(context& ctx, const registry_properties& properties,
                                           registry_connector connector);

}  // namespace jackdaw::cli
