// The parts of plan_manifest.
#pragma once

#include "jackdaw/admin/manifest_plan.hpp"

namespace jackdaw::admin {

struct manifest_comparison {
  const manifest& desired;
  const cluster_snapshot& cluster;
  const apply_options& options;
  manifest_plan plan = {};
  std::size_t unpruned = 0;

  // Call once for each undeclared resource or value that the manifest claims. Returns whether to delete it.
  bool prunes() {
    if (!options.prune) ++unpruned;
    return options.prune;
  }
  // The same for an undeclared value of a declared resource, which the manifest may not claim.
  bool prunes_value(bool is_claimed, const std::string& label, std::string_view value) {
    if (!is_claimed)
      plan.notes.push_back(label + " keeps " + std::string(value) +
                           ", which is undeclared but outside the manifest's prefixes.");
    return is_claimed && prunes();
  }
  void reject(const std::string& label, std::string_view why) { plan.errors.push_back(desired.error_at(label, why)); }
  void block(const std::string& label, std::string_view why) { plan.blockers.push_back(desired.error_at(label, why)); }
  // A cluster-wide config's value in the brokers' files, or else its default. These three are empty if it is unknown.
  std::optional<std::string> static_config(std::string_view name) const;
  std::optional<std::string> current_cluster_config(std::string_view name) const;
  // After compare_cluster_configs.
  std::optional<std::string> planned_cluster_config(std::string_view name) const;
  bool changes_cluster_config(std::string_view name) const;
  // Only for new resources, so that a manifest can still describe an existing one with such a name.
  template <class Check>
  void check_names(const std::string& label, const Check& check) {
    if (const auto checked = attempt(check); !checked) reject(label, checked.error().text);
  }
  // Ignores a change without details.
  void add(diff_entry entry) {
    if (entry.action != diff_action::change || !entry.details.empty()) plan.diff.push_back(std::move(entry));
  }
};

void compare_cluster_configs(manifest_comparison& c);
// These two run after the cluster-wide configs are planned.
void check_connection_limits(manifest_comparison& c, diff_entry& entry);
void compare_topics(manifest_comparison& c);
void compare_users(manifest_comparison& c);
void compare_acls(manifest_comparison& c);
void compare_quotas(manifest_comparison& c);
void compare_subjects(manifest_comparison& c);

}  // namespace jackdaw::admin
