// Runs plans on random clusters, with an independent account of the disks.
#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <map>
#include <set>
#include <utility>

#include "jackdaw/base/random.hpp"
#include "jackdaw/placement/cluster_plan.hpp"

namespace jackdaw::placement {
namespace {

// Broker IDs are indexes, and so are the directory paths within a broker.
struct sized_cluster {
  std::vector<plan_broker> brokers;
  std::vector<plan_partition> partitions;  // the partition ID is the index
  plan_goal goal{.replicas = {}, .tolerance_bytes = 0};
  std::map<const plan_directory*, std::int64_t> other_files{};  // only where they exceed the limit

  plan_broker& broker(broker_id id) { return brokers[static_cast<std::size_t>(id.value())]; }
  plan_directory& directory(const plan_log& log) { return broker(log.broker).directories[std::stoul(log.directory)]; }
};

std::uint64_t plan_seeds(std::uint64_t normally) {
  const char* factor = std::getenv("JACKDAW_PLAN_SEED_FACTOR");  // NOLINT(concurrency-mt-unsafe)
  return normally * (factor != nullptr ? std::stoul(factor) : 1);
}

std::int64_t between(random_source& random, std::int64_t low, std::int64_t high) {
  return low + static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(high - low + 1)));
}

std::int64_t used_of(const plan_directory& d) { return *d.capacity_bytes - *d.free_bytes; }

// Low broker IDs get more replicas, and a few partitions are much larger than the others.
void add_random_partition(sized_cluster& c, random_source& random, std::size_t factor, std::int64_t largest,
                          bool sizes_differ) {
  plan_partition p{
      "t" + std::to_string(random.below(3)), partition_id{static_cast<std::int32_t>(c.partitions.size())}, {}, {}};
  const std::int64_t bytes = between(random, 1, random.one_in(3) ? largest : largest / 5);
  for (int attempt = 0; attempt < 50 && p.replicas.size() < factor; ++attempt) {
    const broker_id id{
        static_cast<std::int32_t>(std::min(random.below(c.brokers.size()), random.below(c.brokers.size() + 1)))};
    const plan_log log{id, std::to_string(random.below(c.broker(id).directories.size())),
                       sizes_differ ? between(random, bytes * 9 / 10, bytes) : bytes};
    if (std::ranges::count(p.replicas, id) > 0 || *c.directory(log).free_bytes < *log.bytes) continue;
    *c.directory(log).free_bytes -= *log.bytes;
    p.replicas.push_back(id);
    p.logs.push_back(log);
  }
  p.in_sync = p.replicas;
  if (!p.replicas.empty()) c.partitions.push_back(p);
}

sized_cluster random_cluster(std::uint64_t seed) {
  random_source random(seed);
  sized_cluster c;
  const auto racks = 1 + random.below(3);
  for (std::int32_t b = 0, count = static_cast<std::int32_t>(between(random, 4, 7)); b < count; ++b) {
    c.brokers.push_back({broker_id{b}, std::to_string(random.below(racks))});
    for (std::int64_t d = 0, directories = between(random, 1, 2); d < directories; ++d) {
      const std::int64_t capacity = between(random, 5, 15) * 1000;
      c.brokers.back().directories.push_back({std::to_string(d), "", capacity, capacity - between(random, 0, 500)});
    }
  }
  const bool sizes_differ = random.one_in(2), has_traffic = random.one_in(2);
  for (auto n = between(random, 12, 60); n > 0; --n)
    add_random_partition(c, random, 1 + random.below(3), 3000, sizes_differ);
  for (auto& p : c.partitions) {
    p.is_pinned = random.one_in(20);
    p.bytes_per_second = has_traffic ? between(random, 0, 3) << 20 : 0;
  }
  const auto kind = random.below(6);
  c.goal.is_even = kind < 3;
  if (kind == 2 || kind == 3) c.brokers[random.below(c.brokers.size())].is = plan_broker::state::leaving;
  if (kind == 4) c.goal.replicas = static_cast<std::int32_t>(between(random, 1, 3));
  c.goal.relieves_disks = kind == 5;
  c.goal.rebuilds = kind == 5 && random.one_in(2);
  if (c.goal.rebuilds) c.brokers[1].is = plan_broker::state::down;
  for (auto& p : c.partitions) {
    if (c.goal.rebuilds && std::ranges::count(p.replicas, broker_id{1}) > 0) p.failed = {broker_id{1}};
  }
  return c;
}

