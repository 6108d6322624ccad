#include "jackdaw/controller/excluded_brokers.hpp"

#include <algorithm>

#include "jackdaw/controller/features.hpp"
#include "partition_steps.hpp"
#include "partition_visits.hpp"

namespace jackdaw::controller {
namespace {

// One leader may be at fault itself, or may only have lost its link to the follower.
constexpr std::size_t reports_needed = 2;

bool leads_any_partition(const metadata::image& image, broker_id id) {
  bool leads = false;
  visit_partitions(
      image, {}, image.partition_count(), [&leads] { return !leads; },
      [&](const metadata::topic&, partition_id, const metadata::partition_state& state) {
        leads = state.leader == id;
      });
  return leads;
}

}  // namespace

bool slow_follower_reports::add(const slow_follower_report& report, time_point now) {
  return report.leader != report.follower &&
         reports_.insert_or_assign({report.follower, report.leader}, received_report{report, now}).second;
}

void slow_follower_reports::expire(time_point now) {
  std::erase_if(reports_, [now](const auto& entry) { return entry.second.received + lifetime <= now; });
}

std::vector<broker_id> slow_follower_reports::reporting_leaders(const metadata::image& image,
                                                                const metadata::broker_registered& broker) const {
  std::vector<broker_id> leaders;
  for (auto at = reports_.lower_bound({broker.id, broker_id{}}); at != reports_.end(); ++at) {
    const auto [follower, leader] = at->first;
    if (follower != broker.id) break;
    const bool counts = at->second.is_late || broker.is_excluded();
    if (counts && at->second.follower_epoch == broker.epoch && is_active(image, leader)) leaders.push_back(leader);
  }
  return leaders;
}

bool supports_exclusion(const metadata::image& image) {
  return std::all_of(image.brokers().begin(), image.brokers().end(), [](const auto& broker) {
    return broker.value->fenced || supports(*broker.value, exclusion_feature, 1);
  });
}

broker_id broker_to_exclude(const metadata::image& image, const slow_follower_reports& reports, bool may_readmit) {
  broker_id chosen;
  std::size_t most = reports_needed - 1;
  for (const auto& [id, broker] : image.brokers()) {
    if (broker->fenced || (broker->shutting_down && !broker->unreachable)) continue;
    const auto count = reports.reporting_leaders(image, *broker).size();
    if (broker->is_excluded() && (count >= reports_needed || !may_readmit)) return id;
    if (count <= most) continue;
    chosen = id;
    most = count;
  }
  return chosen;
}

std::vector<metadata::record> update_exclusions(const metadata::image& image, const slow_follower_reports& reports,
                                                bool may_readmit, const std::set<broker_id>& unresponsive) {
  std::vector<metadata::record> records;
  const auto excluded = broker_to_exclude(image, reports, may_readmit);
  for (const auto& [id, broker] : image.brokers()) {
    const bool is_excluded = id == excluded;
    const bool is_avoided = !broker->fenced && (is_excluded || broker->unreachable);
    const bool is_unlisted = is_avoided && unresponsive.contains(id) && !leads_any_partition(image, id);
    if (is_excluded == broker->is_excluded() && is_unlisted == broker->is_unlisted) continue;
    auto changed = *broker;
    if (is_excluded != broker->is_excluded()) {
      const auto leaders = is_excluded ? reports.reporting_leaders(image, *broker) : std::vector<broker_id>{};
      changed.excluded_by = metadata::broker_list(std::span<const broker_id>(leaders));
    }
    changed.is_unlisted = is_unlisted;
    records.emplace_back(std::move(changed));
  }
  return records;
}

}  // namespace jackdaw::controller
