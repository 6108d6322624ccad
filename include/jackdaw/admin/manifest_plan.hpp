// Compares a manifest with a cluster. Pure, and O(n log n) in the number of resources.
#pragma once

#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/manifest.hpp"

namespace jackdaw::admin {

// The manifest's schema is registered, but not as the latest version.
struct superseded_schema {
  std::int32_t version = 0;
  std::int32_t latest = 0;
};

struct cluster_snapshot {
  cluster_resources resources;
  std::map<std::string, uuid> topic_ids;
  // By topic: the values that it inherits, for the keys that the plan depends on.
  std::map<std::string, config_map> inherited;
  // Empty if the cluster does not support ACLs, or if the manifest manages neither ACLs nor users.
  std::optional<access_rules> access;
  std::map<std::string, superseded_schema> superseded_schemas;
  std::vector<std::string> reserved_topics;  // claimed and undeclared, and so absent from `resources`
  std::int64_t min_replication_factor = 1;   // read only if the manifest lowers a replication factor
};

struct apply_options {
  bool prune = false;
  bool update_passwords = false;
  bool keep_layout = false;
  std::optional<std::string> caller = {};  // a principal; empty if it is unknown
  bool is_token_caller = false;
};

enum class diff_action : char { add = '+', change = '~', remove = '-' };

struct diff_entry {
  diff_action action = diff_action::change;
  std::string label;
  std::vector<std::string> details = {};
  std::vector<std::string> risks = {};  // each requires confirmation
};

struct manifest_plan {
  // In this order, so that no mix of old and new configs loses records that the final configs keep. The first step
  // overrides the cluster-wide defaults that are about to change, and the last one removes those overrides.
  std::map<std::string, std::vector<config_change>> topic_configs;
  std::vector<config_change> cluster_configs;
  std::map<std::string, std::vector<config_change>> temporary_override_removals;

  std::map<std::string, topic_spec> new_topics;
  std::map<std::string, std::int32_t> partition_counts;
  std::map<std::string, std::int32_t> replication_factors;
  std::map<std::string, uuid> deleted_topics;
  mechanisms_by_user passwords;  // the credentials to create or replace
  mechanisms_by_user deleted_credentials;
  mechanisms_by_user deleted_users;
  std::vector<metadata::acl> new_acls;                                          // DENY first
  std::vector<metadata::acl> deleted_acls;                                      // DENY last
  std::map<quota_target, std::map<std::string, std::optional<double>>> quotas;  // no value: removed
  std::map<std::string, std::optional<std::string>> compatibility_levels;       // no value: removed
  std::vector<std::pair<std::string, schema_candidate>> new_schemas;            // referenced subjects first
  std::vector<std::string> deleted_subjects;                                    // referenced subjects last

  std::vector<diff_entry> diff;
  std::vector<std::string> acl_risks;  // of the ACL changes together; each requires confirmation
  std::vector<std::string> notes;
  // A plan with either must not be executed.
  std::vector<std::string> errors;    // the manifest is invalid
  std::vector<std::string> blockers;  // the cluster's state or the caller's permissions prevent a change

  bool empty() const noexcept { return diff.empty(); }
  bool needs_confirmation() const;
};

manifest_plan plan_manifest(const manifest& desired, const cluster_snapshot& cluster, const apply_options& options);
// The diff and a summary line.
std::string format_plan(const manifest_plan& plan);
// Without reserved topics and subjects, and without the defaults that the cluster stores by itself.
cluster_resources exportable_resources(cluster_resources resources);

}  // namespace jackdaw::admin
