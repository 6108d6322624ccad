#include "jackdaw/admin/settings.hpp"
#include <gtest/gtest.h>

namespace jackdaw::admin {

namespace {

bool can_lose_records(const setting_change& change) { return !data_loss_warning(change).empty(); }

TEST(settings, warns_only_if_a_retention_limit_shrinks) {
  for (const char* key : {"retention.ms", "retention.bytes", "log.retention.ms", "log.retention.bytes"}) {
    EXPECT_TRUE(can_lose_records({key, "1000", " 999 "})) << key;
    EXPECT_TRUE(can_lose_records({key, "-1", "999999999999"})) << key;
    EXPECT_FALSE(can_lose_records({key, "1000", "1000"})) << key;
    EXPECT_FALSE(can_lose_records({key, "999", "1000"})) << key;
    EXPECT_FALSE(can_lose_records({key, "1000", "-1"})) << key;
  }
  EXPECT_TRUE(can_lose_records({"delete.retention.ms", "1000", "0"}));
  EXPECT_TRUE(can_lose_records({"min.compaction.lag.ms", "1000", "0"}));
  EXPECT_FALSE(can_lose_records({"max.message.bytes", "1000", "1"}));
}

TEST(settings, warns_of_deleting_remote_records) {
  EXPECT_TRUE(can_lose_records({"remote.storage.enable", "true", "false"}));
  EXPECT_FALSE(can_lose_records({"remote.storage.enable", "false", "true"}));
  EXPECT_FALSE(can_lose_records({"remote.storage.enable", "false", "false"}));
  EXPECT_FALSE(can_lose_records({"local.retention.ms", "1000", "1"}));
  EXPECT_TRUE(can_lose_records({"jackdaw.remote.storage.delete.inherited", "false", "true"}));
}

TEST(settings, warns_of_a_shorter_undo_period_and_of_ending_backups) {
  const setting_change risks[] = {
      {"jackdaw.remote.storage.undo.ms", "1000", "0"},        {"jackdaw.remote.storage.restart.grace.ms", "1000", "0"},
      {"jackdaw.log.remote.backup", "all", "compacted"},      {"jackdaw.remote.backup", "compacted", "none"},
      {"remote.log.copy.disable", "false", "true"},           {"jackdaw.log.retention.from.arrival", "true", "false"},
      {"jackdaw.log.write.caching", "false", "true"},         {"jackdaw.remote.storage.read.only.root", "root", ""},
      {"jackdaw.remote.storage.dismissed.dispute", "", "key"}};
  for (const auto& [key, safe, risky] : risks) {
    EXPECT_TRUE(can_lose_records({key, safe, risky})) << key;
    EXPECT_FALSE(can_lose_records({key, risky, safe})) << key;
  }
  EXPECT_TRUE(can_lose_records({"jackdaw.remote.storage.undo.ms", "1000", std::nullopt}));
}

TEST(settings, assumes_the_worst_of_an_unknown_value) {
  EXPECT_TRUE(can_lose_records({"retention.ms", "1000", std::nullopt}));
  EXPECT_TRUE(can_lose_records({"retention.ms", std::nullopt, "1000"}));
  EXPECT_TRUE(can_lose_records({"retention.ms", "1000", "soon"}));
  EXPECT_FALSE(can_lose_records({"retention.ms", std::nullopt, "-1"}));
}

TEST(settings, warns_of_an_added_cleanup_policy_and_of_unclean_elections) {
  EXPECT_TRUE(can_lose_records({"cleanup.policy", "compact", "compact, delete"}));
  EXPECT_TRUE(can_lose_records({"log.cleanup.policy", "delete", "compact"}));
  EXPECT_FALSE(can_lose_records({"cleanup.policy", "compact,delete", "delete"}));
  EXPECT_TRUE(can_lose_records({"unclean.leader.election.enable", "false", "TRUE"}));
  EXPECT_FALSE(can_lose_records({"unclean.leader.election.enable", "true", "false"}));
}

}  // namespace

}  // namespace jackdaw::admin
