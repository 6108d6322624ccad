// The verbs of `cluster` that have a file of their own.
#pragma once

#include "jackdaw/admin/partition_health.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_cluster_log_dirs(command noun, context& ctx);
void add_cluster_explain(command noun, context& ctx);
void add_cluster_events(command noun, context& ctx);
void add_cluster_report(command noun, context& ctx);
void add_cluster_features(command noun, context& ctx);
void add_cluster_drain(command noun, context& ctx);
void add_cluster_decommission(command noun, context& ctx);
void add_cluster_check_migration(command noun, context& ctx);

// For people: a paragraph each; for scripts: a row for each partition.
void print_findings(const context& ctx, const std::vector<partition_finding>& all);

}  // namespace jackdaw::cli
