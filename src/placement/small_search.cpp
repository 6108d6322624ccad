// With few replicas, one greedy choice can double the bytes to copy. A bounded search corrects that.
#include <algorithm>
#include <array>

#include "planning.hpp"

namespace jackdaw::placement {

namespace {

constexpr std::size_t search_positions_max = 18;
constexpr std::size_t search_states_max = 100'000;
constexpr amount directory_move_cost = 0.75;  // per byte, compared with a copy between brokers

class step_search {
 public:
  step_search(cluster_model& model, std::size_t first_step) : m_(model), first_step_(first_step) {}

  void run() {
    best_.assign(m_.steps.begin() + static_cast<std::ptrdiff_t>(first_step_), m_.steps.end());
    best_cost_ = cost();
    for (std::size_t p = 0; p < m_.partitions.size(); ++p) racks_.push_back(rack_cost(p));
    while (m_.steps.size() > first_step_) m_.undo();
    start_ = m_.volumes;
    for (const auto& step : best_) m_.move(step.position, step.to.disk, step.reason);
    best_violations_ = violations();
    while (m_.steps.size() > first_step_) m_.undo();
    // Short plans come first, in case the search runs out of states.
    for (std::size_t moves = 0; moves <= m_.replicas.size(); ++moves) visit(0, moves);
    for (const auto& step : best_) m_.move(step.position, step.to.disk, step.reason);
  }

 private:
  using violation_list = std::array<amount, 4>;  // disk limits, counts per topic, bytes, total counts

  amount cost() const {
    amount out = 0;
    for (const auto& r : m_.replicas) {
      if (!r.exists()) continue;
      const auto before = m_.of(r.partition, m_.original);
      const auto same = std::ranges::find(before, r.broker, &model_replica::broker);
      if (same == before.end())
        out += r.bytes + 1;
      else if (same->disk != r.disk)
        out += (r.bytes + 1) * directory_move_cost;
    }
    return out;
  }

  std::int64_t rack_cost(std::size_t partition) const {
    std::int64_t out = 0;
    for (const auto& r : m_.of(partition))
      if (r.exists()) out += m_.in_rack(partition, m_.brokers[r.broker].rack);
    return out;
  }

  template <class Count>
  amount unevenness(const Count& count) const {
    auto least = std::numeric_limits<std::int64_t>::max() - 1;
    for (std::size_t b = 0; b < m_.brokers.size(); ++b)
      if (m_.brokers[b].is_open) least = std::min(least, count(b));
    std::int64_t out = 0;
    for (std::size_t b = 0; b < m_.brokers.size(); ++b) out += std::max<std::int64_t>(count(b) - least - 1, 0);
    return static_cast<amount>(out);
  }

  violation_list violations() const {
    violation_list out{};
    for (std::size_t v = 0; v < start_.size(); ++v) {
      const auto& now = m_.volumes[v];
      if (now.is_known)
        out[0] += std::max(now.used - (now.needs_relief ? now.target : std::max(now.target, start_[v].used)), 0.0);
    }
    if (!m_.goal.is_even) return out;
    for (std::size_t t = 0; t < m_.topics.size(); ++t)
      out[1] += unevenness([&](std::size_t b) { return m_.count(t, b); });
    for (const auto& d : m_.disks) out[2] += d.penalty();
    out[3] = unevenness([&](std::size_t b) { return m_.brokers[b].total; });
    return out;
  }

  // The steps in an order in which each fits on its disk, if one is found.
  std::optional<std::vector<model_step>> ordered_steps() {
    const std::vector<model_step> path(m_.steps.begin() + static_cast<std::ptrdiff_t>(first_step_), m_.steps.end());
    while (m_.steps.size() > first_step_) m_.undo();
    std::vector<model_step> out;
    for (auto waiting = path; !waiting.empty();) {
      const auto next = std::ranges::find_if(
          waiting, [&](const auto& s) { return m_.accepts(s.position, s.to.disk) && m_.fits(s.position, s.to.disk); });
      if (next == waiting.end()) break;
      m_.move(next->position, next->to.disk, next->reason);
      out.push_back(*next);
      waiting.erase(next);
    }
    while (m_.steps.size() > first_step_) m_.undo();
    for (const auto& step : path) m_.move(step.position, step.to.disk, step.reason);
    return out.size() == path.size() ? std::optional(out) : std::nullopt;
  }

  // A result must meet all goals, or be cheaper and no worse for any goal.
  void consider(amount bytes) {
    const auto now = violations();
    const bool is_complete = now == violation_list{} && best_violations_ != violation_list{};
    if (!is_complete && (bytes >= best_cost_ || !std::ranges::equal(now, best_violations_, std::less_equal{}))) return;
    for (std::size_t p = 0; p < racks_.size(); ++p)
      if (rack_cost(p) > racks_[p]) return;
    auto steps = ordered_steps();
    if (!steps) return;
    best_ = std::move(*steps);
    best_cost_ = bytes;
    best_violations_ = now;
  }

  plan_reason reason_for(std::size_t position, std::size_t disk) const {
    const std::size_t broker = m_.disks[disk].broker;
    const auto& from = m_.volume_of(m_.replicas[position].disk);
    if (!m_.goal.is_even || (from.needs_relief && from.used > from.target)) return plan_reason::disk_limit;
    if (m_.rack_change(position, broker) < 0) return plan_reason::racks;
    if (m_.count_change(position, broker) < 0) return plan_reason::counts;
    const bool is_balanced = std::ranges::all_of(m_.disks, [](const auto& d) { return d.excess() == 0; });
    return is_balanced ? plan_reason::counts : plan_reason::bytes;
  }

  void visit(std::size_t first_position, std::size_t moves) {
    const amount bytes = cost();
    if (++states_ > search_states_max || (best_violations_ == violation_list{} && bytes >= best_cost_)) return;
    if (moves == 0) return consider(bytes);
    for (std::size_t position = m_.replicas.size() + 1 - moves; position-- > first_position;) {
      if (!m_.is_movable(position)) continue;
      for (std::size_t disk = 0; disk < m_.disks.size() && states_ < search_states_max; ++disk) {
        if (!m_.accepts(position, disk)) continue;
        const plan_reason reason = reason_for(position, disk);
        if (reason == plan_reason::disk_limit && m_.volume_of(disk).is_full_of_other_files) continue;
        m_.move(position, disk, reason);
        visit(position + 1, moves - 1);
        m_.undo();
      }
    }
  }

  cluster_model& m_;
  std::size_t first_step_;
  std::vector<model_volume> start_;
  std::vector<std::int64_t> racks_;  // by partition: the greedy result, which the search must match
  std::vector<model_step> best_;
  amount best_cost_ = 0;
  violation_list best_violations_{};
  std::size_t states_ = 0;
};

}  // namespace

void search_cheaper_steps(cluster_model& model, std::size_t first_step) {
  const bool has_goal = model.goal.is_even || std::ranges::any_of(model.volumes, &model_volume::needs_relief);
  if (has_goal && model.replicas.size() <= search_positions_max) step_search(model, first_step).run();
}

}  // namespace jackdaw::placement
