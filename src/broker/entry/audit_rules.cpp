#include "audit_rules.hpp"

#include <algorithm>
#include <array>

#include "api_index.hpp"
#include "jackdaw/broker/http_audit.hpp"
#include "jackdaw/broker/proof.hpp"
#include "jackdaw/metadata/records.hpp"

namespace jackdaw::broker {
namespace audit_classes {

using enum protocol::api_key;

// clang-format off
constexpr protocol::api_key creations[] = {
    create_topics, create_acls, create_delegation_token, add_raft_voter};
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
    unregister_broker, remove_raft_voter, delete_share_group_offsets, unregister_controller, revoke_delegation_tokens};
constexpr protocol::api_key routine[] = {
    api_versions, sasl_handshake, list_offsets, offset_for_leader_epoch, describe_producers, describe_quorum,
    describe_cluster, describe_statistics, describe_cluster_links, envelope, get_replica_log_info,
    read_share_group_state};
constexpr std::string_view registry_words[] = {
    "subjects", "schemas", "ids", "guids", "versions", "schema", "config", "mode", "compatibility", "referencedby",
    "types", "contexts", "metadata", "tags", "v1", "id", "version"};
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

audit::outcome audit_outcome_of(protocol::error_code error) noexcept {
  switch (error) {
    case protocol::error_code::none: return audit::outcome::success;
    case protocol::error_code::topic_authorization_failed:
    case protocol::error_code::group_authorization_failed:
    case protocol::error_code::cluster_authorization_failed:
    case protocol::error_code::transactional_id_authorization_failed:
    case protocol::error_code::delegation_token_authorization_failed:
    case protocol::error_code::delegation_token_request_not_allowed:
    case protocol::error_code::delegation_token_owner_mismatch:
    case protocol::error_code::unsupported_sasl_mechanism:
    case protocol::error_code::illegal_sasl_state: return audit::outcome::denied;
    default: return audit::outcome::failed;
  }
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

std::string_view audit_type_of_config(std::int8_t config_resource_type) noexcept {
  switch (static_cast<metadata::config_resource>(config_resource_type)) {
    case metadata::config_resource::topic: return "topic";
    case metadata::config_resource::group: return "group";
    case metadata::config_resource::broker: return "broker";
    case metadata::config_resource::broker_logger: return "broker_logger";
    case metadata::config_resource::client_metrics: return "client_metrics";
  }
  return "unknown";
}

registry_route registry_route_of(std::string_view method, std::span<const std::string> segments) {
  constexpr std::size_t segments_max = 8;
  registry_route route{std::string(method) + ' '};
  std::string_view previous;
  for (const std::string_view segment : segments.first(std::min(segments.size(), segments_max))) {
    const bool is_subject = previous == "subjects" || previous == "config" || previous == "mode";
    const bool is_schema = previous == "ids" || previous == "guids";
    if (is_subject || is_schema) {
      route.resource_type = is_subject ? "subject" : "schema";
      route.resource_name = segment;
    }
    const bool is_word = !is_subject && !is_schema && std::ranges::count(audit_classes::registry_words, segment) != 0;
    previous = is_word ? segment : std::string_view("*");
    route.operation.append("/").append(previous);
  }
  if (segments.empty()) route.operation += '/';
  return route;
}

}  // namespace jackdaw::broker
