// One function for each api that this broker answers. Each takes the request and answers it, now or later.
#pragma once

#include "entry/request.hpp"
#include "entry/shard_state.hpp"

namespace jackdaw::broker {

// cluster: what clients ask before they send data
void handle_api_versions(request_ptr r);
void handle_sasl_handshake(request_ptr r);
task<> handle_sasl_authenticate(request_ptr r);
task<> handle_metadata(request_ptr r);
task<> handle_describe_cluster(request_ptr r);
task<> handle_describe_topic_partitions(request_ptr r);
task<> handle_find_coordinator(request_ptr r);
task<> handle_describe_quorum(request_ptr r);

void handle_join_group(request_ptr r);
void handle_sync_group(request_ptr r);
void handle_heartbeat(request_ptr r);
void handle_leave_group(request_ptr r);
void handle_offset_commit(request_ptr r);
void handle_offset_fetch(request_ptr r);
void handle_offset_delete(request_ptr r);
void handle_list_groups(request_ptr r);
// `answer` names all groups of the cluster; the client gets those that this broker coordinates.
void answer_own_groups(request& r, bytes_view answer);
void handle_describe_groups(request_ptr r);
void handle_consumer_group_describe(request_ptr r);
void handle_consumer_group_heartbeat(request_ptr r);
void handle_streams_group_heartbeat(request_ptr r);
void handle_streams_group_describe(request_ptr r);
void handle_streams_group_topology_description_update(request_ptr r);
void handle_delete_groups(request_ptr r);

// the schema registry's REST interface, its rights included
task<> handle_schema_registry(request_ptr r);
// Whether any broker may answer the call: it only reads, and doesn't ask for the newest state.
bool may_be_answered_anywhere(const request& r);

// data
void handle_produce(request_ptr r);
void handle_fetch(request_ptr r);
void handle_init_producer_id(request_ptr r);
// Whether the producer is only idempotent, not transactional: then any broker answers it.
bool has_no_transactional_id(const request& r);

// transactions
void handle_add_partitions_to_txn(request_ptr r);
void handle_add_offsets_to_txn(request_ptr r);
void handle_txn_offset_commit(request_ptr r);
void handle_end_txn(request_ptr r);
void handle_write_txn_markers(request_ptr r);
void handle_describe_transactions(request_ptr r);
void handle_list_transactions(request_ptr r);
void answer_own_transactions(request& r, bytes_view answer);  // as answer_own_groups()

// offsets and partitions
task<> handle_list_offsets(request_ptr r);
task<> handle_offset_for_leader_epoch(request_ptr r);
task<> handle_delete_records(request_ptr r);
task<> handle_discard_corrupt_records(request_ptr r);
task<> handle_describe_producers(request_ptr r);
task<> handle_describe_log_dirs(request_ptr r);
task<> handle_alter_replica_log_dirs(request_ptr r);

// topics and configs
void handle_create_topics(request_ptr r);
void handle_delete_topics(request_ptr r);
void handle_create_partitions(request_ptr r);
task<> handle_describe_configs(request_ptr r);
void handle_alter_configs(request_ptr r);
void handle_incremental_alter_configs(request_ptr r);
// Whether the request alters something that the controller doesn't answer for: loggers, which each broker has for
// itself, or settings of another broker, which are refused.
bool has_part_for_this_broker(const request& r);
void handle_list_config_resources(request_ptr r);

// client quotas
void handle_describe_client_quotas(request_ptr r);
void handle_alter_client_quotas(request_ptr r);

// leaders and replicas of partitions; the cluster's features and brokers
task<> handle_elect_leaders(request_ptr r);
void handle_alter_partition_reassignments(request_ptr r);
task<> handle_list_partition_reassignments(request_ptr r);
void handle_update_features(request_ptr r);
void handle_unregister_broker(request_ptr r);
void handle_describe_user_scram_credentials(request_ptr r);
void handle_alter_user_scram_credentials(request_ptr r);
void handle_create_delegation_token(request_ptr r);
task<> handle_renew_delegation_token(request_ptr r);
task<> handle_expire_delegation_token(request_ptr r);
void handle_describe_delegation_token(request_ptr r);
void handle_revoke_delegation_tokens(request_ptr r);
void handle_revoke_sessions(request_ptr r);
// Whether the client hasn't proved who it is, or only by a delegation token (KIP-48).
bool may_not_use_tokens(const request& r);
void handle_describe_acls(request_ptr r);
void handle_create_acls(request_ptr r);
void handle_delete_acls(request_ptr r);

// statistics for the console
void handle_describe_statistics(request_ptr r);
bool asks_for_local_statistics(const request& r);

// metrics of clients
task<> handle_get_telemetry_subscriptions(request_ptr r);
task<> handle_push_telemetry(request_ptr r);

// nodes: what other nodes of the cluster ask
void handle_broker_registration(request_ptr r);
void handle_broker_heartbeat(request_ptr r);
void handle_alter_partition(request_ptr r);
void handle_assign_replicas_to_dirs(request_ptr r);
task<> handle_fetch_group_state(request_ptr r);
task<> handle_prepare_handover(request_ptr r);
task<> handle_import_metadata(request_ptr r);
void handle_allocate_producer_ids(request_ptr r);

// voters of the metadata quorum
task<> handle_add_raft_voter(request_ptr r);
task<> handle_recover_quorum(request_ptr r);
task<> handle_remove_raft_voter(request_ptr r);
task<> handle_update_raft_voter(request_ptr r);
task<> handle_get_replica_log_info(request_ptr r);
task<> handle_unregister_controller(request_ptr r);

}  // namespace jackdaw::broker
