#include "outage_evidence.hpp"

#include <algorithm>

namespace jackdaw::broker {
namespace {

outage_verdict verdict_from(const outage_evidence& evidence) {
  const auto is_reported = [&](node_report what) {
    return std::ranges::any_of(evidence.reports, [what](const auto& report) { return report.second == what; });
  };
  if (is_reported(node_report::has_controller)) return outage_verdict::partitioned;
  const auto is_unknown = [&](broker_id id) { return id != evidence.self && !evidence.reports.contains(id); };
  if (std::ranges::count_if(evidence.voters, is_unknown) <= std::ssize(evidence.voters) / 2)
    return outage_verdict::confirmed;
  // Clients reach the coordinator only through brokers. Without a second node that agrees, the only running broker
  // would mistake every partition for an outage.
  const bool has_witness = is_reported(node_report::no_controller) || is_reported(node_report::starting);
  return has_witness && std::ranges::none_of(evidence.brokers, is_unknown) ? outage_verdict::confirmed
                                                                           : outage_verdict::unconfirmed;
}

}  // namespace

outage_status assess_outage(const outage_evidence& evidence) {
  outage_status status{verdict_from(evidence)};
  // A broker that may be partitioned must not attract clients from the healthy side.
  if (status.verdict != outage_verdict::confirmed) return status;
  for (const auto id : evidence.brokers) {
    const auto report = evidence.reports.find(id);
    const bool is_serving = report != evidence.reports.end() && report->second == node_report::no_controller;
    if (!is_serving && id != evidence.self) status.unavailable_brokers.insert(id);
  }
  return status;
}

}  // namespace jackdaw::broker
