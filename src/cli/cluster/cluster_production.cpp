#include "cluster_production.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "jackdaw/admin/production_checks.hpp"
#include "jackdaw/base/counted.hpp"

namespace jackdaw::cli {
namespace {

void validate_skipped_checks(const std::vector<std::string>& skipped) {
  const auto names = production_check_names();
  for (const auto& name : skipped) {
    if (std::ranges::count(names, name) == 0)
      throw usage(fmt::format("--skip: '{}' is not a check; expected one of {}", name, fmt::join(names, ", ")));
  }
}

table production_rows(const std::vector<production_result>& results) {
  table rows({{"check"}, {"category"}, {"status"}, {"requirement"}, {"details"}, {"fix"}});
  for (const auto& r : results) {
    rows.add({r.check, r.category, std::string(check_status_name(r.status)), r.requirement,
              fmt::format("{}", fmt::join(r.details, "; ")), r.fix});
  }
  return rows;
}

void print_production_result(const production_result& r) {
  if (r.status == check_status::passed || r.status == check_status::not_applicable) return;
  const char* label = r.status == check_status::failed   ? "FAILED"
                      : r.status == check_status::manual ? "CHECK MANUALLY"
                                                         : "NOT CHECKED";
  context::print(fmt::format("{} {}: {}\n  {}\n{}\n", label, r.check, r.requirement, fmt::join(r.details, "\n  "),
                             r.fix.empty() ? "" : "  -> " + r.fix + '\n'));
}

}  // namespace

void explain_production(context& ctx, const std::vector<std::string>& skipped) {
  validate_skipped_checks(skipped);
  const auto facts = survey_production(ctx.client());
  auto results = check_production(facts);
  const auto skipped_count =
      std::erase_if(results, [&skipped](const auto& r) { return std::ranges::count(skipped, r.check) != 0; });
  if (ctx.is_json()) {
    ctx.print(production_rows(results));
  } else {
    std::ranges::for_each(results, print_production_result);
  }
  const auto count = [&results](check_status status) {
    return std::ranges::count(results, status, &production_result::status);
  };
  ctx.note(
      fmt::format("{} passed, {} not applicable, {} to check manually, {} skipped. The checks cover {}, and {} "
                  "that you are authorized to describe.",
                  count(check_status::passed), count(check_status::not_applicable), count(check_status::manual),
                  skipped_count, counted(facts.brokers.size(), "broker"), counted(facts.topics.size(), "topic")));
  if (count(check_status::failed) + count(check_status::not_checked) == 0) return;
  throw failure{exit_status::failed,
                fmt::format("production checks: {} failed, {} not checked; to accept a result, use --skip CHECK",
                            count(check_status::failed), count(check_status::not_checked))};
}

}  // namespace jackdaw::cli
