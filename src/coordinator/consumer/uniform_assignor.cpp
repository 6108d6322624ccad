#include <algorithm>
#include <cstdint>
#include <functional>
#include <queue>
#include <utility>

#include "assignors.hpp"
#include "jackdaw/base/assert.hpp"
#include "shared_topics.hpp"

namespace jackdaw::coordinator {
namespace {

constexpr std::int32_t no_owner = -1;

struct loaded_member {
  std::size_t load = 0;
  std::uint32_t member = 0;
  auto operator<=>(const loaded_member&) const = default;
};
// An entry counts as long as the member's load is still the same: code that changes a load adds an entry.
using least_loaded = std::priority_queue<loaded_member, std::vector<loaded_member>, std::greater<>>;
using most_loaded = std::priority_queue<loaded_member>;

struct place {
  std::uint32_t topic = 0;
  std::int32_t partition = 0;
};

// Partitions and their owners, on the way from the members' old targets to an even share for each member.
class sharing {
 public:
  explicit sharing(const assignor_input& in) : in_(in), loads_(in.members.size()), places_(in.members.size()) {
    owners_.reserve(in.topics.size());
    for (const auto& t : in.topics) owners_.emplace_back(static_cast<std::size_t>(t.partition_count), no_owner);
    for (std::uint32_t m = 0; m < in.members.size(); ++m) keep(m);
  }

  // Partitions without an owner go to the members with the fewest partitions.
  void fill(const shared_topics& shared) {
    auto least = queue_of<least_loaded>(shared);
    for (const auto t : shared.topics) {
      for (auto& owner : owners_[t]) {
        if (owner != no_owner) continue;
        const auto m = top(least);
        owner = static_cast<std::int32_t>(m);
        least.push({++loads_[m], m});
      }
    }
  }

  // Moves partitions from the members with the most to those with the fewest, as long as that makes the loads more
  // equal. True if anything moved.
  bool level(const shared_topics& shared) {
    for (const auto t : shared.topics) {
      for (std::size_t p = 0; p < owners_[t].size(); ++p) {
        places_[static_cast<std::size_t>(owners_[t][p])].push_back({t, static_cast<std::int32_t>(p)});
      }
    }
    auto least = queue_of<least_loaded>(shared);
    auto most = queue_of<most_loaded>(shared);
    bool has_moved = false;
    for (;;) {
      while (!most.empty() && (!is_current(most.top()) || places_[most.top().member].empty())) most.pop();
      if (most.empty()) break;
      const auto from = most.top().member;
      const auto to = top(least);
      if (loads_[from] < loads_[to] + 2) break;
      const place moved = places_[from].back();
      places_[from].pop_back();
      places_[to].push_back(moved);
      owners_[moved.topic][static_cast<std::size_t>(moved.partition)] = static_cast<std::int32_t>(to);
      --loads_[from];
      ++loads_[to];
      for (const auto m : {from, to}) {
        least.push({loads_[m], m});
        most.push({loads_[m], m});
      }
      has_moved = true;
    }
    for (const auto m : shared.members) places_[m].clear();
    return has_moved;
  }

  assignor_output result() const {
    assignor_output out(in_.members.size());
    for (std::size_t t = 0; t < owners_.size(); ++t) {
      for (std::size_t p = 0; p < owners_[t].size(); ++p) {
        if (owners_[t][p] == no_owner) continue;  // no member reads this topic
        give(out[static_cast<std::size_t>(owners_[t][p])], in_.topics[t].id, static_cast<std::int32_t>(p));
      }
    }
    return out;
  }

 private:
  void keep(std::uint32_t m) {
    const auto& subscribed = in_.subscriptions.at(in_.members[m].subscription);
    for (const auto& had : *in_.members[m].target) {
      const auto t = place_of(in_, had.topic);
      if (!t || !std::binary_search(subscribed.begin(), subscribed.end(), *t)) continue;
      for (const auto p : had.partitions) {
        if (p.value() < 0 || p.value() >= in_.topics[*t].partition_count) continue;  // as earlier releases stored
        auto& owner = owners_[*t][static_cast<std::size_t>(p.value())];
        if (owner != no_owner) continue;
        owner = static_cast<std::int32_t>(m);
        ++loads_[m];
      }
    }
  }

  template <class Queue>
  Queue queue_of(const shared_topics& shared) const {
    std::vector<loaded_member> all;
    all.reserve(shared.members.size());
    for (const auto m : shared.members) all.push_back({loads_[m], m});
    return Queue({}, std::move(all));
  }
  bool is_current(const loaded_member& entry) const { return loads_[entry.member] == entry.load; }
  std::uint32_t top(least_loaded& least) const {
    while (!is_current(least.top())) least.pop();
    JD_ASSERT(!least.empty(), in_.members.size());
    return least.top().member;
  }

  const assignor_input& in_;
  std::vector<std::vector<std::int32_t>> owners_;  // by topic and partition
  std::vector<std::size_t> loads_;                 // by member: partitions of all topics
  std::vector<std::vector<place>> places_;         // by member, only while level() runs
};

}  // namespace

assignor_output assign_uniformly(const assignor_input& in) {
  const auto all = topics_by_members(in);
  sharing s(in);
  for (const auto& shared : all) s.fill(shared);
  // Each move makes the loads more equal, so this ends; moves in one set of topics may allow others in another set.
  bool has_moved = true;
  while (has_moved) {
    has_moved = false;
    for (const auto& shared : all) has_moved = s.level(shared) || has_moved;
    if (all.size() == 1) break;
  }
  return s.result();
}

}  // namespace jackdaw::coordinator
