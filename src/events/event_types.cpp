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

constexpr std::span<const resource_field> on_cluster;
constexpr resource_field on_topic[] = {{"topic", "topic"}};
constexpr resource_field on_group[] = {{"topic", "topic"}, {"group", "group"}};
constexpr resource_field on_subject[] = {{"topic", "topic"}, {"subject", "subject"}};
constexpr resource_field on_link[] = {{"topic", "topic"}, {"link", "link"}};
constexpr resource_field on_transactional_id[] = {{"transactional_id", "transactional_id"}};
constexpr resource_field on_feature[] = {{"feature", "feature"}};
constexpr resource_field on_user[] = {{"user", "user"}};
constexpr resource_field on_token[] = {{"delegation_token", "token_id"}};
constexpr resource_field on_broker[] = {{"broker", "broker"}};
constexpr resource_field on_voter[] = {{"controller", "voter"}};
constexpr resource_field on_acl[] = {{"", "resource"}};
constexpr resource_field on_quota[] = {{"user", "quota_user"}, {"client_id", "quota_client_id"}, {"ip", "quota_ip"}};
constexpr resource_field on_config[] = {{"topic", "topic"},
                                        {"group", "group"},
                                        {"broker", "resource", "broker:"},
                                        {"client_metrics", "resource", "client-metrics:"}};

constexpr bool warning = true;

