#include "api_table.hpp"

#include <algorithm>
#include <array>

#include "entry/api_index.hpp"
#include "entry/envelope.hpp"
#include "handlers.hpp"

namespace jackdaw::broker {
namespace {

using protocol::api_key;

namespace rows {  // where operations and resources go by their bare names

using enum acl_operation;
using resource_type::cluster;
using resource_type::group;
using resource_type::topic;
using resource_type::transactional_id;

constexpr access or_on_cluster(acl_operation what, access a) {
  a.or_on_cluster = what;
  return a;
}
constexpr access if_absent(acl_operation what, access a) {
  a.if_absent = what;
  return a;
}

constexpr api_entry row(api_key key, std::int16_t first, std::int16_t last, void (*handle)(request_ptr),
                        access_list needs) {
  return {key, first, last, handle, first, needs};
}

constexpr api_entry node_row(api_key key, std::int16_t first, std::int16_t last, void (*handle)(request_ptr)) {
  return {key, first, last, handle, first, {{cluster_action, cluster}}, audience::nodes};
}

constexpr api_entry part_row(api_key key, void (*handle)(request_ptr)) {
  return {key, 0, 0, handle, 0, {}, audience::parts};
}

// Apis that the active controller answers. One is repeatable if it only reads, or if a second execution does no harm.
constexpr api_entry by_controller(api_entry e) {
  e.by = answerer::controller;
  return e;
}
constexpr api_entry by_coordinator(api_entry e) {
  e.by = answerer::coordinator;
  return e;
}
constexpr api_entry only_for(audience callers, api_entry e) {
  e.callers = callers;
  return e;
}
constexpr api_entry repeatable(api_entry e) {
  e.is_repeatable = true;
  return e;
}
constexpr api_entry idempotent(api_entry e) {
  e.is_idempotent = true;
  return e;
}
constexpr api_entry on_both(api_entry e) {
  e.is_for_controllers = true;
  return e;
}
constexpr api_entry unless(bool (*stays_here)(const request&), api_entry e) {
  e.stays_here = stays_here;
  return e;
}

constexpr api_entry in_parts(void (*answer_own_part)(request&, bytes_view), api_entry e) {
  e.answer_own_part = answer_own_part;
  return e;
}

constexpr api_entry with_addition(access needed, api_entry e) {
  e.addition = needed;
  return e;
}

constexpr api_entry api_rows[] = {
    {api_key::produce, 3, 13, handle_produce, 0, {{write, topic}, {write, transactional_id}}},
    row(api_key::fetch, 4, 18, handle_fetch, {{read, topic}, {cluster_action, cluster}}),
    row(api_key::list_offsets, 1, 11, spawned<handle_list_offsets>, {{describe, topic}}),
    row(api_key::metadata, 0, 13, spawned<handle_metadata>,
        {{describe, topic}, {create, topic}, {create, cluster}, {describe, cluster}}),
    by_coordinator(row(api_key::offset_commit, 2, 10, handle_offset_commit, {{read, group}, {read, topic}})),
    repeatable(
        by_coordinator(row(api_key::offset_fetch, 1, 10, handle_offset_fetch, {{describe, group}, {describe, topic}}))),
    row(api_key::find_coordinator, 0, 6, spawned<handle_find_coordinator>,
        {{describe, group}, {describe, transactional_id}, {cluster_action, cluster}}),
    by_coordinator(row(api_key::join_group, 0, 9, handle_join_group, {{read, group}})),
    repeatable(by_coordinator(row(api_key::heartbeat, 0, 4, handle_heartbeat, {{read, group}}))),
    by_coordinator(row(api_key::leave_group, 0, 5, handle_leave_group, {{read, group}})),
    by_coordinator(row(api_key::sync_group, 0, 5, handle_sync_group, {{read, group}})),
    with_addition({describe, topic}, repeatable(by_coordinator(row(api_key::describe_groups, 0, 6,
                                                                   handle_describe_groups, {{describe, group}})))),
    in_parts(answer_own_groups, repeatable(by_coordinator(row(api_key::list_groups, 0, 5, handle_list_groups,
                                                              {{describe, cluster}, {describe, group}})))),
    on_both(row(api_key::sasl_handshake, 0, 1, handle_sasl_handshake, {})),
    on_both(row(api_key::api_versions, 0, 5, handle_api_versions, {})),
    on_both(by_controller(row(api_key::create_topics, 2, 7, handle_create_topics,
                              {or_on_cluster(create, {create, topic}), {describe_configs, topic}}))),
    on_both(
        by_controller(row(api_key::delete_topics, 1, 6, handle_delete_topics, {if_absent(describe, {remove, topic})}))),
    row(api_key::delete_records, 0, 2, spawned<handle_delete_records>, {{remove, topic}}),
    unless(has_no_transactional_id,
           by_coordinator(row(api_key::init_producer_id, 0, 5, handle_init_producer_id,
                              {{write, transactional_id}, {idempotent_write, cluster}, {write, topic}}))),
    row(api_key::offset_for_leader_epoch, 2, 4, spawned<handle_offset_for_leader_epoch>,
        {or_on_cluster(cluster_action, {describe, topic})}),
    by_coordinator(row(api_key::add_partitions_to_txn, 0, 5, handle_add_partitions_to_txn,
                       {{write, transactional_id}, {write, topic}, {cluster_action, cluster}})),
    by_coordinator(
        row(api_key::add_offsets_to_txn, 0, 4, handle_add_offsets_to_txn, {{write, transactional_id}, {read, group}})),
    by_coordinator(row(api_key::end_txn, 0, 5, handle_end_txn, {{write, transactional_id}})),
    row(api_key::write_txn_markers, 1, 2, handle_write_txn_markers, {{alter, cluster}, {cluster_action, cluster}}),
    by_coordinator(row(api_key::txn_offset_commit, 0, 6, handle_txn_offset_commit,
                       {{write, transactional_id}, {read, group}, {read, topic}})),
    on_both(row(api_key::describe_acls, 1, 3, handle_describe_acls, {{describe, cluster}})),
    on_both(idempotent(by_controller(row(api_key::create_acls, 1, 3, handle_create_acls, {{alter, cluster}})))),
    on_both(by_controller(row(api_key::delete_acls, 1, 3, handle_delete_acls, {{alter, cluster}}))),
    on_both(row(api_key::describe_configs, 1, 4, spawned<handle_describe_configs>,
                {{describe_configs, topic}, {describe_configs, group}, {describe_configs, cluster}})),
    unless(has_part_for_this_broker,
           on_both(idempotent(by_controller(row(api_key::alter_configs, 0, 2, handle_alter_configs,
                                                {{alter_configs, topic}, {alter_configs, cluster}}))))),
    row(api_key::alter_replica_log_dirs, 1, 2, spawned<handle_alter_replica_log_dirs>, {{alter, cluster}}),
    with_addition({describe, cluster},
                  row(api_key::describe_log_dirs, 1, 5, spawned<handle_describe_log_dirs>, {{describe, cluster}})),
    on_both(row(api_key::sasl_authenticate, 0, 2, spawned<handle_sasl_authenticate>, {})),
    on_both(by_controller(row(api_key::create_partitions, 0, 3, handle_create_partitions, {{alter, topic}}))),
    unless(may_not_use_tokens,
           by_controller(row(api_key::create_delegation_token, 1, 3, handle_create_delegation_token, {}))),
    unless(may_not_use_tokens,
           by_controller(row(api_key::renew_delegation_token, 1, 2, spawned<handle_renew_delegation_token>, {}))),
    unless(may_not_use_tokens,
           by_controller(row(api_key::expire_delegation_token, 1, 2, spawned<handle_expire_delegation_token>, {}))),
    row(api_key::describe_delegation_token, 1, 3, handle_describe_delegation_token, {}),
    by_coordinator(row(api_key::delete_groups, 0, 3, handle_delete_groups, {{remove, group}})),
    on_both(by_controller(row(api_key::elect_leaders, 0, 2, spawned<handle_elect_leaders>, {{alter, cluster}}))),
    unless(has_part_for_this_broker,
           on_both(idempotent(
               by_controller(row(api_key::incremental_alter_configs, 0, 1, handle_incremental_alter_configs,
                                 {{alter_configs, topic}, {alter_configs, group}, {alter_configs, cluster}}))))),
    on_both(by_controller(
        row(api_key::alter_partition_reassignments, 0, 1, handle_alter_partition_reassignments, {{alter, cluster}}))),
    on_both(repeatable(by_controller(row(api_key::list_partition_reassignments, 0, 0,
                                         spawned<handle_list_partition_reassignments>, {{describe, cluster}})))),
    by_coordinator(row(api_key::offset_delete, 0, 0, handle_offset_delete, {{remove, group}, {read, topic}})),
    row(api_key::describe_client_quotas, 0, 1, handle_describe_client_quotas, {{describe_configs, cluster}}),
    on_both(idempotent(by_controller(
        row(api_key::alter_client_quotas, 0, 1, handle_alter_client_quotas, {{alter_configs, cluster}})))),
    on_both(row(api_key::describe_user_scram_credentials, 0, 0, handle_describe_user_scram_credentials,
                {{describe, cluster}})),
    on_both(by_controller(
        row(api_key::alter_user_scram_credentials, 0, 0, handle_alter_user_scram_credentials, {{alter, cluster}}))),
    on_both(repeatable(
        by_controller(row(api_key::describe_quorum, 0, 2, spawned<handle_describe_quorum>, {{describe, cluster}})))),
    node_row(api_key::alter_partition, 2, 3, handle_alter_partition),
    on_both(by_controller(row(api_key::update_features, 0, 2, handle_update_features, {{alter, cluster}}))),
    node_row(api_key::envelope, 0, 0, handle_envelope),
    with_addition({describe, cluster},
                  on_both(row(api_key::describe_cluster, 0, 2, spawned<handle_describe_cluster>, {}))),
    row(api_key::describe_producers, 0, 0, spawned<handle_describe_producers>, {{read, topic}}),
    node_row(api_key::broker_registration, 0, 4, handle_broker_registration),
    node_row(api_key::broker_heartbeat, 0, 1, handle_broker_heartbeat),
    on_both(by_controller(row(api_key::unregister_broker, 0, 0, handle_unregister_broker, {{alter, cluster}}))),
    repeatable(by_coordinator(row(api_key::describe_transactions, 0, 0, handle_describe_transactions,
                                  {{describe, transactional_id}, {describe, topic}}))),
    in_parts(answer_own_transactions,
             repeatable(by_coordinator(
                 row(api_key::list_transactions, 0, 2, handle_list_transactions, {{describe, transactional_id}})))),
    repeatable(by_controller(node_row(api_key::allocate_producer_ids, 0, 0, handle_allocate_producer_ids))),
    by_coordinator(row(api_key::consumer_group_heartbeat, 0, 1, handle_consumer_group_heartbeat,
                       {{read, group}, {describe, topic}})),
    repeatable(by_coordinator(row(api_key::consumer_group_describe, 0, 1, handle_consumer_group_describe,
                                  {{describe, group}, {describe, topic}}))),
    row(api_key::get_telemetry_subscriptions, 0, 0, spawned<handle_get_telemetry_subscriptions>, {}),
    row(api_key::push_telemetry, 0, 0, spawned<handle_push_telemetry>, {}),
    repeatable(by_controller(node_row(api_key::assign_replicas_to_dirs, 0, 0, handle_assign_replicas_to_dirs))),
    row(api_key::list_config_resources, 0, 1, handle_list_config_resources, {{describe_configs, cluster}}),
    row(api_key::describe_topic_partitions, 0, 0, spawned<handle_describe_topic_partitions>, {{describe, topic}}),
    repeatable(by_coordinator(
        row(api_key::share_group_heartbeat, 1, 1, handle_share_group_heartbeat, {{read, group}, {describe, topic}}))),
    repeatable(by_coordinator(
        row(api_key::share_group_describe, 1, 1, handle_share_group_describe, {{describe, group}, {describe, topic}}))),
    row(api_key::share_fetch, 1, 2, handle_share_fetch, {{read, group}, {read, topic}}),
    row(api_key::share_acknowledge, 1, 2, handle_share_acknowledge, {{read, group}, {read, topic}}),
    on_both(by_controller(row(api_key::add_raft_voter, 0, 1, spawned<handle_add_raft_voter>, {{alter, cluster}}))),
    on_both(
        by_controller(row(api_key::remove_raft_voter, 0, 0, spawned<handle_remove_raft_voter>, {{alter, cluster}}))),
    node_row(api_key::update_raft_voter, 0, 0, spawned<handle_update_raft_voter>),
    repeatable(by_coordinator(node_row(api_key::read_share_group_state, 0, 0, handle_read_share_group_state))),
    repeatable(by_coordinator(node_row(api_key::write_share_group_state, 0, 1, handle_write_share_group_state))),
    by_coordinator(row(api_key::streams_group_heartbeat, 0, 1, handle_streams_group_heartbeat,
                       {{read, group}, {describe, topic}, {create, cluster}, {create, topic}})),
    repeatable(by_coordinator(row(api_key::streams_group_describe, 0, 1, handle_streams_group_describe,
                                  {{describe, group}, {describe, topic}}))),
    repeatable(by_coordinator(row(api_key::describe_share_group_offsets, 0, 1, handle_describe_share_group_offsets,
                                  {{describe, group}, {describe, topic}}))),
    by_coordinator(row(api_key::alter_share_group_offsets, 0, 0, handle_alter_share_group_offsets,
                       {{read, group}, {read, topic}})),
    by_coordinator(row(api_key::delete_share_group_offsets, 0, 0, handle_delete_share_group_offsets,
                       {{remove, group}, {read, topic}})),
    by_coordinator(row(api_key::streams_group_topology_description_update, 0, 0,
                       handle_streams_group_topology_description_update, {{read, group}})),
    on_both(repeatable(by_controller(
        row(api_key::unregister_controller, 0, 0, spawned<handle_unregister_controller>, {{alter, cluster}})))),
    unless(may_be_answered_anywhere,
           by_controller(part_row(api_key::call_schema_registry, spawned<handle_schema_registry>))),
    node_row(api_key::get_replica_log_info, 0, 0, spawned<handle_get_replica_log_info>),
    on_both({api_key::recover_quorum, 0, 0, spawned<handle_recover_quorum>, 0, {{alter, cluster}}, audience::recovery}),
    repeatable(by_controller(node_row(api_key::alter_remote_logs, 0, 0, handle_alter_remote_logs))),
    node_row(api_key::import_metadata, 0, 0, spawned<handle_import_metadata>),
    unless(asks_for_local_statistics,
           repeatable(by_coordinator({api_key::describe_statistics,
                                      0,
                                      0,
                                      handle_describe_statistics,
                                      0,
                                      {{describe, topic}, {describe, group}, {describe, cluster}},
                                      audience::parts}))),
    only_for(audience::tools,
             row(api_key::alter_cluster_link, 0, 0, spawned<handle_alter_cluster_link>, {{alter, cluster}})),
    only_for(audience::tools, row(api_key::describe_cluster_links, 0, 0, spawned<handle_describe_cluster_links>,
                                  {{describe, cluster}, {cluster_action, cluster}})),
    only_for(audience::parts,
             by_controller(row(api_key::update_cluster_link, 0, 0, handle_update_cluster_link, {{alter, cluster}}))),
    only_for(audience::parts,
             by_coordinator(row(api_key::mirror_offsets, 0, 0, handle_mirror_offsets, {{alter, cluster}}))),
    only_for(audience::parts,
             repeatable(by_coordinator(node_row(api_key::fetch_group_state, 0, 0, spawned<handle_fetch_group_state>)))),
    node_row(api_key::sample_logs, 0, 0, spawned<handle_sample_logs>),
    only_for(audience::parts,
             idempotent(by_controller(node_row(api_key::revoke_sessions, 0, 0, handle_revoke_sessions)))),
    only_for(audience::tools, idempotent(by_controller(row(api_key::revoke_delegation_tokens, 0, 0,
                                                           handle_revoke_delegation_tokens, {{alter, cluster}})))),
    node_row(api_key::prepare_handover, 0, 0, spawned<handle_prepare_handover>),
};

}  // namespace rows
using rows::api_rows;

constexpr bool ascending() {
  return std::is_sorted(std::begin(api_rows), std::end(api_rows),
                        [](const auto& a, const auto& b) { return a.key < b.key; });
}
static_assert(ascending());

constexpr auto api_rows_by_index = [] {
  std::array<const api_entry*, api_index_count> table{};
  for (const auto& entry : api_rows) table[api_index_of(entry.key)] = &entry;
  return table;
}();

}  // namespace

std::span<const api_entry> answered_apis() noexcept { return api_rows; }

const api_entry* find_answered_api(std::int16_t key) noexcept {
  const auto index = api_index_of(static_cast<api_key>(key));
  return index < api_index_count ? api_rows_by_index[index] : nullptr;
}

}  // namespace jackdaw::broker
