// Turns the steps into moves, and groups those into stages that fit on the disks while both copies exist.
#include <algorithm>
#include <set>
#include <tuple>

#include "planning.hpp"

namespace jackdaw::placement {

namespace {

struct transition {
  std::size_t partition;
  plan_reason reason;
  std::vector<model_replica> from;
  std::vector<model_replica> to;
  bool is_last = true;  // of its partition
};

std::vector<transition> transitions_of(const cluster_model& m, const replica_lists& after, bool merges) {
  std::vector<transition> out;
  std::vector<std::size_t> latest(m.partitions.size(), nowhere);
  const auto begin = [&](std::size_t p, plan_reason reason) {
    const auto original = m.of(p, m.original);
    const auto from = latest[p] == nowhere ? std::vector(original.begin(), original.end()) : out[latest[p]].to;
    if (latest[p] != nowhere) out[latest[p]].is_last = false;
    latest[p] = out.size();
    out.push_back({p, reason, from, from});
  };
  for (const auto& step : m.steps) {
    const std::size_t p = step.to.partition;
    if (!merges || latest[p] == nowhere) begin(p, step.reason);
    auto& t = out[latest[p]];
    t.reason = std::min(t.reason, step.reason);
    t.to[step.position - m.partitions[p].first] = step.to;
  }
  for (std::size_t p = 0; p < latest.size(); ++p)
    if (latest[p] == nowhere && !m.partitions[p].is_pinned && after[p] != m.input_partitions[p].replicas)
      begin(p, plan_reason::leadership);
  return out;
}

// The replicas of `all` whose directory holds none of `others`.
std::vector<model_replica> only_in(std::vector<model_replica> all, const std::vector<model_replica>& others) {
  std::erase_if(all, [&](const auto& r) {
    return !r.exists() || std::ranges::find(others, r.directory, &model_replica::directory) != others.end();
  });
  return all;
}

class stager {
 public:
  stager(const cluster_model& model, const replica_lists& after) : m_(model), after_(after) {
    for (const auto& v : m_.volumes) used_.push_back(v.used + v.draining);
    for (const auto& step : m_.steps) {
      add(used_, step.to, -1);
      add(used_, step.from, 1);
    }
  }

  // Merged moves can run in any order. Otherwise a stage ends at the first move that has to wait.
  std::vector<planned_move> next_stage(std::vector<transition>& waiting, bool merges) {
    std::vector<planned_move> out;
    std::vector<transition> later;
    std::set<std::size_t> moving;
    auto peak = used_;
    for (auto& t : waiting) {
      const auto added = only_in(t.to, t.from);
      if ((!merges && (!later.empty() || !moving.insert(t.partition).second)) || !reserve(peak, added)) {
        later.push_back(std::move(t));
        continue;
      }
      for (const auto& r : added) add(used_, r, 1);
      for (const auto& r : only_in(t.from, t.to)) add(used_, r, -1);
      auto move = describe(t, added);
      if (move.move.from != move.move.to || !added.empty()) out.push_back(std::move(move));
    }
    waiting = std::move(later);
    std::ranges::sort(out, {}, [](const auto& p) { return std::tie(p.move.topic, p.move.id); });
    return out;
  }

 private:
  void add(std::vector<amount>& used, const model_replica& r, amount sign) const {
    if (r.exists() && !r.is_estimated) used[m_.disks[r.disk].volume] += sign * r.bytes;
  }

  bool reserve(std::vector<amount>& peak, const std::vector<model_replica>& added) const {
    const auto change = [&](amount sign) {
      for (const auto& r : added) peak[m_.disks[r.disk].volume] += sign * m_.with_reserve(r.bytes);
    };
    change(1);
    const bool fits = std::ranges::all_of(added, [&](const auto& r) {
      return !m_.volume_of(r.disk).is_known || peak[m_.disks[r.disk].volume] <= m_.volume_of(r.disk).limit;
    });
    if (!fits) change(-1);
    return fits;
  }

  planned_move describe(const transition& t, const std::vector<model_replica>& added) {
    const auto& input = m_.input_partitions[t.partition];
    auto& current = lists_.try_emplace(t.partition, input.replicas).first->second;
    std::vector<broker_id> ids;
    for (const auto& r : t.to)
      if (r.exists()) ids.push_back(m_.input_brokers[r.broker].id);
    planned_move out{{input.topic, input.id, current, t.is_last ? after_[t.partition] : keeping_order(current, ids)},
                     t.reason};
    current = out.move.to;
    if (added.empty() && out.move.from.size() == current.size()) out.reason = plan_reason::leadership;
    out.is_size_known = added.empty() || m_.partitions[t.partition].is_size_known;
    amount bytes = 0;
    for (const auto& r : added) {
      bytes += r.bytes;
      const auto& broker = m_.input_brokers[r.broker];
      if (broker.directories.size() < 2) continue;
      out.move.directories.resize(current.size(), "any");
      const auto index = static_cast<std::size_t>(std::ranges::find(current, broker.id) - current.begin());
      out.move.directories[index] = m_.directories[r.directory].input->path;
    }
    out.bytes = to_integer(bytes);
    return out;
  }

  const cluster_model& m_;
  const replica_lists& after_;
  std::vector<amount> used_;  // by volume, after the stages so far
  std::map<std::size_t, std::vector<broker_id>> lists_;
};

}  // namespace

std::optional<std::vector<std::vector<planned_move>>> stage_moves(const cluster_model& model,
                                                                  const replica_lists& after, bool merges) {
  std::vector<std::vector<planned_move>> out;
  stager stages(model, after);
  for (auto waiting = transitions_of(model, after, merges); !waiting.empty();) {
    const std::size_t before = waiting.size();
    auto stage = stages.next_stage(waiting, merges);
    if (waiting.size() == before) return std::nullopt;
    if (!stage.empty()) out.push_back(std::move(stage));
  }
  return out;
}

}  // namespace jackdaw::placement
