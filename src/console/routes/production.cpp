// /production-checks.
#include "jackdaw/admin/production_checks.hpp"
#include "routes.hpp"

namespace jackdaw::console {

struct production_report {
  std::size_t brokers = 0;
  std::size_t topics = 0;
  std::vector<admin::production_result> checks;
};

inline json_type describe(tag<admin::check_status>) {
  using T = admin::check_status;
  return enum_type<T>({{"failed", T::failed},
                       {"not_checked", T::not_checked},
                       {"manual", T::manual},
                       {"passed", T::passed},
                       {"not_applicable", T::not_applicable}});
}

inline json_type describe(tag<admin::production_result>) {
  using T = admin::production_result;
  return object_type(
      "ProductionCheck",
      {field("check", &T::check).example("audit_log"), field("category", &T::category),
       field("status", &T::status, "not_checked: a request failed or was denied. manual: a person must check it"),
       field("requirement", &T::requirement), field("details", &T::details, "The violations, and what is unknown"),
       field("fix", &T::fix, "Empty unless the status is failed or manual")});
}

inline json_type describe(tag<production_report>) {
  using T = production_report;
  return object_type("ProductionReport", {field("brokers", &T::brokers, "Registered brokers"),
                                          field("topics", &T::topics, "Topics that the caller may describe"),
                                          field("checks", &T::checks, "Failed checks first")});
}

namespace {

production_report get_production_checks(api_call& call, const nothing&) {
  const auto facts = admin::survey_production(call.client);
  return {facts.brokers.size(), facts.topics.size(), admin::check_production(facts)};
}

}  // namespace

void add_production_routes(route_table& routes) {
  routes.get("/production-checks",
             {"getProductionChecks", "Run the production checks",
              "Requires DESCRIBE on the cluster. Most checks also need DESCRIBE_CONFIGS on the cluster or the topics."},
             get_production_checks);
}

}  // namespace jackdaw::console
