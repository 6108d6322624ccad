#include "audit_rules.hpp"

#include <algorithm>

#include "clients/caller.hpp"
#include "jackdaw/broker/http_audit.hpp"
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
constexpr protocol::api_key deletions[] = {
    delete_topics, delete_records, delete_acls, expire_delegation_token, delete_groups, offset_delete,
    unregister_broker, remove_raft_voter, delete_share_group_offsets, unregister_controller, revoke_delegation_tokens};
constexpr protocol::api_key routine[] = {
    api_versions, sasl_handshake, list_offsets, offset_for_leader_epoch, add_partitions_to_txn, describe_producers,
    describe_quorum, describe_cluster, describe_statistics, describe_cluster_links};
constexpr std::string_view registry_words[] = {
    "subjects", "schemas", "ids", "guids", "versions", "schema", "config", "mode", "compatibility", "referencedby",
    "types", "contexts", "metadata", "tags", "v1", "id", "version"};
// clang-format on

bool lists(std::span<const protocol::api_key> keys, protocol::api_key key) noexcept {
  return std::find(keys.begin(), keys.end(), key) != keys.end();
}

}  // namespace audit_classes

audit_class audit_class_of(protocol::api_key key) noexcept {
  using protocol::api_key;
  if (key == api_key::produce) return {audit::activity::create, false};
  if (key == api_key::fetch || key == api_key::share_fetch) return {audit::activity::read, false};
  if (audit_classes::lists(audit_classes::creations, key)) return {audit::activity::create, true};
  if (audit_classes::lists(audit_classes::updates, key)) return {audit::activity::update, true};
  if (audit_classes::lists(audit_classes::deletions, key)) return {audit::activity::remove, true};
  return {};
}

bool is_routine_between_nodes(protocol::api_key key) noexcept {
  return audit_classes::lists(audit_classes::routine, key);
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
  if (proof == "a certificate") return "mTLS";
  if (proof == "OpenID Connect") return "OIDC";
  if (proof == "a password") return "Basic";
  if (proof == bearer_proof) return "Bearer";
  return proof == token_proof ? "DelegationToken" : proof;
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
