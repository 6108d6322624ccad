// The schema registry for commands that also work on a cluster without one.
#pragma once

#include "jackdaw/protocol/schema_id.hpp"
#include "schemas/registry_client.hpp"

namespace jackdaw::cli {

// Like connect_registry. If the user has specified no registry, the default address is optional.
registry_client connect_optional_registry(const context& ctx);
// The same for a write, where an unreachable registry must not hide a subject.
registry_client connect_import_registry(context& ctx);

// Call it before text is written without a specified format. Throws if the topic's subject for one of the parts has a
// schema, because the text would break its consumers. The client must have the cluster's metadata.
void reject_default_format(context& ctx, const std::string& topic, const std::vector<protocol::record_part>& parts);

// Sends one request with `probe` before the first use. If no registry responds to it, no subject exists, and every
// other request fails immediately.
registry_client optional_registry(registry_client probe, registry_client registry);

}  // namespace jackdaw::cli
