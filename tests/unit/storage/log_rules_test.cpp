#include "jackdaw/storage/log_rules.hpp"

#include <gtest/gtest.h>

#include "log_start_rules.hpp"

namespace jackdaw::storage {
namespace {

// A log whose checkpoints have the log start offset 3, the recovery point 7 and the high watermark 9.
class log_rules_test : public ::testing::Test {
 protected:
  std::string losses() const {
    const auto lost = decide_losses(plan_log(facts), findings);
    return std::string(lost.has_vanished ? "vanished " : "") + (lost.has_lost_synced_records ? "synced " : "") +
           (lost.has_lost_tail ? "tail " : "") + (lost.may_have_lost_records ? "maybe" : "");
  }

  uuid id{5, 6};
  replica_facts facts{.topic_id = id, .found = found_log{0, false, {offset{7}, id}, {offset{3}, id}, {offset{9}, id}}};
  log_findings findings{.log_end = offset{9}, .high_watermark = offset{9}};
};

TEST_F(log_rules_test, checkpoints_apply_only_to_their_topic) {
  EXPECT_EQ(plan_log(facts).options.recovery_point, offset{7});
  EXPECT_EQ(plan_log(facts).options.log_start_offset, offset{3});
  facts.topic_id = uuid{1, 1};
  const auto plan = plan_log(facts);
  EXPECT_EQ(std::max({plan.options.recovery_point, plan.options.log_start_offset, plan.high_watermark}), offset{0});
  EXPECT_FALSE(plan.had_records);
}

TEST_F(log_rules_test, a_log_start_without_a_topic_id_is_uncertain_after_an_unclean_shutdown) {
  facts.found->log_start_offset.topic = {};
  EXPECT_EQ(plan_log(facts).options.log_start_offset, offset{0});
  EXPECT_EQ(plan_log(facts).uncertain_log_start, offset{3});
  facts.found->clean = true;
  EXPECT_EQ(plan_log(facts).options.log_start_offset, offset{3});
  EXPECT_EQ(plan_log(facts).uncertain_log_start, offset{0});
}

TEST_F(log_rules_test, a_log_that_ends_early_has_lost_records) {
  EXPECT_EQ(losses(), "");
  findings.was_truncated = true;
  EXPECT_EQ(losses(), "maybe");
  facts.found->clean = true;
  EXPECT_EQ(losses(), "");
  findings.has_suspect_last_batch = true;
  EXPECT_EQ(losses(), "maybe");
  findings.log_end = offset{8};
  EXPECT_EQ(losses(), "tail maybe");
  findings.lacks_synced_records = true;
  EXPECT_EQ(losses(), "synced tail maybe");
}

TEST_F(log_rules_test, a_missing_log_has_vanished_if_it_may_have_had_records) {
  findings = {.is_replacement = true};
  EXPECT_EQ(losses(), "vanished synced tail maybe");
  findings = {};
  facts.found.reset();
  EXPECT_EQ(losses(), "");
  facts.may_be_away = true;
  EXPECT_EQ(losses(), "vanished synced tail maybe");
  facts.has_assigned_directory = true;
  EXPECT_EQ(losses(), "");
  facts.is_checkpointed = true;
  EXPECT_EQ(losses(), "vanished synced tail maybe");
  facts.was_removed = true;
  EXPECT_EQ(losses(), "");
}

TEST(log_start_rules, accepts_an_uncertain_offset_only_inside_the_log) {
  const auto decide = [](int start) { return decide_log_start(offset{start}, offset{5}, offset{10}); };
  EXPECT_EQ(decide(5), log_start_action::keep);
  EXPECT_EQ(decide(6), log_start_action::advance);
  EXPECT_EQ(decide(10), log_start_action::advance);
  EXPECT_EQ(decide(11), log_start_action::reject);
}

}  // namespace
}  // namespace jackdaw::storage