// Turns half of the volumes into large ones that other files fill beyond the limit.
void add_other_files(sized_cluster& c, std::uint64_t seed) {
  random_source random(seed);
  for (auto& b : c.brokers) {
    for (auto& d : b.directories) {
      if (random.one_in(2)) continue;
      d.capacity_bytes = 10'000'000;
      d.free_bytes = between(random, 100'000, 1'400'000);
      c.other_files[&d] = used_of(d);
    }
  }
  for (const auto& p : c.partitions) {
    for (const auto& log : p.logs)
      if (c.other_files.contains(&c.directory(log))) *c.directory(log).free_bytes -= *log.bytes;
  }
}

std::size_t rack_pairs(sized_cluster& c, const std::vector<broker_id>& replicas) {
  std::size_t out = 0;
  for (const auto a : replicas)
    for (const auto b : replicas) out += a < b && c.broker(a).rack == c.broker(b).rack ? 1U : 0U;
  return out;
}

// Creates the new copies, and returns the logs that are deleted when the move completes.
std::vector<plan_log> start_move(sized_cluster& c, const planned_move& planned) {
  const auto& move = planned.move;
  auto& p = c.partitions[static_cast<std::size_t>(move.id.value())];
  EXPECT_EQ(move.from, p.replicas);
  EXPECT_FALSE(p.is_pinned);
  EXPECT_EQ(std::set(move.to.begin(), move.to.end()).size(), move.to.size());
  auto deleted = std::exchange(p.logs, {});
  const auto largest = std::ranges::max(deleted, {}, &plan_log::bytes).bytes;
  for (std::size_t i = 0; i < move.to.size(); ++i) {
    const bool is_chosen = !move.directories.empty() && move.directories[i] != "any";
    const auto old = std::ranges::find(deleted, move.to[i], &plan_log::broker);
    if (old != deleted.end() && !is_chosen) {
      p.logs.push_back(*old);
      deleted.erase(old);
      continue;
    }
    p.logs.push_back({move.to[i], is_chosen ? move.directories[i] : "0", old != deleted.end() ? old->bytes : largest});
    auto& d = c.directory(p.logs.back());
    *d.free_bytes -= *p.logs.back().bytes;
    if (const auto others = c.other_files.find(&d); others != c.other_files.end()) {
      EXPECT_LE((used_of(d) - others->second) * 100, *d.capacity_bytes - others->second);
    } else {
      EXPECT_LE(used_of(d) * 100, *d.capacity_bytes * c.goal.disk_limit_percent);
    }
  }
  p.in_sync = p.replicas = move.to;
  return deleted;
}

std::int64_t run_plan(sized_cluster& c, const cluster_plan& plan) {
  std::int64_t copied = 0;
  for (const auto& stage : plan.stages) {
    std::vector<plan_log> deleted;
    for (const auto& m : stage) {
      std::ranges::copy(start_move(c, m), std::back_inserter(deleted));
      copied += m.bytes;
    }
    for (const auto& log : deleted) *c.directory(log).free_bytes += *log.bytes;
  }
  return copied;
}

TEST(cluster_plan_property, disks_stay_within_limits_and_a_second_plan_is_empty) {
  for (std::uint64_t seed = 0; seed < plan_seeds(250); ++seed) {
    SCOPED_TRACE(seed);
    auto c = random_cluster(seed);
    if (seed % 250 >= 200) add_other_files(c, seed);
    const auto before = c.partitions;
    const auto plan = plan_cluster(c.brokers, c.partitions, c.goal);
    ASSERT_TRUE(plan);
    run_plan(c, *plan);
    std::set<partition_id> for_higher_goal;
    for (const auto& stage : plan->stages)
      for (const auto& m : stage)
        if (m.reason < plan_reason::racks) for_higher_goal.insert(m.move.id);
    for (std::size_t p = 0; p < before.size(); ++p) {
      if (for_higher_goal.contains(before[p].id)) continue;
      EXPECT_LE(rack_pairs(c, c.partitions[p].replicas), rack_pairs(c, before[p].replicas));
    }
    const auto second = plan_cluster(c.brokers, c.partitions, c.goal);
    ASSERT_TRUE(second);
    EXPECT_TRUE(second->stages.empty()) << name_of(second->stages[0][0].reason);
  }
}

// Tries every assignment of a cluster with one directory per broker and one rack.
class exhaustive_search {
 public:
  explicit exhaustive_search(const sized_cluster& c) : c_(c), masks_(c.partitions.size()) {}

  std::optional<std::int64_t> fewest_bytes() {
    assign(0, 0);
    return best_;
  }

  bool is_met_by(const sized_cluster& result) {
    for (std::size_t p = 0; p < masks_.size(); ++p) masks_[p] = mask_of(result.partitions[p]);
    return meets_goals();
  }

 private:
  static unsigned mask_of(const plan_partition& p) {
    unsigned out = 0;
    for (const auto id : p.replicas) out |= 1U << id.value();
    return out;
  }

  void assign(std::size_t p, std::int64_t copied) {
    if (best_ && copied >= *best_) return;
    if (p == masks_.size()) {
      if (meets_goals()) best_ = copied;
      return;
    }
    const unsigned before = mask_of(c_.partitions[p]);
    for (masks_[p] = 1; masks_[p] < 1U << c_.brokers.size(); ++masks_[p]) {
      if (std::popcount(masks_[p]) == std::popcount(before))
        assign(p + 1, copied + std::popcount(masks_[p] & ~before) * *c_.partitions[p].logs[0].bytes);
    }
  }

  bool meets_goals() const {
    const std::size_t n = c_.brokers.size();
    std::vector<std::int64_t> used(n);
    std::map<std::string, std::vector<int>> counts;
    std::int64_t total = 0;
    for (std::size_t p = 0; p < masks_.size(); ++p) {
      for (std::size_t b = 0; b < n; ++b) {
        if ((masks_[p] >> b & 1U) == 0) continue;
        used[b] += *c_.partitions[p].logs[0].bytes;
        total += *c_.partitions[p].logs[0].bytes;
        for (const auto& key : {c_.partitions[p].topic, std::string()}) ++counts.try_emplace(key, n).first->second[b];
      }
    }
    const double mean = static_cast<double>(total) / static_cast<double>(n);
    for (std::size_t b = 0; b < n; ++b) {
      const std::int64_t start = used_of(c_.brokers[b].directories[0]);
      if (used[b] > (start > 8500 ? 8000 : std::max<std::int64_t>(start, 8000))) return false;
      if (c_.goal.is_even && std::abs(static_cast<double>(used[b]) - mean) >= std::min(400.0, mean / 5) + 1)
        return false;
    }
    return !c_.goal.is_even || std::ranges::all_of(counts, [](const auto& c) {
      return std::ranges::max(c.second) - std::ranges::min(c.second) <= 1;
    });
  }

  const sized_cluster c_;
  std::vector<unsigned> masks_;
  std::optional<std::int64_t> best_;
};

TEST(cluster_plan_property, small_cases_copy_at_most_one_and_a_half_times_the_optimum) {
  int compared = 0;
  double worst = 1;
  for (std::uint64_t seed = 0; seed < plan_seeds(100); ++seed) {
    SCOPED_TRACE(seed);
    random_source random(seed);
    sized_cluster c;
    c.goal.is_even = random.one_in(2);
    c.goal.relieves_disks = true;
    for (std::int32_t b = 0; b < 3; ++b)
      c.brokers.push_back({.id = broker_id{b}, .directories = {{"0", "", 10'000, 10'000}}});
    for (auto n = between(random, 5, 7); n > 0; --n)
      add_random_partition(c, random, 1 + random.below(2), c.goal.is_even ? 1200 : 6000, false);
    exhaustive_search search(c);
    const auto optimum = search.fewest_bytes();
    const auto plan = plan_cluster(c.brokers, c.partitions, c.goal);
    ASSERT_TRUE(plan);
    const std::int64_t copied = run_plan(c, *plan);
    if (!optimum) continue;
    // The exhaustive search ignores that both copies need space during a move, which matters only on full disks.
    EXPECT_TRUE(search.is_met_by(c) || !c.goal.is_even);
    if (!search.is_met_by(c)) continue;
    EXPECT_LE(copied * 2, *optimum * 3);
    if (*optimum == 0) continue;
    ++compared;
    worst = std::max(worst, static_cast<double>(copied) / static_cast<double>(*optimum));
  }
  EXPECT_GE(compared, 20);
  RecordProperty("compared", compared);
  RecordProperty("worst_ratio", std::to_string(worst));
}

}  // namespace
}  // namespace jackdaw::placement
