#include "jackdaw/broker/log_component.hpp"

namespace jackdaw::broker {
namespace {

struct source_row {
  std::string_view path_part;
  log_component component;
};

// The first row whose part a path contains counts, so single files stand before their folder.
constexpr source_row sources[] = {
    {"/coordinator/active_coordinator", log_component::groups},
    {"/controller/broker_", log_component::nodes},
    {"/member/broker_", log_component::nodes},
    {"/quorum/broker_", log_component::nodes},
    {"/quorum/", log_component::quorum},
    {"/broker/state/", log_component::quorum},
    {"/broker/liveness/", log_component::quorum},
    {"/broker/controller/", log_component::quorum},
    {"/broker/coordinator/", log_component::quorum},
    {"/broker/member/", log_component::quorum},
    {"/partitions/storage/log_cleaner", log_component::compaction},
    {"/partitions/storage/log_repairer", log_component::replication},
    {"/partitions/replication/follower_", log_component::replication},
    {"/partitions/replication/partition_roles", log_component::replication},
    {"/partitions/replication/replica_", log_component::replication},
    {"/entry/isr_changes", log_component::replication},
    {"/partitions/", log_component::partitions},
    {"/tiering/", log_component::partitions},
    {"/broker/validation/", log_component::partitions},
    {"/links/", log_component::replication},
    {"/shares/", log_component::partitions},
    {"/views/", log_component::groups},
    {"/entry/quorum_outage", log_component::groups},
    {"/handlers/security/sasl", log_component::security},
    {"/entry/denials", log_component::security},
    {"/entry/refused_logins", log_component::security},
    {"/broker/audit/", log_component::requests},
    {"/handlers/", log_component::requests},
    {"/entry/", log_component::requests},
    {"/clients/", log_component::requests},
};

}  // namespace

log_component component_of(std::string_view source_file) noexcept {
  for (const auto& row : sources) {
    if (source_file.find(row.path_part) != std::string_view::npos) return row.component;
  }
  return log_component::server;
}

}  // namespace jackdaw::broker
