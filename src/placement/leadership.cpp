// Chooses preferred leaders: busy partitions by traffic, and the others by count.
#include <algorithm>

#include "planning.hpp"

namespace jackdaw::placement {

namespace {

// The exact search by count takes too long if partitions times brokers exceeds this.
constexpr std::size_t exact_leaders_max = 50'000;

bool takes_leaders(const cluster_model& m, std::size_t broker) {
  const auto is = m.input_brokers[broker].is;
  return m.brokers[broker].is_online && (is == plan_broker::state::serves || is == plan_broker::state::full);
}

amount traffic_of(const plan_partition& p) { return std::max(static_cast<amount>(p.bytes_per_second), 0.0); }

// Hands leaderships to the least loaded replica while that narrows a gap that reaches outside `range`.
template <class Weight>
void shift_leaders(const cluster_model& m, const std::vector<std::size_t>& partitions, replica_lists& after,
                   std::vector<amount> load, std::pair<amount, amount> range, const Weight& weight) {
  for (const std::size_t p : partitions) load[m.broker_index.at(after[p].front())] += weight(p);
  for (bool has_changed = true; has_changed;) {
    has_changed = false;
    for (const std::size_t p : partitions) {
      const std::size_t from = m.broker_index.at(after[p].front());
      std::size_t to = nowhere;
      const bool may_stay = m.input_brokers[from].is != plan_broker::state::resting;
      for (const auto& r : m.of(p)) {
        if (r.broker == from || !r.is_source || !takes_leaders(m, r.broker)) continue;
        if (to == nowhere || load[r.broker] < load[to]) to = r.broker;
      }
      if (to == nowhere) continue;
      const bool is_uneven = load[from] > range.second || load[to] < range.first;
      if (may_stay && !(is_uneven && load[from] - load[to] > weight(p) * 1.05)) continue;
      load[from] -= weight(p);
      load[to] += weight(p);
      const auto leader = std::ranges::find(after[p], m.input_brokers[to].id);
      std::rotate(after[p].begin(), leader, leader + 1);
      has_changed = true;
    }
  }
}

// Spreads `chosen` by count, on top of the leaderships of `fixed`.
void lead_by_count(const cluster_model& m, const std::vector<std::size_t>& chosen,
                   const std::vector<std::size_t>& fixed, replica_lists& after) {
  if (chosen.empty()) return;
  auto brokers = m.input_brokers;
  for (const std::size_t p : fixed) ++brokers[m.broker_index.at(after[p].front())].other_leaderships;
  if (m.goal.is_even && chosen.size() * brokers.size() > exact_leaders_max) {
    std::vector<amount> load;
    for (const auto& b : brokers) load.push_back(static_cast<amount>(b.other_leaderships));
    shift_leaders(m, chosen, after, load, {0, 0}, [](std::size_t) { return 1.0; });
    return;
  }
  for (std::size_t b = 0; b < brokers.size(); ++b)
    if (!m.brokers[b].is_online) brokers[b].is = plan_broker::state::down;
  std::vector<const plan_partition*> partitions;
  replica_lists lists;
  for (const std::size_t p : chosen) {
    partitions.push_back(&m.input_partitions[p]);
    lists.push_back(std::move(after[p]));
  }
  spread_leaderships(brokers, partitions, lists, m.goal.is_even ? spread_aim::even_load : spread_aim::least_moves);
  for (std::size_t i = 0; i < chosen.size(); ++i) after[chosen[i]] = std::move(lists[i]);
}

// Takes the partitions that carry the traffic out of `chosen`, spreads them by traffic, and adds them to `fixed`.
void lead_by_traffic(const cluster_model& m, std::vector<std::size_t>& chosen, std::vector<std::size_t>& fixed,
                     replica_lists& after) {
  const amount mean = mean_traffic(m);
  if (mean == 0) return;
  const auto weight = [&](std::size_t p) { return traffic_of(m.input_partitions[p]); };
  // Together, the quiet partitions have less than a broker's tolerance on average.
  amount total = 0;
  for (const auto& p : m.input_partitions) total += traffic_of(p);
  const amount quiet = total / static_cast<amount>(after.size()) * traffic_tolerance / 2;
  std::vector<std::size_t> busy;
  std::ranges::copy_if(chosen, std::back_inserter(busy), [&](std::size_t p) { return weight(p) > quiet; });
  std::erase_if(chosen, [&](std::size_t p) { return weight(p) > quiet; });
  std::ranges::stable_sort(busy, std::greater{}, weight);
  std::vector<amount> load(m.brokers.size());
  for (const std::size_t p : fixed) load[m.broker_index.at(after[p].front())] += weight(p);
  shift_leaders(m, busy, after, load, {mean * (1 - traffic_tolerance), mean * (1 + traffic_tolerance / 2)}, weight);
  fixed.insert(fixed.end(), busy.begin(), busy.end());
}

}  // namespace

amount mean_traffic(const cluster_model& m) {
  amount total = 0, leaders = 0;
  for (const auto& p : m.input_partitions) total += traffic_of(p);
  for (std::size_t b = 0; b < m.brokers.size(); ++b) leaders += takes_leaders(m, b) ? 1 : 0;
  const bool is_significant =
      leaders > 0 && total / leaders >= static_cast<amount>(m.goal.significant_bytes_per_second);
  return m.goal.is_even && is_significant ? total / leaders : 0;
}

replica_lists choose_leaders(const cluster_model& m) {
  replica_lists after;
  std::vector<std::size_t> chosen, fixed;
  for (std::size_t p = 0; p < m.partitions.size(); ++p) {
    std::vector<broker_id> ids;
    for (const auto& r : m.of(p))
      if (r.exists()) ids.push_back(m.input_brokers[r.broker].id);
    const auto& before = m.input_partitions[p].replicas;
    after.push_back(keeping_order(before, ids));
    if (ids.empty()) continue;
    const bool is_resting = m.input_brokers[m.broker_index.at(before.front())].is == plan_broker::state::resting;
    const bool may_change = m.goal.is_even || after[p].front() != before.front() || (is_resting && !m.is_healing());
    (may_change && !m.partitions[p].is_pinned ? chosen : fixed).push_back(p);
  }
  lead_by_traffic(m, chosen, fixed, after);
  // As in `plan_moves`, internal topics are counted separately.
  for (const bool is_internal : {true, false}) {
    const auto select = [&](std::vector<std::size_t> all) {
      std::erase_if(all, [&](std::size_t p) { return m.partitions[p].is_internal != is_internal; });
      return all;
    };
    lead_by_count(m, select(chosen), select(fixed), after);
  }
  return after;
}

}  // namespace jackdaw::placement
