#include "jackdaw/placement/planner.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <numeric>
#include <tuple>

#include "jackdaw/base/counted.hpp"
#include "planning.hpp"

namespace jackdaw::placement {

namespace {

using state = plan_broker::state;

bool contains(const std::vector<broker_id>& all, broker_id one) { return std::ranges::find(all, one) != all.end(); }

std::vector<broker_id> without(const std::vector<broker_id>& all, const std::vector<broker_id>& excluded) {
  std::vector<broker_id> out;
  std::copy_if(all.begin(), all.end(), std::back_inserter(out), [&](broker_id b) { return !contains(excluded, b); });
  return out;
}

std::vector<spread_broker> spread_brokers(const std::vector<plan_broker>& brokers, std::int64_t plan_broker::*load) {
  std::vector<spread_broker> out;
  std::map<std::string, std::size_t> racks;
  for (const auto& b : brokers) {
    out.push_back({racks.try_emplace(b.rack, racks.size()).first->second, b.*load, b.is == state::serves});
  }
  return out;
}

class planner {
 public:
  planner(const std::vector<plan_broker>& brokers, const std::vector<plan_partition>& partitions, const plan_goal& goal)
      : brokers_(brokers), partitions_(partitions), goal_(goal), order_(partitions.size()) {
    for (std::size_t b = 0; b < brokers.size(); ++b) index_[brokers[b].id] = b;
    // Partition by partition through all topics: what has to go somewhere is taken from all of them alike.
    std::iota(order_.begin(), order_.end(), 0);
    std::sort(order_.begin(), order_.end(), [&](std::size_t a, std::size_t b) {
      return std::tie(partitions[a].id, partitions[a].topic) < std::tie(partitions[b].id, partitions[b].topic);
    });
  }

  result<std::vector<partition_move>> plan() {
    spread_replicas();
    if (problem_) return *problem_;
    std::vector<std::vector<broker_id>> after;
    for (std::size_t i = 0; i < order_.size(); ++i) after.push_back(in_order(i));
    std::vector<const plan_partition*> ordered;
    for (const std::size_t p : order_) ordered.push_back(&partitions_[p]);
    spread_leaderships(brokers_, ordered, after, aim());
    std::vector<partition_move> out;
    for (std::size_t i = 0; i < order_.size(); ++i) {
      const plan_partition& p = partitions_[order_[i]];
      if (after[i] != p.replicas) out.push_back({p.topic, p.id, p.replicas, std::move(after[i])});
    }
    std::sort(out.begin(), out.end(),
              [](const auto& a, const auto& b) { return std::tie(a.topic, a.id) < std::tie(b.topic, b.id); });
    return out;
  }

 private:
  spread_aim aim() const { return goal_.is_even ? spread_aim::even_load : spread_aim::least_moves; }

  void spread_replicas() {
    auto load = spread_brokers(brokers_, &plan_broker::other_replicas);
    for (const std::size_t p : order_) {
      replicas_.push_back(begin(partitions_[p], load));
      if (problem_) return;
    }
    spread(replicas_, load, aim());
  }

  // Keeps what can stay, and takes the emptiest brokers of the emptiest racks for the rest.
  spread_item begin(const plan_partition& p, std::vector<spread_broker>& load) {
    const std::size_t wanted = goal_.replicas ? static_cast<std::size_t>(*goal_.replicas) : p.replicas.size();
    spread_item item;
    for (const state kept : {state::serves, state::full, state::cordoned, state::resting, state::down}) {
      for (const broker_id id : p.replicas) {
        const std::size_t b = index_.at(id);
        if (brokers_[b].is != kept) continue;
        item.before.push_back(b);
        if (item.on.size() < wanted) item.on.push_back(b);
      }
    }
    while (item.on.size() < wanted) {
      const auto next = emptiest(item, load);
      if (!next) {
        problem_ = too_few_brokers(p, wanted, item.on.size());
        return item;
      }
      item.on.push_back(*next);
    }
    for (const std::size_t b : item.on) ++load[b].load;
    if (goal_.is_even) refuse_down(p);
    return item;
  }

  static std::optional<std::size_t> emptiest(const spread_item& item, const std::vector<spread_broker>& load) {
    std::optional<std::size_t> best;
    std::pair<std::int64_t, std::int64_t> least;
    for (std::size_t b = 0; b < load.size(); ++b) {
      if (!load[b].is_open || std::find(item.on.begin(), item.on.end(), b) != item.on.end()) continue;
      const auto in_rack =
          std::count_if(item.on.begin(), item.on.end(), [&](std::size_t o) { return load[o].rack == load[b].rack; });
      const std::pair<std::int64_t, std::int64_t> now{in_rack, load[b].load};
      if (best && least <= now) continue;
      best = b;
      least = now;
    }
    return best;
  }

