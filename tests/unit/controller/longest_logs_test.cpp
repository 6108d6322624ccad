// The choice of the longest log where leader epochs decrease.
#include "jackdaw/controller/longest_logs.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <random>
#include <vector>

#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

int longest_of_three(const replica_extents& extents, const metadata::broker_list& last_in_sync) {
  return longest_log({broker_id(1), broker_id(2), broker_id(3)}, extents, last_in_sync).value();
}

// The extent of a replica with the offsets [start, end) of a log that has these epochs, as the import finds it.
log_extent imported_extent(const std::vector<int>& epochs, std::size_t start, std::size_t end) {
  const auto at = [](std::size_t i) { return offset(static_cast<std::int64_t>(i)); };
  log_extent extent{leader_epoch(epochs[end - 1]), at(end), {}, at(start)};
  int highest = epochs[start];
  for (std::size_t i = start + 1; i < end; ++i) {
    if (epochs[i] < epochs[i - 1]) extent.superseded = {at(i), leader_epoch(highest)};
    if (epochs[i] != epochs[i - 1]) extent.last_epoch_start = at(i);
    highest = std::max(highest, epochs[i]);
  }
  return extent;
}

TEST(longest_log_choice, a_stale_replica_between_two_decreases_is_not_elected) {
  // The last leader copied the decrease at offset 2, and then skipped the one at offset 6.
  const replica_extents extents{
      {broker_id(1), {leader_epoch(500), offset(5)}},
      {broker_id(2), {leader_epoch(1), offset(10), {offset(2), leader_epoch(90)}, offset(8)}}};
  EXPECT_EQ(longest_of_three(extents, {broker_id(2)}), 2);
}

TEST(longest_log_choice, a_longer_diverged_log_loses_to_a_later_epoch) {
  const replica_extents extents{{broker_id(1), {leader_epoch(7), offset(10), {offset(INT64_MAX), leader_epoch(6)}}},
                                {broker_id(2), {leader_epoch(8), offset(9)}}};
  EXPECT_EQ(longest_of_three(extents, {}), 2);
}

TEST(longest_log_choice, the_last_leader_is_trusted_after_an_unclean_election) {
  const replica_extents extents{{broker_id(1), {leader_epoch(7), offset(10), {}, offset(8)}},
                                {broker_id(2), {leader_epoch(8), offset(5), {}, offset(4)}}};
  EXPECT_EQ(longest_of_three(extents, {broker_id(2)}), 2);
  EXPECT_FALSE(may_precede_deleted_decrease(broker_id(2), extents, {broker_id(2)}));
  EXPECT_TRUE(may_precede_deleted_decrease(broker_id(2), extents, {broker_id(3)}));
}

TEST(longest_log_choice, of_equal_logs_one_with_a_known_loss_wins_and_then_one_that_was_in_sync) {
  const log_extent equal{leader_epoch(7), offset(10)};
  replica_extents extents{{broker_id(1), equal}, {broker_id(2), equal}, {broker_id(3), equal}};
  EXPECT_EQ(longest_of_three(extents, {broker_id(3)}), 3);
  extents[broker_id(2)].has_lost_tail = true;
  EXPECT_EQ(longest_of_three(extents, {broker_id(3)}), 2);
}

TEST(longest_log_choice, a_tie_needs_an_equal_log_at_each_replica_that_was_in_sync) {
  const broker_id winner(1);
  const broker_id other(2);
  const log_extent own{leader_epoch(7), offset(10)};
  const log_extent shorter{leader_epoch(7), offset(9)};
  EXPECT_TRUE(is_tie(winner, {{winner, own}, {other, own}, {broker_id(3), shorter}}, {winner}));
  EXPECT_FALSE(is_tie(winner, {{winner, own}, {other, own}, {broker_id(3), shorter}}, {winner, broker_id(3)}));
  EXPECT_FALSE(is_tie(winner, {{winner, own}, {other, own}}, {winner, broker_id(3)}));
  EXPECT_FALSE(is_tie(winner, {{winner, own}, {other, own}}, {}));
  EXPECT_FALSE(is_tie(winner, {{winner, own}, {other, shorter}}, {winner}));
  EXPECT_FALSE(is_tie(winner, {{winner, {}}, {other, {}}}, {winner}));
}

TEST(longest_log_choice, the_complete_log_wins_with_any_epoch_history) {
  for (unsigned seed = 0; seed < 5000; ++seed) {
    std::mt19937 random(seed);
    const auto below = [&](std::size_t limit) { return static_cast<std::size_t>(random() % limit); };
    std::vector<int> epochs(2 + below(12));
    for (int& epoch : epochs) epoch = static_cast<int>(below(6));
    const broker_id complete(1 + static_cast<int>(below(3)));
    replica_extents extents;
    for (const broker_id id : {broker_id(1), broker_id(2), broker_id(3)}) {
      const std::size_t end = id == complete ? epochs.size() : 1 + below(epochs.size() - 1);
      extents[id] = imported_extent(epochs, below(end), end);
    }
    ASSERT_EQ(longest_of_three(extents, {complete}), complete.value()) << "seed " << seed;
    ASSERT_FALSE(may_precede_deleted_decrease(complete, extents, {})) << "seed " << seed;
    // Without the last leader's log, the complete log wins or the election waits.
    const broker_id winner(longest_of_three(extents, {}));
    ASSERT_TRUE(winner == complete || may_precede_deleted_decrease(winner, extents, {})) << "seed " << seed;
    // A follower that has copied the log from Jackdaw's leader does not have to be in the last known ELR.
    extents[complete].superseded = {offset(INT64_MAX), leader_epoch(5)};
    ASSERT_EQ(longest_of_three(extents, {}), complete.value()) << "seed " << seed;
  }
}

TEST(longest_log_choice, the_last_leader_waits_for_a_replica_that_is_restarting_after_a_crash) {
  walking_cluster c;
  c.eligible_replicas().brokers(4).topic("t", 1, {broker_id(1), broker_id(2), broker_id(3)});
  c.fence(3).fence(2).fence(1).restart(2, false).restart(1, false).unfence(1);
  EXPECT_EQ(text(c.state("t")), "leader -1 last 1 recovering");
  EXPECT_TRUE(partitions_to_measure(c.image(), c.config_, 10, std::vector{broker_id(2)}).empty());
  c.unfence(2);
  const auto partitions = partitions_to_measure(c.image(), c.config_, 10);
  ASSERT_EQ(partitions.size(), 1U);
  log_extents found;
  found[partitions[0]] = {{broker_id(1), {leader_epoch(3), offset(40)}}, {broker_id(2), {leader_epoch(3), offset(41)}}};
  c.apply(elect_longest(c.image(), c.config_, found).records);
  EXPECT_EQ(text(c.state("t")), "leader 2 isr 2 recovering");
}

}  // namespace
}  // namespace jackdaw::controller
