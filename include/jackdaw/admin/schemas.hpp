// Schema registry operations. A rejected request throws a failure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/admin/registry_client.hpp"
#include "jackdaw/admin/schema_references.hpp"
#include "jackdaw/admin/schema_text.hpp"
#include "jackdaw/protocol/schema_id.hpp"
#include "jackdaw/schema/schema.hpp"

namespace jackdaw::admin {

struct registered_schema {
  std::int32_t id = 0;
  schema::schema_ptr schema;
};
// Fetches and parses a schema and everything that it references.
registered_schema find_schema(registry_client& registry, std::int32_t id,
                              const schema::memory_charge& charge = schema::no_charge);
// The ID in the default context, which is the one that records use. Only a GUID costs a request.
std::int32_t find_schema_id(registry_client& registry, const protocol::schema_id& named);

struct subject_version {
  std::string subject;
  std::int32_t version = 0;
  std::int32_t id = 0;
  std::string type;  // AVRO, PROTOBUF or JSON
  std::string schema;
  std::vector<schema_reference> references;
};
subject_version read_subject_version(const boost::json::value& response);
// `version` is a number, which can be soft-deleted, or "latest".
subject_version fetch_version(registry_client& registry, const std::string& subject, const std::string& version);
// In ascending order.
std::vector<std::int32_t> list_version_numbers(registry_client& registry, const std::string& subject,
                                               bool with_deleted = false);

// The optional members describe the latest version. Other registries do not report them.
struct subject_summary {
  std::string subject;
  std::optional<std::int32_t> version = {};
  std::optional<std::int32_t> id = {};
  std::optional<std::string> type = {};
};
// Covers all contexts and transfers no schemas. `is_deleted` lists the soft-deleted subjects instead.
std::vector<subject_summary> list_subjects(registry_client& registry, bool is_deleted);

struct schema_candidate {
  schema::schema_type type = schema::schema_type::avro;
  std::string schema;
  std::vector<schema_reference> references = {};
  bool must_normalize = false;
};

struct schema_verdict {
  bool is_compatible = false;
  incompatibility why;
};
// With an empty `version`, the subject's compatibility level selects the versions to check against.
schema_verdict check_schema(registry_client& registry, const std::string& subject, const std::string& version,
                            const schema_candidate& candidate);
failure unfit(const std::string& subject, const incompatibility& why);

// Returns the new version, or the existing one that has this schema.
subject_version register_schema(registry_client& registry, const std::string& subject,
                                const schema_candidate& candidate);

// Deletes one version, or all if `version` is empty. Returns `version`, with "latest" resolved to its number.
std::string delete_versions(registry_client& registry, const std::string& subject, const std::string& version,
                            bool is_permanent);

// The scope of a setting is a subject, a context such as ":.sales:", or empty for the whole registry.
enum class registry_setting : std::uint8_t { level, mode };
// The effective value, which can be inherited.
std::string fetch_setting(registry_client& registry, registry_setting what, const std::string& scope);
// A null level is removed without affecting the rest of the scope's configuration.
void change_setting(registry_client& registry, registry_setting what, const std::string& scope,
                    const std::optional<std::string>& value);
// For the level, this deletes the scope's entire configuration.
void delete_setting(registry_client& registry, registry_setting what, const std::string& scope);

}  // namespace jackdaw::admin