  void refuse_down(const plan_partition& p) {
    for (const broker_id id : p.replicas) {
      if (brokers_[index_.at(id)].is == state::down) problem_ = broker_is_down(id);
    }
  }

  std::vector<broker_id> in_order(std::size_t item) const {
    std::vector<broker_id> after;
    for (const std::size_t b : replicas_[item].on) after.push_back(brokers_[b].id);
    return keeping_order(partitions_[order_[item]].replicas, after);
  }

  const std::vector<plan_broker>& brokers_;
  const std::vector<plan_partition>& partitions_;
  const plan_goal& goal_;
  std::vector<std::size_t> order_;  // of partitions, in which they are planned
  std::map<broker_id, std::size_t> index_;
  std::vector<spread_item> replicas_;
  std::optional<error> problem_;
};

}  // namespace

error too_few_brokers(const plan_partition& p, std::size_t wanted, std::size_t found) {
  return fail(errc::invalid_argument,
              "topic '" + p.topic + "' requires " + counted(wanted, "replica") + ", but only " +
                  counted(found, "broker") +
                  " can host them; add or keep more brokers, or lower the replication factor: jackdaw reassign run " +
                  p.topic + " --replicas " + std::to_string(std::max<std::size_t>(found, 1)));
}

error broker_is_down(broker_id id) {
  const std::string broker = std::to_string(id.value());
  return fail(errc::invalid_argument,
              "broker " + broker + " is down and holds replicas; start it, or reassign them with --remove " + broker);
}

std::vector<broker_id> keeping_order(const std::vector<broker_id>& before, const std::vector<broker_id>& after) {
  std::vector<broker_id> added = without(after, before);
  std::vector<broker_id> out;
  auto next = added.begin();
  for (const broker_id id : before) {
    if (contains(after, id)) {
      out.push_back(id);
    } else if (next != added.end()) {
      out.push_back(*next++);
    }
  }
  out.insert(out.end(), next, added.end());
  return out;
}

void spread_leaderships(const std::vector<plan_broker>& brokers, const std::vector<const plan_partition*>& partitions,
                        std::vector<std::vector<broker_id>>& after, spread_aim aim) {
  std::map<broker_id, std::size_t> index;
  for (std::size_t b = 0; b < brokers.size(); ++b) index[brokers[b].id] = b;
  auto load = spread_brokers(brokers, &plan_broker::other_leaderships);
  for (std::size_t b = 0; b < load.size(); ++b) load[b].is_open = load[b].is_open || brokers[b].is == state::full;
  std::vector<spread_item> leaders;
  for (std::size_t i = 0; i < after.size(); ++i) {
    const plan_partition& p = *partitions[i];
    spread_item item;
    for (const broker_id id : after[i]) {
      const std::size_t b = index.at(id);
      if (load[b].is_open && (contains(p.in_sync, id) || !contains(p.replicas, id))) item.may.push_back(b);
    }
    const std::size_t first = index.at(after[i].front());
    const bool is_kept = after[i].front() == p.replicas.front();
    if (is_kept && brokers[first].is != state::resting) item.before.push_back(first);
    const bool must_go = item.before.empty() && !item.may.empty();
    const bool may_lead = std::find(item.may.begin(), item.may.end(), first) != item.may.end();
    item.on.push_back(must_go && !may_lead ? item.may.front() : first);
    if (item.may.empty()) item.may.push_back(first);
    ++load[item.on.front()].load;
    leaders.push_back(std::move(item));
  }
  spread(leaders, load, aim);
  for (std::size_t i = 0; i < after.size(); ++i) {
    const auto leader = std::find(after[i].begin(), after[i].end(), brokers[leaders[i].on.front()].id);
    std::rotate(after[i].begin(), leader, leader + 1);
  }
}

std::vector<broker_id> partition_move::added() const { return without(to, from); }
std::vector<broker_id> partition_move::removed() const { return without(from, to); }

result<std::vector<partition_move>> plan_moves(const std::vector<plan_broker>& brokers,
                                               const std::vector<plan_partition>& partitions, const plan_goal& goal) {
  if (!goal.is_even) return planner(brokers, partitions, goal).plan();
  // Internal topics have many partitions and little data: counted with the others, they could be all that a new broker
  // gets.
  std::vector<plan_partition> internal, of_users;
  for (const auto& p : partitions) (p.topic.starts_with("__") ? internal : of_users).push_back(p);
  std::vector<partition_move> all;
  for (const auto* some : {&internal, &of_users}) {
    const auto moves = planner(brokers, *some, goal).plan();
    if (!moves) return moves.error();
    all.insert(all.end(), moves->begin(), moves->end());
  }
  std::ranges::stable_sort(all, {}, &partition_move::topic);
  return all;
}

}  // namespace jackdaw::placement
