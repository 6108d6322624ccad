// Compares the subjects of the schema registry.
#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/admin/name_checks.hpp"
#include "jackdaw/base/text.hpp"
#include "manifest_planner.hpp"

namespace jackdaw::admin {
namespace {

// Each subject follows the subjects that it references.
std::vector<std::string> subjects_in_reference_order(const std::map<std::string, subject_spec>& subjects) {
  std::vector<std::string> order;
  std::set<std::string> visited;
  const std::function<void(const std::string&)> visit = [&](const std::string& name) {
    const auto subject = subjects.find(name);
    if (subject == subjects.end() || !visited.insert(name).second) return;
    for (const auto& reference : subject->second.candidate.references) visit(reference.subject);
    order.push_back(name);
  };
  for (const auto& [name, subject] : subjects) visit(name);
  return order;
}

void add_schema_diff(const std::string& before, const std::string& after, diff_entry& entry) {
  constexpr std::size_t comparisons_max = 10'000'000;
  const auto lines_of = [](const std::string& text) { return std::string(trim(laid_out(text))) + '\n'; };
  const auto diff = differences(lines_of(before), lines_of(after), "registry", "file", comparisons_max);
  for (const auto line : split(diff, '\n')) {
    if (!line.empty()) entry.details.emplace_back(line);
  }
}

void compare_subject(manifest_comparison& c, const std::string& name, const subject_spec& wanted) {
  const auto found = c.cluster.resources.subjects.find(name);
  const auto* current = found == c.cluster.resources.subjects.end() ? nullptr : &found->second;
  diff_entry entry{current != nullptr ? diff_action::change : diff_action::add, "subject " + name};
  if (current == nullptr) c.check_names(entry.label, [&name] { check_name_whitespace("subject", name); });
  const auto level = current != nullptr ? current->compatibility : std::nullopt;
  if (wanted.compatibility != level &&
      (wanted.compatibility ||
       c.prunes_value(c.desired.claims(manifest_section::schemas, name), entry.label, "its compatibility level"))) {
    c.plan.compatibility_levels[name] = wanted.compatibility;
    entry.details.push_back("compatibility: " + level.value_or("(default)") + " -> " +
                            wanted.compatibility.value_or("(default)"));
  }
  if (current == nullptr || !current->has_schema_of(wanted)) {
    // Registering an earlier version again does not make it the latest.
    if (const auto old = c.cluster.superseded_schemas.find(name); old != c.cluster.superseded_schemas.end()) {
      const auto [version, latest] = old->second;
      entry.details.push_back(fmt::format("latest version: {} -> {}", latest, version));
      c.block(entry.label, fmt::format("the file has version {}, but the latest version is {}; update the file, or "
                                       "delete the later versions with jackdaw schema delete",
                                       version, latest));
    } else {
      c.plan.new_schemas.emplace_back(name, wanted.candidate);
      entry.details.emplace_back("register a new version");
    }
    if (current != nullptr) add_schema_diff(current->candidate.schema, wanted.candidate.schema, entry);
  }
  c.add(std::move(entry));
}

}  // namespace

void compare_subjects(manifest_comparison& c) {
  const auto& wanted = c.desired.resources.subjects;
  std::set<std::string> referenced;
  for (const auto& name : subjects_in_reference_order(wanted)) {
    compare_subject(c, name, wanted.at(name));
    for (const auto& reference : wanted.at(name).candidate.references) referenced.insert(reference.subject);
  }
  auto existing = subjects_in_reference_order(c.cluster.resources.subjects);
  std::ranges::reverse(existing);
  for (const auto& name : existing) {
    if (wanted.contains(name) || is_reserved_subject(name) || !c.desired.claims(manifest_section::schemas, name) ||
        !c.prunes())
      continue;
    if (referenced.contains(name)) c.reject("subject " + name, "a declared schema references it; declare it too");
    c.plan.deleted_subjects.push_back(name);
    c.add({diff_action::remove,
           "subject " + name,
           {},
           {"All versions will be soft-deleted, so producers cannot look them up."}});
  }
}

}  // namespace jackdaw::admin
