// The YAML keys that the parser and the printer share.
#pragma once

#include <string_view>
#include <utility>

#include "jackdaw/admin/manifest.hpp"

namespace jackdaw::admin {

inline constexpr manifest_section all_manifest_sections[] = {manifest_section::cluster, manifest_section::topics,
                                                             manifest_section::users,   manifest_section::acls,
                                                             manifest_section::quotas,  manifest_section::schemas};

// The cluster resource has no name, and is written as `cluster: true`.
inline constexpr std::pair<std::string_view, metadata::resource_type> acl_resource_keys[] = {
    {"topic", metadata::resource_type::topic},
    {"group", metadata::resource_type::group},
    {"transactionalId", metadata::resource_type::transactional_id},
    {"delegationToken", metadata::resource_type::delegation_token},
    {"userResource", metadata::resource_type::user}};

struct quota_entity_key {
  std::string_view type;
  std::string_view name_key;
  std::string_view default_key;
};
inline constexpr quota_entity_key quota_entity_keys[] = {
    {"user", "user", "defaultUser"}, {"client-id", "clientId", "defaultClientId"}, {"ip", "ip", "defaultIp"}};

struct schema_format {
  schema::schema_type type;
  std::string_view name;
  std::string_view extension;
};
inline constexpr schema_format schema_formats[] = {{schema::schema_type::avro, "avro", ".avsc"},
                                                   {schema::schema_type::protobuf, "protobuf", ".proto"},
                                                   {schema::schema_type::json, "json-schema", ".json"}};

}  // namespace jackdaw::admin
