// A sweep visits all groups or transactional IDs in steps. Each step takes bounded time and proposes a bounded number
// of bytes, so it can end in the middle of a group.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "jackdaw/coordinator/group_table.hpp"

namespace jackdaw::coordinator {

// on_time() handles at most this many deadlines in one call, because all of them can be due at once after a takeover.
inline constexpr int deadlines_per_turn = 500;

// The first item that has not been visited. The default is the start.
struct sweep_position {
  std::string name{};
  offset_key offset{};
  std::optional<pending_key> pending{};  // set once all committed offsets of the group are visited
  uuid share_topic{};
  partition_id share_partition{};
};

// Where the next step starts; empty at the end of the sweep.
using sweep_progress = std::optional<sweep_position>;

class sweep_budget {
 public:
  static constexpr std::size_t step_bytes = 1 << 20;

  bool is_spent() const noexcept { return visits_ >= step_visits || bytes_ >= step_bytes; }
  void visit_group(const std::string& name) noexcept {
    visits_ += visits_per_group;
    bytes_ += 2 * name.size();
  }
  void visit_item() noexcept { ++visits_; }
  void add_item(std::size_t name_bytes) noexcept { bytes_ += item_bytes + name_bytes; }

 private:
  static constexpr std::size_t step_visits = 16'384;
  static constexpr std::size_t visits_per_group = 32;
  static constexpr std::size_t item_bytes = 128;

  std::size_t visits_ = 0;
  std::size_t bytes_ = 0;
};

// One step over a map by name. `visit(value, position, budget)` returns false if the budget ran out, and then leaves
// `position` at the next item of that value.
template <class Map, class Visit>
sweep_progress sweep_step(const Map& map, sweep_position position, const Visit& visit) {
  sweep_budget budget;
  for (auto at = map.lower_bound(position.name); at != map.end(); ++at) {
    if (at.key() != position.name) position = {at.key()};
    if (budget.is_spent() || !visit(*at.value(), position, budget)) return position;
    budget.visit_group(at.key());
  }
  return std::nullopt;
}

}  // namespace jackdaw::coordinator
