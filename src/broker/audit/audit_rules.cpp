#include "audit_rules.hpp"

#include <array>

#include "entry/api_index.hpp"
#include "jackdaw/broker/http_audit.hpp"
#include "jackdaw/broker/proof.hpp"

namespace jackdaw::broker {
namespace audit_classes {

using enum protocol::api_key;

// clang-format off
constexpr protocol::api_key creations[] = {
    create_topics, create_acls, create_delegation_token, add_raft_voter, restore_topic, create_restored_topic};
constexpr protocol::api_key updates[] = {
    write_txn_markers, alter_configs, alter_replica_log_dirs, create_partitions, renew_delegation_token, elect_leaders,
    incremental_alter_configs, alter_partition_reassignments, alter_client_quotas, alter_user_scram_credentials,
    update_features, alter_share_group_offsets, recover_quorum, import_metadata, alter_cluster_link,
    update_cluster_link, mirror_offsets};
// Nodes send these routinely, but so can any principal with CLUSTER_ACTION. SampleLogs sets which backups are kept.
constexpr protocol::api_key updates_by_nodes[] = {
    alter_partition, broker_registration, broker_heartbeat, allocate_producer_ids, assign_replicas_to_dirs,
    update_raft_voter, write_share_group_state, alter_remote_logs, sample_logs, prepare_handover};
constexpr protocol::api_key deletions[] = {
    delete_topics, delete_records, delete_acls, expire_delegation_token, delete_groups, offset_delete,
    unregister_broker, remove_raft_voter, delete_share_group_offsets, unregister_controller, revoke_delegation_tokens,
    discard_corrupt_records};
constexpr protocol::api_key routine[] = {
    api_versions, sasl_handshake, list_offsets, offset_for_leader_epoch, describe_producers, describe_quorum,
    describe_cluster, describe_statistics, describe_cluster_links, envelope, get_replica_log_info,
    read_share_group_state};
// clang-format on

constexpr auto by_index = [] {
  std::array<audit_class, api_index_count> table{};
  table[api_index_of(produce)].action = audit::activity::create;
  for (const auto key : {fetch, share_fetch}) table[api_index_of(key)].action = audit::activity::read;
  for (const auto key : creations) table[api_index_of(key)] = {.action = audit::activity::create, .is_change = true};
  for (const auto key : updates) table[api_index_of(key)] = {.action = audit::activity::update, .is_change = true};
  for (const auto key : deletions) table[api_index_of(key)] = {.action = audit::activity::remove, .is_change = true};
  for (const auto key : updates_by_nodes) table[api_index_of(key)].action = audit::activity::update;
  for (const auto key : routine) table[api_index_of(key)].is_routine = true;
  return table;
}();

}  // namespace audit_classes

audit_class audit_class_of(protocol::api_key key) noexcept {
  const auto index = api_index_of(key);
  return index < api_index_count ? audit_classes::by_index[index] : audit_class{};
}

audit::outcome audit_outcome_of_status(int status) noexcept {
  if (status == 401 || status == 403) return audit::outcome::denied;
  return status >= 400 ? audit::outcome::failed : audit::outcome::success;
}

audit::activity audit_activity_of(std::string_view method, bool is_change) noexcept {
  if (!is_change) return audit::activity::other;
  if (method == "DELETE") return audit::activity::remove;
  return method == "POST" ? audit::activity::create : audit::activity::update;
}

std::string_view audit_mechanism_of(std::string_view proof) noexcept {
  const auto type = proof_type_of(proof);
  if (!type) return proof;
  switch (*type) {
    case proof_type::certificate: return "mTLS";
    case proof_type::password: return "Basic";
    case proof_type::bearer_token: return "Bearer";
    case proof_type::oidc: return "OIDC";
    case proof_type::delegation_token: return "DelegationToken";
  }
  return proof;
}

std::string_view audit_type_of(metadata::resource_type type) noexcept {
  switch (type) {
    case metadata::resource_type::topic: return "topic";
    case metadata::resource_type::group: return "group";
    case metadata::resource_type::transactional_id: return "transactional_id";
    case metadata::resource_type::delegation_token: return "delegation_token";
    case metadata::resource_type::user: return "user";
    default: return "cluster";
  }
}

}  // namespace jackdaw::broker
