// Enumerates the roles, and every set of operations that can run together.
#include "jackdaw/replica/lifecycle.hpp"

#include <gtest/gtest.h>

#include <set>
#include <utility>
#include <vector>

namespace jackdaw::replica {
namespace {

using enum operation;
using running_set = std::set<operation>;

bool may_start(operation next, const running_set& running) {
  operation_set all;
  for (const auto one : running) all.set(one, true);
  return !all.intersects(blockers_of(next));
}

// A condition can arise at any time, so the leases are enough to find every overlap.
std::set<running_set> reachable_states() {
  std::set<running_set> found{{}};
  for (std::vector<running_set> open{{}}; !open.empty();) {
    const auto state = std::move(open.back());
    open.pop_back();
    for (const auto one : {batch_check, sync, recovery, truncation, retention, compaction, repair, removal_checkpoint,
                           move, directory_switch, directory_cleanup}) {
      auto next = state;
      if (next.erase(one) == 0 && may_start(one, state)) next.insert(one);
      if (found.insert(next).second) open.push_back(std::move(next));
    }
  }
  return found;
}

TEST(lifecycle, a_role_ends_before_another_starts) {
  const auto roles = {role::preparing, role::following, role::leading};
  for (const auto from : roles) {
    EXPECT_TRUE(is_valid_transition(role::offline, from) && is_valid_transition(from, role::offline));
    for (const auto to : roles) EXPECT_EQ(is_valid_transition(from, to), from == role::leading && to == role::leading);
  }
}

TEST(lifecycle, operations_on_the_same_files_never_overlap) {
  const std::pair<operation, operation> conflicts[] = {
      {truncation, retention}, {sync, recovery}, {compaction, repair}, {batch_check, directory_switch}};
  for (const auto& state : reachable_states()) {
    for (const auto& [a, b] : conflicts)
      EXPECT_FALSE(state.contains(a) && state.contains(b)) << static_cast<int>(a) << ' ' << static_cast<int>(b);
    EXPECT_FALSE(state.contains(truncation) && state.contains(directory_switch));
  }
}

TEST(lifecycle, no_record_is_appended_during_a_check_or_a_directory_switch) {
  for (const auto& state : reachable_states()) {
    const bool is_frozen = state.contains(batch_check) || state.contains(directory_switch);
    EXPECT_EQ(may_start(produce, state), !is_frozen);
    EXPECT_EQ(may_start(append, state), !is_frozen);
    EXPECT_EQ(may_start(replicate, state), !is_frozen && !state.contains(truncation) && !state.contains(recovery));
  }
}

TEST(lifecycle, a_handover_delays_only_produce_requests) {
  for (std::size_t i = 0; i < operation_count; ++i) {
    const auto one = static_cast<operation>(i);
    EXPECT_EQ(may_start(one, {handover}), one != produce) << i;
    EXPECT_TRUE(may_start(one, {read})) << i;
  }
}

TEST(lifecycle, an_operation_runs_until_its_last_lease_ends) {
  running_operations running;
  running.start(move);
  running.start(move);
  running.finish(move);
  EXPECT_TRUE(running.all().contains(move));
  running.finish(move);
  EXPECT_FALSE(running.all().contains(move));
}

}  // namespace
}  // namespace jackdaw::replica
