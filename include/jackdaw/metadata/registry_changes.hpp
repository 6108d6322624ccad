// The stored state of the schema registry. A `registry_change` is one committed change; replayed in their order they
// give the state (jackdaw/registry/registry_table.hpp). Types, levels and modes are the registry's own words ("AVRO",
// "FULL_TRANSITIVE", "IMPORT"). Subjects are named whole: "orders-value", or ":.sales:orders-value" in a context.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::metadata {

// ---- the parts of a schema: two schemas are the same only if all parts are

// Another subject's version that a schema's text refers to by `name`.
struct schema_reference {
  std::string name;
  std::string subject;  // as the user wrote it: without a context it is in the referring subject's
  std::int32_t version = 0;
  bool operator==(const schema_reference&) const = default;
};

struct schema_metadata {
  std::map<std::string, std::vector<std::string>> tags;  // by path in the schema; ascending, each once
  std::map<std::string, std::string> properties;
  std::vector<std::string> sensitive;  // properties; ascending, each once
  bool operator==(const schema_metadata&) const = default;
};

// A rule that clients carry out on data; the registry only keeps it.
struct schema_rule {
  std::string name;
  std::string doc;
  std::string kind;  // "CONDITION", "TRANSFORM"
  std::string mode;  // "WRITE", "UPGRADE" …
  std::string type;  // "CEL", "ENCRYPT" …
  std::vector<std::string> tags;
  std::map<std::string, std::string> params;
  std::string expr;
  std::string on_success;
  std::string on_failure;
  bool is_disabled = false;
  bool operator==(const schema_rule&) const = default;
};

struct schema_rule_set {
  std::vector<schema_rule> migration_rules;
  std::vector<schema_rule> domain_rules;
  std::vector<schema_rule> encoding_rules;
  bool operator==(const schema_rule_set&) const = default;
};

struct registered_schema {
  uuid guid;  // of everything below, so it is the same in every context
  std::string type;
  std::string text;  // canonical
  std::vector<schema_reference> references;
  std::optional<schema_metadata> metadata;
  std::optional<schema_rule_set> rule_set;
  bool operator==(const registered_schema&) const = default;
};

// ---- what was configured for a subject, a context or the whole registry

// A subject inherits each field that it does not set from its context, and the context from the registry.
struct registry_settings {
  std::optional<std::string> compatibility_level;
  std::optional<std::string> compatibility_group;  // only versions with the same value of this property are compared
  std::optional<bool> normalize;
  std::optional<bool> validate_fields;
  std::optional<std::string> alias;  // the subject that is meant by this one's name
  std::optional<schema_metadata> default_metadata;
  std::optional<schema_metadata> override_metadata;
  std::optional<schema_rule_set> default_rule_set;
  std::optional<schema_rule_set> override_rule_set;
  bool operator==(const registry_settings&) const = default;
};

// ---- changes

// A new version, or in import mode another schema for an old one.
struct subject_version_stored {
  std::string subject;
  std::int32_t version = 0;
  std::int32_t schema_id = 0;                       // counted in each context
  std::shared_ptr<const registered_schema> schema;  // null if the context has this id already
  timestamp_ms registered_at;
  bool is_deleted = false;  // softly; only in snapshots
  bool operator==(const subject_version_stored& other) const {
    const bool is_same_schema = schema == other.schema || (schema && other.schema && *schema == *other.schema);
    return is_same_schema && subject == other.subject && version == other.version && schema_id == other.schema_id &&
           registered_at == other.registered_at && is_deleted == other.is_deleted;
  }
};

struct subject_versions_deleted {
  std::string subject;
  std::vector<std::int32_t> versions;
  bool is_permanent = false;  // else requests for deleted versions can still read them
  bool operator==(const subject_versions_deleted&) const = default;
};

// `scope`: a subject, a context (":.sales:"), or empty for the whole registry. Without `settings` the old ones are
// removed.
struct registry_settings_stored {
  std::string scope;
  std::optional<registry_settings> settings;
  bool operator==(const registry_settings_stored&) const = default;
};
struct registry_mode_stored {
  std::string scope;
  std::optional<std::string> mode;
  bool operator==(const registry_mode_stored&) const = default;
};

// A context comes with its first version. A removed context keeps its count, so that no id is given twice.
struct registry_context_stored {
  std::string context;  // ".sales"; "." has the subjects that name none
  std::int32_t last_schema_id = 0;
  bool is_removed = false;
  bool operator==(const registry_context_stored&) const = default;
};

// A change of this subject didn't fit its state: no versions can be registered in it until it is deleted permanently.
// Only in snapshots: a node that replays the change sets the subject aside itself.
struct subject_set_aside {
  std::string subject;
  std::string why;
  bool operator==(const subject_set_aside&) const = default;
};

struct registry_change {
  std::variant<subject_version_stored, subject_versions_deleted, registry_settings_stored, registry_mode_stored,
               registry_context_stored, subject_set_aside>
      what;
  bool operator==(const registry_change&) const = default;
};

}  // namespace jackdaw::metadata
