#include "jackdaw/admin/manifest_plan.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "manifest_planner.hpp"

namespace jackdaw::admin {
namespace {

// Names come from the cluster, and must not control the terminal or imitate lines of the plan.
void append_plan_line(std::string& out, std::string_view indent, std::string_view text) {
  out += indent;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if ((byte < ' ' && c != '\t') || byte == 0x7f) {
      out += fmt::format("\\x{:02x}", byte);
    } else {
      out += c;
    }
  }
  out += '\n';
}

}  // namespace

bool manifest_plan::needs_confirmation() const {
  return !acl_risks.empty() || std::ranges::any_of(diff, [](const diff_entry& entry) { return !entry.risks.empty(); });
}

manifest_plan plan_manifest(const manifest& desired, const cluster_snapshot& cluster, const apply_options& options) {
  manifest_comparison c{desired, cluster, options};
  if (desired.has(manifest_section::cluster)) compare_cluster_configs(c);
  if (desired.has(manifest_section::topics)) compare_topics(c);
  if (desired.has(manifest_section::schemas)) compare_subjects(c);
  if (desired.has(manifest_section::users)) compare_users(c);
  if (desired.has(manifest_section::quotas)) compare_quotas(c);
  if (desired.has(manifest_section::acls)) compare_acls(c);
  if (c.unpruned != 0)
    c.plan.notes.push_back(
        fmt::format("Resources or values that the manifest claims but does not declare: {}. "
                    "Add --prune to list and delete them.",
                    c.unpruned));
  if (options.prune && desired.prefixes.empty())
    c.plan.notes.emplace_back("The manifest has no prefixes, so --prune deletes nothing.");
  return std::move(c.plan);
}

std::string format_plan(const manifest_plan& plan) {
  if (plan.empty()) return "No changes.\n";
  std::string out;
  std::map<diff_action, std::size_t> counts;
  for (const auto& entry : plan.diff) {
    ++counts[entry.action];
    append_plan_line(out, std::string{static_cast<char>(entry.action), ' '}, entry.label);
    for (const auto& detail : entry.details) append_plan_line(out, "    ", detail);
    for (const auto& risk : entry.risks) append_plan_line(out, "  ! ", risk);
  }
  if (!plan.acl_risks.empty()) out += '\n';
  for (const auto& risk : plan.acl_risks) append_plan_line(out, "! ", risk);
  return out + fmt::format("\nPlan: {} to add, {} to change, {} to delete.\n", counts[diff_action::add],
                           counts[diff_action::change], counts[diff_action::remove]);
}

cluster_resources exportable_resources(cluster_resources resources) {
  std::erase_if(resources.topics, [](const auto& topic) { return is_reserved_topic(topic.first); });
  std::erase_if(resources.subjects, [](const auto& subject) { return is_reserved_subject(subject.first); });
  // The controller stores this value in a cluster that does not set it.
  std::erase_if(resources.cluster_configs,
                [](const auto& config) { return config.first == "min.insync.replicas" && config.second == "1"; });
  return resources;
}

}  // namespace jackdaw::admin
