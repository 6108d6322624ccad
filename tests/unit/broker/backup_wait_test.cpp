#include "tiering/backup_wait.hpp"

#include <gtest/gtest.h>

#include <array>

namespace jackdaw::broker {

TEST(backup_wait_rules, only_a_lost_log_depends_on_the_store) {
  using enum elected_log_state;
  using enum owner_state;
  struct row {
    const char* name;
    backup_wait_facts facts;  // log, owner, awaits_ownership, allows_missing
    backup_wait expected;     // searches, ignores_backoff, retries
  };
  const auto rows = std::to_array<row>({
      {"stale replica", {has_records, owned, false, false}, {true, false, false}},
      {"stale replica after a full restart", {has_records, unverified, false, false}, {false, false, false}},
      {"stale replica, ownership lost in the search", {has_records, unverified, true, false}, {false, false, false}},
      {"stale replica in a copy", {has_records, other, false, false}, {false, false, false}},
      {"empty partition", {empty, owned, false, false}, {true, false, false}},
      {"empty partition after a power loss", {empty, unverified, false, false}, {true, false, false}},
      {"empty log whose backup has records", {empty, unverified, true, false}, {true, false, true}},
      {"empty log, verified after the search", {empty, owned, true, false}, {true, false, true}},
      {"empty log, loss accepted", {empty, unverified, true, true}, {true, false, false}},
      {"empty log in a copy", {empty, other, false, false}, {false, false, false}},
      {"replaced disk", {missing, owned, false, false}, {true, true, true}},
      {"replaced disk after a full restart", {missing, unverified, false, false}, {true, true, true}},
      {"replaced disk, loss accepted", {missing, owned, false, true}, {true, true, false}},
      {"replaced disk in a copy", {missing, other, false, false}, {false, true, true}},
      {"interrupted load", {loading, owned, false, false}, {true, true, true}},
      {"interrupted load after a full restart", {loading, unverified, false, false}, {true, true, true}},
      {"interrupted load, loss accepted", {loading, owned, false, true}, {true, true, false}},
      {"interrupted load in a copy", {loading, other, false, false}, {false, true, true}},
  });
  for (const auto& r : rows) EXPECT_EQ(decide_backup_wait(r.facts), r.expected) << r.name;
}

}  // namespace jackdaw::broker
