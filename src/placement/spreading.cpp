#include "spreading.hpp"

#include <algorithm>
#include <array>
#include <optional>

namespace jackdaw::placement {

namespace {

constexpr std::size_t chain_max = 8;
constexpr std::size_t remembered_max = 1024;  // moves between two brokers, until all are looked for again

// Compared in the order of the aim.
struct cost {
  std::array<std::int64_t, 3> parts{};

  auto operator<=>(const cost&) const = default;
  cost operator+(const cost& other) const {
    return {{parts[0] + other.parts[0], parts[1] + other.parts[1], parts[2] + other.parts[2]}};
  }
};
constexpr cost nothing{};

bool has(const std::vector<std::size_t>& all, std::size_t one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

// Replicas that could go from one broker to another, all at the same cost.
struct moves_between {
  cost each;
  std::vector<std::uint32_t> items;
};

class spreader {
 public:
  spreader(std::vector<spread_item>& items, std::vector<spread_broker>& brokers, spread_aim aim)
      : items_(items), brokers_(brokers), aim_(aim), moves_(brokers.size() * brokers.size()) {}

  void run() {
    for (bool is_better = true; is_better;) {
      find_moves();
      is_better = false;
      while (improve()) is_better = true;
    }
  }

 private:
  using edges = std::vector<std::optional<cost>>;  // row by row, between brokers and the load, which is the last one

  cost make(std::int64_t racks, std::int64_t load, std::int64_t moves) const {
    if (aim_ == spread_aim::least_moves) return {{moves, racks, load}};
    return {{racks, load, moves}};
  }

  std::int64_t in_rack(const spread_item& item, std::size_t rack) const {
    return std::count_if(item.on.begin(), item.on.end(), [&](std::size_t b) { return brokers_[b].rack == rack; });
  }

  // Racks and loads cost the sum of their squares.
  cost cost_of(const spread_item& item, std::size_t from, std::size_t to) const {
    const std::size_t left = brokers_[from].rack;
    const std::size_t entered = brokers_[to].rack;
    const std::int64_t racks = left == entered ? 0 : 2 * (in_rack(item, entered) - in_rack(item, left)) + 2;
    return make(racks, 0, (has(item.before, to) ? 0 : 1) - (has(item.before, from) ? 0 : 1));
  }

  bool can_move(const spread_item& item, std::size_t from, std::size_t to) const {
    return brokers_[to].is_open && has(item.on, from) && !has(item.on, to) && (item.may.empty() || has(item.may, to));
  }

  void find_moves() {
    for (auto& m : moves_) m.items.clear();
    for (std::size_t i = 0; i < items_.size(); ++i) {
      for (const std::size_t from : items_[i].on) {
        for (std::size_t to = 0; to < brokers_.size(); ++to)
          if (can_move(items_[i], from, to)) remember(i, from, to);
      }
    }
  }

  void remember(std::size_t item, std::size_t from, std::size_t to) {
    auto& known = moves_[from * brokers_.size() + to];
    const cost c = cost_of(items_[item], from, to);
    if (!known.items.empty() && known.each < c) return;
    if (!known.items.empty() && c < known.each) known.items.clear();
    known.each = c;
    if (known.items.size() < remembered_max) known.items.push_back(static_cast<std::uint32_t>(item));
  }

  // What was remembered may have changed since.
  std::optional<cost> cheapest(std::size_t from, std::size_t to) {
    auto& known = moves_[from * brokers_.size() + to];
    while (!known.items.empty()) {
      const auto& item = items_[known.items.back()];
      if (can_move(item, from, to) && cost_of(item, from, to) == known.each) return known.each;
      known.items.pop_back();
    }
    return std::nullopt;
  }

  edges graph() {
    const std::size_t load = brokers_.size();
    const std::size_t size = load + 1;
    edges out(size * size);
    for (std::size_t b = 0; b < load; ++b) {
      out[load * size + b] = make(0, 1 - 2 * brokers_[b].load, 0);
      out[b * size + load] = make(0, 1 + 2 * brokers_[b].load, 0);
      for (std::size_t to = 0; to < load; ++to)
        if (to != b) out[b * size + to] = cheapest(b, to);
    }
    return out;
  }

  // The best single move, if one makes things better: nearly always there is one.
  std::vector<std::size_t> best_move(const edges& graph) const {
    const std::size_t load = brokers_.size();
    const std::size_t size = load + 1;
    cost best = nothing;
    std::vector<std::size_t> out;
    for (std::size_t from = 0; from < load; ++from) {
      for (std::size_t to = 0; to < load; ++to) {
        if (!graph[from * size + to]) continue;
        const cost c = *graph[load * size + from] + *graph[from * size + to] + *graph[to * size + load];
        if (c < best) {
          best = c;
          out = {load, from, to, load};
        }
      }
    }
    return out;
  }

  // The shortest closed walk that costs less than nothing, from node to node; empty: none. Being the shortest it passes
  // no item twice, which would have made two shorter ones.
  std::vector<std::size_t> best_chain(const edges& graph) const {
    const std::size_t size = brokers_.size() + 1;
    std::vector<edges> walks{graph};  // by length
    std::vector<std::vector<std::size_t>> last;
    while (walks.size() < std::min(chain_max, size)) {
      lengthen(walks, last, graph);
      std::optional<std::size_t> start;
      for (std::size_t n = 0; n < size; ++n) {
        const auto& c = walks.back()[n * size + n];
        if (c && *c < nothing && (!start || *c < *walks.back()[*start * size + *start])) start = n;
      }
      if (!start) continue;
      std::vector<std::size_t> out{*start};
      for (std::size_t length = last.size(); length-- > 0;) out.push_back(last[length][*start * size + out.back()]);
      out.push_back(*start);
      std::reverse(out.begin(), out.end());
      return out;
    }
    return {};
  }

  // Walks that are longer by one, and the node before the last one of each.
  void lengthen(std::vector<edges>& walks, std::vector<std::vector<std::size_t>>& last, const edges& graph) const {
    const edges& shorter = walks.back();
    edges longer(graph.size());
    std::vector<std::size_t> over(graph.size());
    const std::size_t size = brokers_.size() + 1;
    for (std::size_t from = 0; from < size; ++from) {
      for (std::size_t by = 0; by < size; ++by) {
        if (!shorter[from * size + by]) continue;
        for (std::size_t to = 0; to < size; ++to) {
          if (!graph[by * size + to]) continue;
          const cost c = *shorter[from * size + by] + *graph[by * size + to];
          auto& known = longer[from * size + to];
          if (known && !(c < *known)) continue;
          known = c;
          over[from * size + to] = by;
        }
      }
    }
    walks.push_back(std::move(longer));
    last.push_back(std::move(over));
  }

  struct done_move {
    std::size_t item;
    std::size_t from;
    std::size_t to;
  };

  void move(const done_move& m) {
    auto& on = items_[m.item].on;
    *std::find(on.begin(), on.end(), m.from) = m.to;
    --brokers_[m.from].load;
    ++brokers_[m.to].load;
  }

  // While moves are known from before others were made, a chain can pass an item twice, and not be worth it.
  bool improve() {
    const edges now = graph();
    std::vector<std::size_t> chain = best_move(now);
    if (chain.empty()) chain = best_chain(now);
    cost total;
    std::vector<done_move> done;
    bool is_possible = !chain.empty();
    for (std::size_t i = 0; is_possible && i + 1 < chain.size(); ++i) {
      const std::size_t from = chain[i];
      const std::size_t to = chain[i + 1];
      if (from == brokers_.size() || to == brokers_.size()) {
        total = total + *now[from * (brokers_.size() + 1) + to];
        continue;
      }
      const std::size_t item = moves_[from * brokers_.size() + to].items.back();
      is_possible = can_move(items_[item], from, to);
      if (!is_possible) break;
      total = total + cost_of(items_[item], from, to);
      done.push_back({item, from, to});
      move(done.back());
    }
    if (is_possible && total < nothing) return true;
    for (auto m = done.rbegin(); m != done.rend(); ++m) move({m->item, m->to, m->from});
    return false;
  }

  std::vector<spread_item>& items_;
  std::vector<spread_broker>& brokers_;
  spread_aim aim_;
  std::vector<moves_between> moves_;
};

}  // namespace

void spread(std::vector<spread_item>& items, std::vector<spread_broker>& brokers, spread_aim aim) {
  spreader(items, brokers, aim).run();
}

}  // namespace jackdaw::placement
