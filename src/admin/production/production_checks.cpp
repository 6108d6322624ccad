#include "jackdaw/admin/production_checks.hpp"

#include <algorithm>
#include <array>

#include "check_evidence.hpp"

namespace jackdaw::admin {
namespace {

struct check_category {
  std::string_view name;
  std::span<const production_check> checks;
};

std::array<check_category, 4> check_categories() {
  return {{{"availability", availability_checks()},
           {"durability", durability_checks()},
           {"security", security_checks()},
           {"operations", operations_checks()}}};
}

}  // namespace

std::string_view check_status_name(check_status status) noexcept {
  switch (status) {
    case check_status::failed: return "failed";
    case check_status::not_checked: return "not_checked";
    case check_status::manual: return "manual";
    case check_status::passed: return "passed";
    case check_status::not_applicable: return "not_applicable";
  }
  return "not_checked";
}

std::vector<std::string_view> production_check_names() {
  std::vector<std::string_view> names;
  for (const auto& category : check_categories()) {
    for (const auto& check : category.checks) names.push_back(check.name);
  }
  return names;
}

std::vector<production_result> check_production(const production_facts& facts) {
  std::vector<production_result> results;
  for (const auto& category : check_categories()) {
    for (const auto& check : category.checks) {
      check_evidence evidence(facts);
      check.run(evidence);
      const auto status = evidence.status();
      const bool has_fix = status == check_status::failed || status == check_status::manual;
      results.push_back({std::string(check.name), std::string(category.name), std::string(check.requirement), status,
                         evidence.details(), has_fix ? std::string(check.fix) : std::string()});
    }
  }
  std::ranges::stable_sort(results, {}, &production_result::status);
  return results;
}

}  // namespace jackdaw::admin
