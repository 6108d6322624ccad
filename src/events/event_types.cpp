// The table of event types. Names and phrases are interfaces: operators search and alert on them.
#include "jackdaw/events/event.hpp"

namespace jackdaw::events {
namespace type_table {

using enum event_type;
using enum permission;

// One broker failure changes thousands of partitions alike, whereas each admin change is of interest.
constexpr log_policy admin{200, true};
constexpr log_policy nodes{200, true};
constexpr log_policy groups{50, false};
constexpr log_policy partitions{12, false};

constexpr bool warning = true;

constexpr type_info rows[] = {
    {topic_created, "topic_created", "Topic created", admin},
    {topic_deleted, "topic_deleted", "Topic deleted", admin},
    {partitions_added, "partitions_added", "Partitions added", admin},
    {records_deleted, "records_deleted", "Records deleted", admin},
    {remote_data_deleted, "remote_data_deleted", "Remote data deleted", admin},
    {records_produced, "records_produced", "Records produced from the console", admin},
    {transaction_aborted, "transaction_aborted", "Transaction aborted by an administrator", admin},
    {transaction_committed, "transaction_committed", "Transaction committed by an administrator", admin},
    {producer_fenced, "producer_fenced", "Producer fenced from the console", admin, alter},
    {config_changed, "config_changed", "Config changed", admin, describe_configs},
    {feature_changed, "feature_changed", "Feature level changed", admin},
    {quota_changed, "quota_changed", "Quota changed", admin, describe_configs},
    {acl_created, "acl_created", "ACL created", admin},
    {acl_deleted, "acl_deleted", "ACL deleted", admin},
    {credential_set, "credential_set", "User credential set", admin},
    {credential_deleted, "credential_deleted", "User credential deleted", admin},
    {token_created, "token_created", "Delegation token created", admin, alter},
    {token_renewed, "token_renewed", "Delegation token renewed", admin, alter},
    {token_removed, "token_removed", "Delegation token removed", admin, alter},
    {schema_registered, "schema_registered", "Schema registered", admin},
    {schema_deleted, "schema_deleted", "Schema deleted", admin},
    {schema_config_changed, "schema_config_changed", "Schema config changed", admin, describe_configs},
    {offsets_reset, "offsets_reset", "Group offsets reset", admin},
    {offsets_deleted, "offsets_deleted", "Group offsets deleted", admin},
    {group_deleted, "group_deleted", "Group deleted", admin},
    {rebalance_started, "rebalance_started", "Group rebalance started", groups},
    {rebalance_completed, "rebalance_completed", "Group rebalance completed", groups},
    {controller_elected, "controller_elected", "Active controller elected", nodes},
    {voter_added, "voter_added", "Quorum voter added", nodes},
    {voter_removed, "voter_removed", "Quorum voter removed", nodes},
    {broker_registered, "broker_registered", "Broker registered", nodes},
    {broker_unfenced, "broker_unfenced", "Broker unfenced", nodes},
    {broker_fenced, "broker_fenced", "Broker fenced", nodes, describe, warning},
    {broker_unreachable, "broker_unreachable", "Broker unreachable", nodes, describe, warning},
    {broker_reachable, "broker_reachable", "Broker reachable again", nodes},
    {broker_shutting_down, "broker_shutting_down", "Broker controlled shutdown started", nodes},
    {broker_stopped, "broker_stopped", "Broker controlled shutdown completed", nodes},
    {broker_unregistered, "broker_unregistered", "Broker unregistered", nodes},
    {reassignment_started, "reassignment_started", "Partition reassignment started", partitions},
    {reassignment_completed, "reassignment_completed", "Partition reassignment completed", partitions},
    {reassignment_cancelled, "reassignment_cancelled", "Partition reassignment cancelled", partitions},
    {auto_balance_started, "auto_balance_started", "Automatic balancing started", nodes},
    {auto_balance_paused, "auto_balance_paused", "Automatic balancing paused", nodes},
    {auto_balance_completed, "auto_balance_completed", "Automatic balancing completed", nodes},
    {auto_balance_stopped, "auto_balance_stopped", "Automatic balancing stopped", nodes},
    {self_healing_started, "self_healing_started", "Self-healing started", nodes},
    {self_healing_move_started, "self_healing_move_started", "Self-healing move started", partitions},
    {self_healing_move_cancelled, "self_healing_move_cancelled", "Self-healing move cancelled", partitions},
    {self_healing_paused, "self_healing_paused", "Self-healing paused", nodes},
    {self_healing_stalled, "self_healing_stalled", "Self-healing stalled", nodes, describe, warning},
    {self_healing_completed, "self_healing_completed", "Self-healing completed", nodes},
    {self_healing_stopped, "self_healing_stopped", "Self-healing stopped", nodes},
    {leader_changed, "leader_changed", "Partition leader changed", partitions},
    {unclean_election, "unclean_election", "Unclean leader election", partitions, describe, warning},
    {isr_shrunk, "isr_shrunk", "ISR shrunk", partitions},
    {isr_expanded, "isr_expanded", "ISR expanded", partitions},
    {under_min_isr, "under_min_isr", "Partition under min ISR", partitions, describe, warning},
    {min_isr_restored, "min_isr_restored", "Partition min ISR restored", partitions},
    {partition_offline, "partition_offline", "Partition offline", partitions, describe, warning},
    {partition_online, "partition_online", "Partition online", partitions},
    {log_truncated, "log_truncated", "Log truncated", partitions},
    {corrupt_records_found, "corrupt_records_found", "Corrupt records found", partitions, describe, warning},
    {corrupt_records_repaired, "corrupt_records_repaired", "Corrupt records repaired", partitions},
    {corrupt_records_discarded, "corrupt_records_discarded", "Corrupt records discarded", admin, describe, warning},
    {backup_transaction_aborted, "backup_transaction_aborted", "Transaction aborted at the end of a backup", admin,
     describe, warning},
    {link_created, "link_created", "Cluster link created", admin},
    {link_changed, "link_changed", "Cluster link changed", admin},
    {link_deleted, "link_deleted", "Cluster link deleted", admin},
    {link_failing, "link_failing", "Cluster link failing", admin, describe, warning},
    {link_lagging, "link_lagging", "Cluster link lagging", admin, describe, warning},
    {link_recovered, "link_recovered", "Cluster link recovered", admin},
    {mirror_started, "mirror_started", "Mirror started", admin},
    {mirror_stopped, "mirror_stopped", "Mirror stopped", admin, describe, warning},
    {mirror_promoted, "mirror_promoted", "Mirror promoted", admin},
    {mirror_records_skipped, "mirror_records_skipped", "Mirror skipped records", admin, describe, warning},
    {events_dropped, "events_dropped", "Events dropped", admin, describe, warning},
};

}  // namespace type_table

std::span<const type_info> all_types() noexcept { return type_table::rows; }

const type_info& info_of(event_type type) noexcept { return all_types()[static_cast<std::size_t>(type)]; }

}  // namespace jackdaw::events
