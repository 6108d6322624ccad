// What would lose records in an export, or prevent Kafka from starting. Pure.
#pragma once

#include <map>

#include "export_plan.hpp"
#include "jackdaw/log/log_directory.hpp"

namespace jackdaw::migration::exporting {

// Whether the metadata belongs to this node and is at least as complete as the node's own.
std::optional<finding> check_source(const export_source& from, const std::string& cluster_id);

// Kafka gets a static quorum if controller.quorum.voters is set, and a dynamic one otherwise.
findings check_quorum(const export_source& from, const uuid& metadata_directory);

std::optional<finding> check_directories(const metadata::image& image, broker_id self,
                                         const std::vector<uuid>& present);

// After a crash, Kafka elects the last leader without comparing the logs, and the other replicas truncate to it.
std::optional<finding> check_unsynced_records(const export_source& from, bool is_allowed);

// Kafka authorizes a broker's requests even to the controller in the same process.
std::optional<finding> check_controller_access(const metadata::image& image, const broker_config& config);

std::optional<finding> check_group_acls(const metadata::image& image);

std::optional<finding> check_schemas(const cluster_copy& copy);

std::optional<finding> check_partial_copy(const cluster_copy& copy);

// Kafka would accept writes to a mirror, and would never complete the transactions that are open in it.
std::optional<finding> check_mirrors(const metadata::image& image);

// Unlike Jackdaw, Kafka does not create an internal topic with fewer replicas than configured.
std::optional<finding> check_replication_factors(const metadata::image& image, const broker_config& config);

// `local_starts` has the first local offset of this broker's tiered partitions.
std::optional<finding> check_tiered(const metadata::image& image, broker_id self,
                                    const std::map<log::topic_partition, offset>& local_starts);

}  // namespace jackdaw::migration::exporting