constexpr type_info rows[] = {
    {topic_created, "topic_created", "Topic created", admin, on_topic},
    {topic_deleted, "topic_deleted", "Topic deleted", admin, on_topic},
    {partitions_added, "partitions_added", "Partitions added", admin, on_topic},
    {records_deleted, "records_deleted", "Records deleted", admin, on_topic},
    {remote_data_deleted, "remote_data_deleted", "Remote data deleted", admin, on_topic},
    {records_produced, "records_produced", "Records produced from the console", admin, on_topic},
    {transaction_aborted, "transaction_aborted", "Transaction aborted by an administrator", admin, on_topic},
    {transaction_committed, "transaction_committed", "Transaction committed by an administrator", admin, on_topic},
    {producer_fenced, "producer_fenced", "Producer fenced from the console", admin, on_transactional_id, alter},
    {config_changed, "config_changed", "Config changed", admin, on_config, describe_configs},
    {feature_changed, "feature_changed", "Feature level changed", admin, on_feature},
    {quota_changed, "quota_changed", "Quota changed", admin, on_quota, describe_configs},
    {acl_created, "acl_created", "ACL created", admin, on_acl},
    {acl_deleted, "acl_deleted", "ACL deleted", admin, on_acl},
    {credential_set, "credential_set", "User credential set", admin, on_user},
    {credential_deleted, "credential_deleted", "User credential deleted", admin, on_user},
    {token_created, "token_created", "Delegation token created", admin, on_token, alter},
    {token_renewed, "token_renewed", "Delegation token renewed", admin, on_token, alter},
    {token_removed, "token_removed", "Delegation token removed", admin, on_token, alter},
    {schema_registered, "schema_registered", "Schema registered", admin, on_subject},
    {schema_deleted, "schema_deleted", "Schema deleted", admin, on_subject},
    {schema_config_changed, "schema_config_changed", "Schema config changed", admin, on_subject, describe_configs},
    {offsets_reset, "offsets_reset", "Group offsets reset", admin, on_group},
    {offsets_deleted, "offsets_deleted", "Group offsets deleted", admin, on_group},
    {group_deleted, "group_deleted", "Group deleted", admin, on_group},
    {rebalance_started, "rebalance_started", "Group rebalance started", groups, on_group},
    {rebalance_completed, "rebalance_completed", "Group rebalance completed", groups, on_group},
    {controller_elected, "controller_elected", "Active controller elected", nodes, on_cluster},
    {voter_added, "voter_added", "Quorum voter added", nodes, on_voter},
    {voter_removed, "voter_removed", "Quorum voter removed", nodes, on_voter},
    {broker_registered, "broker_registered", "Broker registered", nodes, on_broker},
    {broker_unfenced, "broker_unfenced", "Broker unfenced", nodes, on_broker},
    {broker_fenced, "broker_fenced", "Broker fenced", nodes, on_broker, describe, warning},
    {broker_unreachable, "broker_unreachable", "Broker unreachable", nodes, on_broker, describe, warning},
    {broker_reachable, "broker_reachable", "Broker reachable again", nodes, on_broker},
    {follower_slow, "follower_slow", "Follower slow", nodes, on_broker, describe, warning},
    {follower_recovered, "follower_recovered", "Follower no longer slow", nodes, on_broker},
    {broker_excluded, "broker_excluded", "Broker excluded", nodes, on_broker, describe, warning},
    {broker_readmitted, "broker_readmitted", "Broker no longer excluded", nodes, on_broker},
    {broker_shutting_down, "broker_shutting_down", "Broker controlled shutdown started", nodes, on_broker},
    {broker_stopped, "broker_stopped", "Broker controlled shutdown completed", nodes, on_broker},
    {broker_unregistered, "broker_unregistered", "Broker unregistered", nodes, on_broker},
    {reassignment_started, "reassignment_started", "Partition reassignment started", partitions, on_topic},
    {reassignment_completed, "reassignment_completed", "Partition reassignment completed", partitions, on_topic},
    {reassignment_cancelled, "reassignment_cancelled", "Partition reassignment cancelled", partitions, on_topic},
    {auto_balance_started, "auto_balance_started", "Automatic balancing started", nodes, on_cluster},
    {auto_balance_paused, "auto_balance_paused", "Automatic balancing paused", nodes, on_cluster},
    {auto_balance_completed, "auto_balance_completed", "Automatic balancing completed", nodes, on_cluster},
    {auto_balance_stopped, "auto_balance_stopped", "Automatic balancing stopped", nodes, on_cluster},
    {self_healing_started, "self_healing_started", "Self-healing started", nodes, on_cluster},
    {self_healing_move_started, "self_healing_move_started", "Self-healing move started", partitions, on_topic},
    {self_healing_move_cancelled, "self_healing_move_cancelled", "Self-healing move cancelled", partitions, on_topic},
    {self_healing_paused, "self_healing_paused", "Self-healing paused", nodes, on_cluster},
    {self_healing_stalled, "self_healing_stalled", "Self-healing stalled", nodes, on_cluster, describe, warning},
    {self_healing_completed, "self_healing_completed", "Self-healing completed", nodes, on_cluster},
    {self_healing_stopped, "self_healing_stopped", "Self-healing stopped", nodes, on_cluster},
    {leader_changed, "leader_changed", "Partition leader changed", partitions, on_topic},
    {unclean_election, "unclean_election", "Unclean leader election", partitions, on_topic, describe, warning},
    {isr_shrunk, "isr_shrunk", "ISR shrunk", partitions, on_topic},
    {isr_expanded, "isr_expanded", "ISR expanded", partitions, on_topic},
    {under_min_isr, "under_min_isr", "Partition under min ISR", partitions, on_topic, describe, warning},
    {min_isr_restored, "min_isr_restored", "Partition min ISR restored", partitions, on_topic},
    {partition_offline, "partition_offline", "Partition offline", partitions, on_topic, describe, warning},
    {partition_online, "partition_online", "Partition online", partitions, on_topic},
    {log_truncated, "log_truncated", "Log truncated", partitions, on_topic},
    {corrupt_records_found, "corrupt_records_found", "Corrupt records found", partitions, on_topic, describe, warning},
    {corrupt_records_repaired, "corrupt_records_repaired", "Corrupt records repaired", partitions, on_topic},
    {corrupt_records_discarded, "corrupt_records_discarded", "Corrupt records discarded", admin, on_topic, describe,
     warning},
    {backup_transaction_aborted, "backup_transaction_aborted", "Transaction aborted at the end of a backup", admin,
     on_topic, describe, warning},
    {hanging_transaction_aborted, "hanging_transaction_aborted", "Hanging transaction aborted", admin, on_topic,
     describe, warning},
    {link_created, "link_created", "Cluster link created", admin, on_link},
    {link_changed, "link_changed", "Cluster link changed", admin, on_link},
    {link_deleted, "link_deleted", "Cluster link deleted", admin, on_link},
    {link_failing, "link_failing", "Cluster link failing", admin, on_link, describe, warning},
    {link_lagging, "link_lagging", "Cluster link lagging", admin, on_link, describe, warning},
    {link_recovered, "link_recovered", "Cluster link recovered", admin, on_link},
    {mirror_started, "mirror_started", "Mirror started", admin, on_link},
    {mirror_stopped, "mirror_stopped", "Mirror stopped", admin, on_link, describe, warning},
    {mirror_promoted, "mirror_promoted", "Mirror promoted", admin, on_link},
    {mirror_records_skipped, "mirror_records_skipped", "Mirror skipped records", admin, on_link, describe, warning},
    {events_dropped, "events_dropped", "Events dropped", admin, on_cluster, describe, warning},
};

}  // namespace type_table

std::span<const type_info> all_types() noexcept { return type_table::rows; }

const type_info& info_of(event_type type) noexcept { return all_types()[static_cast<std::size_t>(type)]; }

}  // namespace jackdaw::events
