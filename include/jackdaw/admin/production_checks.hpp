// The production checklist as a table of checks. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/production_facts.hpp"

namespace jackdaw::admin {

enum class check_status {
  failed,
  not_checked,  // no violation was found, but a request failed or was denied
  manual,       // a client cannot read the facts, so a person must check them
  passed,
  not_applicable,
};
std::string_view check_status_name(check_status status) noexcept;

struct production_result {
  std::string check;  // "audit_log": stable, for scripts
  std::string category;
  std::string requirement;
  check_status status = check_status::not_checked;
  std::vector<std::string> details = {};  // the violations, then what is unknown
  std::string fix = {};                   // only for `failed` and `manual`
};

std::vector<std::string_view> production_check_names();
// One result for each check, ordered by status.
std::vector<production_result> check_production(const production_facts& facts);

}  // namespace jackdaw::admin
