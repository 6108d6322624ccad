#include "consumer/assignors.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>
#include <set>
#include <string>

#include "jackdaw/base/random.hpp"

namespace jackdaw::coordinator {
namespace {

struct asked_group {
  assignor_input in;
  std::vector<std::string> names;
  std::vector<partition_list> targets;

  explicit asked_group(std::vector<std::int32_t> sizes) {
    for (std::size_t i = 0; i < sizes.size(); ++i) in.topics.push_back({{1, i}, sizes[i]});
  }
  void add(std::vector<std::uint32_t> topics, partition_list target = {}) {
    const auto known = std::find(in.subscriptions.begin(), in.subscriptions.end(), topics);
    const auto at = static_cast<std::size_t>(known - in.subscriptions.begin());
    if (known == in.subscriptions.end()) in.subscriptions.push_back(std::move(topics));
    in.members.push_back({{}, at, nullptr});
    names.push_back("m" + std::to_string(1000 + names.size()));
    targets.push_back(std::move(target));
  }
  const assignor_input& question() {
    for (std::size_t i = 0; i < names.size(); ++i) {
      in.members[i].name = names[i];
      in.members[i].target = &targets[i];
    }
    return in;
  }
};

std::size_t partitions_in(const partition_list& list) {
  return std::accumulate(list.begin(), list.end(), std::size_t{0},
                         [](std::size_t sum, const auto& t) { return sum + t.partitions.size(); });
}

// Each partition that somebody reads has one owner, who is subscribed to it.
void check_shares(const asked_group& g, const assignor_output& out) {
  std::set<std::pair<uuid, partition_id>> given;
  for (std::size_t m = 0; m < out.size(); ++m) {
    for (const auto& t : out[m]) {
      EXPECT_TRUE(std::is_sorted(t.partitions.begin(), t.partitions.end()));
      const auto& topics = g.in.subscriptions[g.in.members[m].subscription];
      EXPECT_TRUE(std::binary_search(topics.begin(), topics.end(), t.topic.low));
      for (const auto p : t.partitions) EXPECT_TRUE(given.emplace(t.topic, p).second);
    }
  }
  std::set<std::uint32_t> read;
  for (const auto& m : g.in.members) {
    const auto& topics = g.in.subscriptions[m.subscription];
    read.insert(topics.begin(), topics.end());
  }
  std::size_t all = 0;
  for (const auto t : read) all += static_cast<std::size_t>(g.in.topics[t].partition_count);
  EXPECT_EQ(given.size(), all);
}

std::size_t count_moved(const std::vector<partition_list>& from, const assignor_output& to) {
  std::set<std::tuple<std::size_t, uuid, partition_id>> before;
  for (std::size_t m = 0; m < from.size(); ++m) {
    for (const auto& t : from[m]) {
      for (const auto p : t.partitions) before.emplace(m, t.topic, p);
    }
  }
  for (std::size_t m = 0; m < to.size(); ++m) {
    for (const auto& t : to[m]) {
      for (const auto p : t.partitions) before.erase({m, t.topic, p});
    }
  }
  return before.size();
}

TEST(uniform_assignor, gives_everybody_as_much_and_moves_no_more_than_that_takes) {
  asked_group g({6, 3});
  for (int i = 0; i < 3; ++i) g.add({0, 1});
  g.targets = assign_uniformly(g.question());
  check_shares(g, g.targets);
  for (const auto& share : g.targets) EXPECT_EQ(partitions_in(share), 3U);
  EXPECT_EQ(assign_uniformly(g.question()), g.targets) << "nothing changed";
  g.add({0, 1});
  const auto with_four = assign_uniformly(g.question());
  check_shares(g, with_four);
  EXPECT_EQ(count_moved(g.targets, with_four), 2U);
  EXPECT_EQ(partitions_in(with_four[3]), 2U);
}

TEST(uniform_assignor, unequal_subscriptions_are_as_equal_as_they_allow) {
  asked_group g({8, 4});
  g.add({0});
  g.add({0, 1});
  g.add({1});
  const auto out = assign_uniformly(g.question());
  check_shares(g, out);
  for (const auto& share : out) EXPECT_EQ(partitions_in(share), 4U);
}

TEST(uniform_assignor, what_is_gone_is_nobodys) {
  asked_group g({2});
  g.add({0}, {{{1, 0}, {partition_id{0}, partition_id{5}}}, {{9, 9}, {partition_id{0}}}});
  const auto out = assign_uniformly(g.question());
  check_shares(g, out);
  EXPECT_EQ(partitions_in(out[0]), 2U);
}

TEST(range_assignor, gives_ranges_that_match_across_topics) {
  asked_group g({5, 5, 1});
  for (int i = 0; i < 2; ++i) g.add({0, 1, 2});
  const auto out = assign_ranges(g.question());
  check_shares(g, out);
  ASSERT_EQ(out[0].size(), 3U);
  EXPECT_EQ(out[0][0].partitions, (std::vector<partition_id>{partition_id{0}, partition_id{1}, partition_id{2}}));
  EXPECT_EQ(out[0][0].partitions, out[0][1].partitions);
  EXPECT_EQ(out[1].size(), 2U);
}

TEST(range_assignor, members_keep_their_order) {
  asked_group g({4});
  g.add({0}, {{{1, 0}, {partition_id{2}, partition_id{3}}}});
  g.add({0}, {{{1, 0}, {partition_id{0}, partition_id{1}}}});
  EXPECT_EQ(assign_ranges(g.question()), g.targets);
}

TEST(assignors, any_group_gets_all_of_it_once) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE(seed);
    random_source random(seed);
    std::vector<std::int32_t> sizes;
    for (std::size_t i = 0, n = 1 + random.below(5); i < n; ++i)
      sizes.push_back(static_cast<std::int32_t>(random.below(12)));
    asked_group g(sizes);
    for (std::size_t i = 0, n = 1 + random.below(8); i < n; ++i) {
      std::vector<std::uint32_t> topics;
      for (std::uint32_t t = 0; t < sizes.size(); ++t) {
        if (random.one_in(2)) topics.push_back(t);
      }
      g.add(topics);
    }
    for (const auto assign : {assign_uniformly, assign_ranges}) {
      g.targets.assign(g.names.size(), {});
      for (int round = 0; round < 2; ++round) {
        auto out = assign(g.question());
        check_shares(g, out);
        g.targets = std::move(out);
      }
    }
  }
}

TEST(assignors, a_thousand_members_share_ten_thousand_partitions) {
  asked_group g(std::vector<std::int32_t>(100, 100));
  std::vector<std::uint32_t> all(100);
  std::iota(all.begin(), all.end(), 0U);
  for (int i = 0; i < 999; ++i) g.add(all);
  g.targets = assign_uniformly(g.question());
  g.add(all);
  const auto out = assign_uniformly(g.question());
  check_shares(g, out);
  EXPECT_EQ(partitions_in(out.back()), 10U);
  EXPECT_LE(count_moved(g.targets, out), 10U);
}

}  // namespace
}  // namespace jackdaw::coordinator
