// Which quota to set for a heavy client, and how far its counts can be trusted. Pure.
#pragma once

#include <optional>
#include <string>

#include "jackdaw/admin/usage.hpp"

namespace jackdaw::admin {

// Sets `suggested_quota` in all entries. It halves the dominant record rate of the total that the quota would limit, or
// limits request time if most of the load transfers no records. There is no suggestion if that total is light or
// uncertain, or if the quota would throttle every client.
void suggest_quotas(cluster_usage& usage);
std::string quota_command(const quota_suggestion& suggestion);

// The heaviest principal, if it has more than twice the load of any single client. Otherwise null.
const client_usage* find_distributed_load(const cluster_usage& usage);

// A sentence for the user, if clients are missing or their rates are too low.
std::optional<std::string> usage_accuracy_warning(const cluster_usage& usage);

}  // namespace jackdaw::admin
