// Compares a manifest with a cluster. Pure, and O(n log n) in the number of resources.
#pragma once

#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/manifest.hpp"

namespace jackdaw::admin {

struct cluster_snapshot {
  cluster_resources resources;
  std::map<std::string, uuid> topic_ids;
  // By topic: the values that it inherits, for the keys that the plan depends on.
  std::map<std::string, config_map> inherited;
  // Empty if the cluster does not support ACLs, or if the manifest manages neither ACLs nor users.
  std::optional<access_rules> access;
  std::vector<std::string> notes;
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
  std::vector<config_change> cluster_configs;
  std::map<std::string, topic_spec> new_topics;
  std::map<std::string, std::vector<config_change>> topic_configs;
  std::map<std::string, std::int32_t> partition_counts;
  std::map<std::string, std::int32_t> replication_factors;
  std::map<std::string, uuid> deleted_topics;
  std::map<std::string, std::set<metadata::scram_mechanism>> passwords;  // the mechanisms that the user must have
  std::vector<std::pair<std::string, metadata::scram_mechanism>> deleted_credentials;
  std::vector<std::string> deleted_users;
  std::vector<metadata::acl> new_acls;
  std::vector<metadata::acl> deleted_acls;
  std::map<quota_target, std::map<std::string, std::optional<double>>> quotas;  // no value: removed
  std::map<std::string, std::optional<std::string>> compatibility_levels;       // no value: removed
  std::vector<std::pair<std::string, schema_candidate>> new_schemas;            // referenced subjects first
  std::vector<std::string> deleted_subjects;                                    // referenced subjects last

  std::vector<diff_entry> diff;
  std::vector<std::string> notes;
  std::vector<std::string> errors;  // a plan with errors must not be executed

  bool empty() const noexcept { return diff.empty(); }
  bool needs_confirmation() const;
};

manifest_plan plan_manifest(const manifest& desired, const cluster_snapshot& cluster, const apply_options& options);
// The diff and a summary line.
std::string format_plan(const manifest_plan& plan);
// Without reserved topics, and without the defaults that the cluster stores by itself.
cluster_resources exportable_resources(cluster_resources resources);

}  // namespace jackdaw::admin
