// Plans for small clusters against the best of all that there could be.
#include "jackdaw/placement/planner.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "jackdaw/base/random.hpp"

namespace jackdaw::placement {
namespace {

using state = plan_broker::state;
using assignment = std::vector<std::vector<broker_id>>;  // by partition

struct cluster {
  std::vector<plan_broker> brokers;
  std::vector<plan_partition> partitions;
  plan_goal goal;

  const plan_broker& broker(broker_id id) const { return brokers[static_cast<std::size_t>(id.value())]; }
};

std::vector<broker_id> draw(random_source& random, std::size_t brokers, std::size_t count) {
  std::vector<broker_id> out;
  while (out.size() < count) {
    const broker_id id{static_cast<std::int32_t>(random.below(brokers))};
    if (std::find(out.begin(), out.end(), id) == out.end()) out.push_back(id);
  }
  return out;
}

cluster any_cluster(std::uint64_t seed) {
  random_source random(seed);
  cluster out;
  const std::size_t brokers = 2 + random.below(3);
  const std::size_t racks = 1 + random.below(3);
  for (std::size_t b = 0; b < brokers; ++b) {
    out.brokers.push_back({broker_id{static_cast<std::int32_t>(b)}, "rack" + std::to_string(random.below(racks))});
  }
  const std::size_t partitions = 1 + random.below(4);
  for (std::size_t p = 0; p < partitions; ++p) {
    const auto replicas = draw(random, brokers, 1 + random.below(std::min<std::size_t>(brokers, 3)));
    out.partitions.push_back({random.one_in(2) ? "a" : "b", partition_id{static_cast<std::int32_t>(p)}, replicas,
                              random.one_in(4) ? std::vector{replicas.back()} : replicas});
  }
  out.goal.is_even = random.one_in(2);
  if (random.one_in(2)) out.goal.replicas = 1 + static_cast<std::int32_t>(random.below(brokers));
  if (random.one_in(2)) out.brokers[random.below(brokers)].is = state::leaving;
  if (!out.goal.is_even && !out.goal.replicas && random.one_in(3)) out.brokers[random.below(brokers)].is = state::down;
  return out;
}

std::int64_t squares(const std::map<std::string, std::int64_t>& counts) {
  std::int64_t sum = 0;
  for (const auto& [name, n] : counts) sum += n * n;
  return sum;
}

// What counts, in the order in which it does: less is better.
std::vector<std::int64_t> price(const cluster& c, const assignment& all) {
  std::int64_t racks = 0;
  std::int64_t moves = 0;
  std::map<std::string, std::int64_t> load;
  for (std::size_t p = 0; p < all.size(); ++p) {
    const auto& before = c.partitions[p].replicas;
    std::map<std::string, std::int64_t> in_rack;
    for (const broker_id b : all[p]) {
      ++in_rack[c.broker(b).rack];
      ++load[std::to_string(b.value())];
      if (std::find(before.begin(), before.end(), b) == before.end()) ++moves;
    }
    racks += squares(in_rack);
  }
  if (c.goal.is_even) return {racks, squares(load), moves};
  return {moves, racks, squares(load)};
}

bool may_hold(const cluster& c, const plan_partition& p, broker_id b) {
  const state is = c.broker(b).is;
  if (is == state::serves) return true;
  return is == state::down && std::find(p.replicas.begin(), p.replicas.end(), b) != p.replicas.end();
}

std::size_t wanted(const cluster& c, const plan_partition& p) {
  return c.goal.replicas ? static_cast<std::size_t>(*c.goal.replicas) : p.replicas.size();
}

void try_all(const cluster& c, assignment& now, std::vector<std::int64_t>& best) {
  if (now.size() == c.partitions.size()) {
    const auto p = price(c, now);
    if (best.empty() || p < best) best = p;
    return;
  }
  const plan_partition& p = c.partitions[now.size()];
  for (std::uint32_t set = 0; set < (1U << c.brokers.size()); ++set) {
    std::vector<broker_id> on;
    bool fits = true;
    for (const auto& b : c.brokers) {
      if ((set >> static_cast<std::uint32_t>(b.id.value()) & 1U) == 0) continue;
      fits = fits && may_hold(c, p, b.id);
      on.push_back(b.id);
    }
    if (!fits || on.size() != wanted(c, p)) continue;
    now.push_back(on);
    try_all(c, now, best);
    now.pop_back();
  }
}

assignment after(const cluster& c, const std::vector<partition_move>& moves) {
  assignment out;
  for (const auto& p : c.partitions) {
    const auto m =
        std::find_if(moves.begin(), moves.end(), [&](const auto& x) { return x.topic == p.topic && x.id == p.id; });
    out.push_back(m == moves.end() ? p.replicas : m->to);
  }
  return out;
}

void check_plan(const cluster& c) {
  std::vector<std::int64_t> best;
  assignment begun;
  try_all(c, begun, best);
  const auto planned = plan_moves(c.brokers, c.partitions, c.goal);
  if (!planned) {
    EXPECT_EQ(planned.error().code, errc::invalid_argument);
    EXPECT_TRUE(best.empty());
    return;
  }
  const assignment all = after(c, *planned);
  for (std::size_t p = 0; p < all.size(); ++p) {
    EXPECT_EQ(all[p].size(), wanted(c, c.partitions[p]));
    EXPECT_EQ((std::set<broker_id>(all[p].begin(), all[p].end()).size()), all[p].size());
    for (const broker_id b : all[p]) EXPECT_TRUE(may_hold(c, c.partitions[p], b));
  }
  EXPECT_EQ(price(c, all), best);
}

TEST(reassignment_plans, are_as_good_as_any_that_there_could_be) {
  for (std::uint64_t seed = 0; seed < 3000 && !::testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    check_plan(any_cluster(seed));
  }
}

// More than can be tried out.
TEST(reassignment_plans, give_new_brokers_their_share_and_no_more) {
  for (std::uint64_t seed = 0; seed < 100 && !::testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    random_source random(seed);
    const std::size_t old = 3 + random.below(5);
    const std::size_t added = 1 + random.below(3);
    std::vector<plan_broker> brokers;
    for (std::size_t b = 0; b < old + added; ++b) brokers.push_back({broker_id{static_cast<std::int32_t>(b)}});
    std::vector<plan_partition> partitions;
    const std::size_t count = old * (5 + random.below(20));
    for (std::size_t p = 0; p < count; ++p) {
      const auto at = [&](std::size_t n) { return broker_id{static_cast<std::int32_t>((p + n) % old)}; };
      const std::vector<broker_id> replicas{at(0), at(1), at(2)};
      partitions.push_back({"t", partition_id{static_cast<std::int32_t>(p)}, replicas, replicas});
    }
    const auto planned = plan_moves(brokers, partitions, {std::nullopt, true});
    std::size_t moved = 0;
    for (const auto& m : *planned) {
      for (const broker_id b : m.added()) EXPECT_GE(static_cast<std::size_t>(b.value()), old);
      moved += m.added().size();
    }
    const std::size_t share = 3 * count / (old + added);
    EXPECT_GE(moved, share * added);
    EXPECT_LE(moved, (share + 1) * added);
  }
}

}  // namespace
}  // namespace jackdaw::placement
