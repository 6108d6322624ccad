#include "recovery_rules.hpp"

#include <gtest/gtest.h>

namespace jackdaw::log {
namespace {

// A segment with the offsets 10 to 19, in a log that is synced up to offset 15.
class recovery_rule_test : public ::testing::Test {
 protected:
  std::string_view rule() const { return decide_recovery(facts, expected).name; }

  segment_facts facts{.base = offset{10}, .end = offset{20}};
  expected_log expected{.complete_below = offset{15}, .can_repair = true};
};

TEST_F(recovery_rule_test, only_synced_and_indexed_segments_are_trusted) {
  EXPECT_EQ(decide_scan({.next_base = offset{14}}, expected), scan_depth::none);
  EXPECT_EQ(decide_scan({.next_base = offset{15}}, expected), scan_depth::batches);
  EXPECT_EQ(decide_scan({.next_base = offset{14}, .is_indexed = false}, expected), scan_depth::batches);
  EXPECT_EQ(decide_scan({.next_base = offset{14}, .is_next_empty = true}, expected), scan_depth::batches);
  EXPECT_EQ(decide_scan({.next_base = offset{15}, .is_empty = true}, expected), scan_depth::indexes);
  EXPECT_EQ(decide_scan({}, expected), scan_depth::batches);
}

TEST_F(recovery_rule_test, a_tail_is_torn_unless_a_valid_batch_or_a_clean_shutdown_follows) {
  EXPECT_EQ(rule(), "intact");
  facts.fault = batch_fault::invalid_bytes;
  EXPECT_EQ(rule(), "torn write");
  facts.has_valid_batch = true;
  EXPECT_EQ(rule(), "corrupt tail");
  facts.has_valid_batch = false;
  facts.is_preallocated = true;
  EXPECT_EQ(rule(), "preallocated space");
  facts.is_salvaged = true;
  expected = {.complete_below = offset{INT64_MAX}, .was_clean = true};
  EXPECT_EQ(rule(), "corrupt tail");
  facts.is_legacy = true;
  EXPECT_EQ(rule(), "old format");
}

TEST_F(recovery_rule_test, synced_corruption_is_kept_once_if_it_can_be_repaired) {
  facts.fault = batch_fault::invalid_offsets;
  EXPECT_EQ(rule(), "corrupt batch") << "the previous batch may have the wrong offset";
  facts.fault = batch_fault::invalid_bytes;
  facts.end = offset{14};
  EXPECT_EQ(rule(), "corrupt batch");
  facts.is_salvaged = true;
  EXPECT_EQ(rule(), "torn write");
  facts.is_salvaged = expected.can_repair = false;
  EXPECT_EQ(rule(), "torn write");
}

TEST_F(recovery_rule_test, unreadable_bytes_are_kept_or_fail_the_opening) {
  facts.fault = batch_fault::unreadable;
  EXPECT_EQ(rule(), "read error");
  facts.end = offset{14};
  EXPECT_EQ(rule(), "corrupt batch");
  facts.is_salvaged = true;
  EXPECT_EQ(rule(), "read error");
}

TEST_F(recovery_rule_test, a_gap_ends_the_log_unless_it_is_synced_or_imported) {
  facts.next_base = offset{30};
  EXPECT_EQ(rule(), "unexplained gap");
  facts.is_imported_gap = true;
  EXPECT_EQ(rule(), "explained gap");
  facts.last_indexed = offset{25};
  EXPECT_EQ(rule(), "unexplained gap");
  facts.must_reach_next = true;
  expected.complete_below = offset{30};
  EXPECT_EQ(rule(), "missing segment");
}

TEST_F(recovery_rule_test, an_import_loses_only_what_kafka_would) {
  expected = {.imported = imported_end{offset{10}, false}};
  facts.fault = batch_fault::invalid_bytes;
  EXPECT_EQ(rule(), "torn write");
  facts.fault = batch_fault::invalid_offsets;
  EXPECT_EQ(rule(), "incomplete import");
  facts.fault = batch_fault::invalid_bytes;
  expected.imported = imported_end{offset{21}, true};
  EXPECT_EQ(rule(), "incomplete import");
}

}  // namespace
}  // namespace jackdaw::log
