#include "upload_problem.hpp"

#include <fmt/format.h>

namespace jackdaw::admin {
namespace {

std::string leader_upload_problem(const std::string& topic, broker_id leader, const broker_activity& report) {
  const auto& store = report.store;
  if (store.is_remote_store_unverified)
    return fmt::format("broker {} cannot verify the object store and uploads nothing", leader.value());
  if (report.delayed && !report.delayed->may_include(topic)) return {};
  if (store.failing_uploads > 0)
    return fmt::format("uploads are failing on broker {} ({})", leader.value(), store.upload_error);
  if (report.delayed) return fmt::format("the topic's uploads are behind on broker {}", leader.value());
  return fmt::format("broker {} did not report its uploads, because it is stalled or older than 0.6.0", leader.value());
}

}  // namespace

std::string upload_problem_of(const net::topic_metadata& topic, const std::map<broker_id, broker_activity>& reports) {
  if (topic.partitions.empty()) return "the topic's leaders are unknown";
  for (const auto& partition : topic.partitions) {
    if (partition.leader.value() < 0) return fmt::format("partition {} has no leader", partition.id.value());
    const auto report = reports.find(partition.leader);
    if (report == reports.end()) return fmt::format("broker {} did not report its uploads", partition.leader.value());
    if (auto problem = leader_upload_problem(topic.name, partition.leader, report->second); !problem.empty())
      return problem;
  }
  for (const auto& [id, report] : reports) {
    if (!report.store.root_of_other_cluster.empty())
      return "another cluster owns the root in the object store, so nothing is uploaded";
    if (!report.store.stale_checkpoint_cause.empty())
      return fmt::format("there is no recent checkpoint ({})", report.store.stale_checkpoint_cause);
  }
  return {};
}

}  // namespace jackdaw::admin
