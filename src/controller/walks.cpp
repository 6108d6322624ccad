#include "jackdaw/controller/walks.hpp"

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "partition_change.hpp"
#include "partition_steps.hpp"
#include "partition_visits.hpp"
#include "preferred_election.hpp"

namespace jackdaw::controller {
namespace {

using metadata::partition_state;

class reconciling_walk {
 public:
  reconciling_walk(const metadata::image& image, const broker_config& config, const walk_limits& limits)
      : image_(image), limits_(limits), rules_(image, config) {
    JD_ASSERT(limits.changes > 0 && limits.partitions > 0, limits.changes, limits.partitions);
  }

  decision<walked<walk_cursor>> step(walk_cursor from) {
    if (!rules_.is_anybody_active()) return {};
    if (!from.leaders_are_done) {
      if (const auto at = pass(from.at, true)) return continue_at({false, *at});
      from = {true, {}};
      // The second pass must see the changes of the first one.
      if (!out_.records.empty()) return continue_at(from);
    }
    if (const auto at = pass(from.at, false)) return continue_at({true, *at});
    return std::move(out_);
  }

 private:
  std::optional<partition_cursor> pass(const partition_cursor& from, bool leaders_only) {
    return visit_partitions(
        image_, from, limits_.partitions, [this] { return out_.records.size() < limits_.changes; },
        [&](const metadata::topic& topic, partition_id p, const partition_state& state) {
          const bool keeps_leader = rules_.can_serve(state, state.leader) && !rules_.is_excluded(state.leader);
          if (leaders_only ? keeps_leader : !may_be_out_of_line(rules_, state)) return;
          auto next = in_line(rules_, topic, state);
          if (!next || (leaders_only && next->leader == state.leader)) return;
          out_.records.push_back(metadata::partition_changed{topic.id(), p, std::move(*next)});
        });
  }

  decision<walked<walk_cursor>> continue_at(const walk_cursor& at) {
    out_.reply.next = at;
    return std::move(out_);
  }

  const metadata::image& image_;
  const walk_limits& limits_;
  cluster_rules rules_;
  decision<walked<walk_cursor>> out_;
};

}  // namespace

decision<walked<walk_cursor>> reconcile_partitions(const metadata::image& image, const broker_config& config,
                                                   const walk_cursor& from, const walk_limits& limits) {
  return reconciling_walk(image, config, limits).step(from);
}

bool may_shut_down(const metadata::image& image, broker_id id) {
  bool may = true;
  visit_partitions(
      image, {}, image.partition_count(), [&may] { return may; },
      [&](const metadata::topic&, partition_id, const partition_state& state) {
        if (state.leader != id) return;
        may = std::none_of(state.isr.begin(), state.isr.end(),
                           [&](broker_id other) { return other != id && is_active(image, other); });
      });
  return may;
}

decision<walked<partition_cursor>> balance_leaders(const metadata::image& image, const broker_config& config,
                                                   const partition_cursor& from, const walk_limits& limits) {
  JD_ASSERT(limits.changes > 0 && limits.partitions > 0, limits.changes, limits.partitions);
  decision<walked<partition_cursor>> out;
  if (!config.auto_leader_rebalance_enable) return out;
  cluster_rules rules(image, config);
  out.reply.next = visit_partitions(
      image, from, limits.partitions, [&] { return out.records.size() < limits.changes; },
      [&](const metadata::topic& topic, partition_id p, const partition_state& state) {
        if (auto next = with_preferred_leader(rules, topic, state))
          out.records.push_back(metadata::partition_changed{topic.id(), p, std::move(*next)});
      });
  return out;
}

}  // namespace jackdaw::controller
