#include "jackdaw/controller/longest_logs.hpp"

#include <algorithm>
#include <tuple>

#include "partition_change.hpp"
#include "partition_visits.hpp"

namespace jackdaw::controller {
namespace {

// Nobody is known who might have records that these replicas lack.
bool has_nobody_with_rights(const metadata::partition_state& s) {
  return s.isr.empty() && s.elr.empty() && s.last_known_elr.empty();
}

// The comparison needs the logs of the last known ELR. That is the last leader and the replicas that left the ELR
// by an unclean shutdown, or after an import Kafka's ISR.
bool compares_with_last_known_elr(const cluster_rules& rules, const metadata::partition_state& s) {
  const auto& last = s.last_known_elr;
  if (!s.isr.empty() || !s.elr.empty() || !s.leader_recovering || last.empty() || s.replicas.size() == 1) return false;
  return std::all_of(last.begin(), last.end(), [&](broker_id id) { return rules.can_serve(s, id); });
}

// Whether `log` proves that `shorter` is outdated, even if that log ends in a higher epoch.
bool supersedes(const log_extent& log, bool was_in_sync, const log_extent& shorter) {
  if (log.last == leader_epoch{} || shorter.end >= log.end) return false;
  // For an out-of-sync replica this proves nothing, because a later election may have replaced its log.
  if (was_in_sync && shorter.end <= log.last_epoch_start) return true;
  return shorter.end <= log.superseded.end && shorter.last <= log.superseded.highest;
}

bool are_all_measured(const metadata::broker_list& replicas, const replica_extents& extents) {
  return std::all_of(replicas.begin(), replicas.end(),
                     [&](broker_id id) { return extents.contains(id) && extents.at(id).end >= offset{0}; });
}

bool needs_longest(cluster_rules& rules, const metadata::topic& topic, const metadata::partition_state& s) {
  if (s.leader != broker_id{} || s.is_unallocated) return false;
  // Another replica that is fenced meanwhile may be gone for good.
  const auto is_stopping = [&](broker_id id) { return rules.is_stopping(id); };
  if (compares_with_last_known_elr(rules, s)) return std::none_of(s.replicas.begin(), s.replicas.end(), is_stopping);
  const auto usable =
      std::count_if(s.replicas.begin(), s.replicas.end(), [&](broker_id id) { return rules.can_serve(s, id); });
  if (has_nobody_with_rights(s) && static_cast<std::size_t>(usable) == s.replicas.size()) return true;
  const auto is_usable_original = [&](broker_id id) {
    return rules.can_serve(s, id) && !s.adding_replicas.contains(id);
  };
  if (std::none_of(s.replicas.begin(), s.replicas.end(), is_usable_original)) return false;
  return usable > 1 && rules.demands_of(topic).allows_unclean_election;
}

}  // namespace

broker_id longest_log(const metadata::broker_list& candidates, const replica_extents& extents,
                      const metadata::broker_list& last_in_sync) {
  const auto rank = [&](broker_id id) {
    const log_extent own = extents.contains(id) ? extents.at(id) : log_extent{};
    const bool is_current = std::ranges::none_of(
        extents, [&](const auto& other) { return supersedes(other.second, last_in_sync.contains(other.first), own); });
    return std::tuple(is_current, own.last, own.end, own.has_lost_tail, last_in_sync.contains(id));
  };
  return *std::max_element(candidates.begin(), candidates.end(),
                           [&](broker_id a, broker_id b) { return rank(a) < rank(b); });
}

bool is_tie(broker_id winner, const replica_extents& extents, const metadata::broker_list& last_in_sync) {
  // Logs that were never synced are all empty after a power failure.
  if (!last_in_sync.contains(winner) || !extents.contains(winner) || extents.at(winner).end <= offset{0}) return false;
  const auto is_equal = [&, own = extents.at(winner)](broker_id id) {
    return extents.contains(id) && extents.at(id).last == own.last && extents.at(id).end == own.end;
  };
  return std::all_of(last_in_sync.begin(), last_in_sync.end(), is_equal) &&
         std::ranges::count_if(extents, [&](const auto& entry) { return is_equal(entry.first); }) > 1 &&
         std::ranges::none_of(extents, [](const auto& entry) { return entry.second.has_lost_tail; });
}

bool may_precede_deleted_decrease(broker_id id, const replica_extents& extents,
                                  const metadata::broker_list& last_in_sync) {
  if (last_in_sync.contains(id) || !extents.contains(id)) return false;
  const log_extent& own = extents.at(id);
  return std::ranges::any_of(extents, [&](const auto& entry) {
    const log_extent& other = entry.second;
    return other.last < own.last && other.end > own.end && other.last_epoch_start >= own.end;
  });
}

broker_id first_silent(const cluster_rules& rules, const metadata::partition_state& state,
                       const replica_extents& extents) {
  for (const broker_id id : state.replicas) {
    if (rules.is_active(id) && !extents.contains(id)) return id;
  }
  return {};
}

std::vector<partition_number> partitions_to_measure(const metadata::image& image, const broker_config& config,
                                                    std::size_t most, std::span<const broker_id> restarting) {
  std::vector<partition_number> found;
  if (image.leaderless_count() == 0) return found;
  cluster_rules rules(image, config);
  const auto visit = [&](const metadata::topic& topic, partition_id p, const metadata::partition_state& state) {
    if (found.size() == most || !needs_longest(rules, topic, state)) return;
    const bool waits = std::ranges::any_of(restarting, [&](broker_id id) { return state.replicas.contains(id); });
    if (!waits || rules.demands_of(topic).allows_unclean_election) found.emplace_back(topic.id(), p);
  };
  visit_allocated_partitions(image, visit);
  return found;
}

decision<verdict> elect_longest(const metadata::image& image, const broker_config& config, const log_extents& found) {
  decision<verdict> out;
  cluster_rules rules(image, config);
  for (const auto& [which, extents] : found) {
    const auto* topic = image.find_topic(which.first);
    if (topic == nullptr || !topic->has(which.second)) continue;
    const auto& state = topic->partition(which.second);
    if (!needs_longest(rules, *topic, state)) continue;
    // Without the topic's leave a replica that didn't answer might have more than the others.
    if (first_silent(rules, state, extents) != broker_id{}) continue;
    const auto& last = state.last_known_elr;
    const bool is_complete = compares_with_last_known_elr(rules, state)
                                 ? last.size() == 1 || are_all_measured(last, extents)
                                 : are_all_measured(state.replicas, extents);
    auto next = in_line(rules, *topic, state, leader_choice::unclean, &extents);
    if (!next) continue;
    const bool is_safe = is_complete && !may_precede_deleted_decrease(next->leader, extents, last);
    if (is_safe || rules.demands_of(*topic).allows_unclean_election)
      out.records.push_back(metadata::partition_changed{which.first, which.second, std::move(*next)});
  }
  return out;
}

}  // namespace jackdaw::controller
