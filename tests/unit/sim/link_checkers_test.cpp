// Histories of a mirror that the checkers must accept or reject.
#include "checkers_fixture.hpp"
#include "sim/fact_relay.hpp"

namespace jackdaw::sim {
namespace {

class link_checkers : public checkers {
 protected:
  static constexpr std::int32_t promoted = 100;

  static batch_summary batch_at(std::int64_t at, std::int32_t epoch, batch_role role = batch_role::plain) {
    return {offset{at}, offset{at + 1}, leader_epoch{epoch}, 0, producer_id{7}, role};
  }
  static log_summary log_of(std::vector<batch_summary> batches) {
    return {offset{0}, batches.back().next, std::move(batches)};
  }
  only compare(const log_summary* source, const log_summary& mirror, std::int64_t committed = 0) {
    facts.add(mirror_compared{0, source, mirror, leader_epoch{promoted}, offset{committed}});
    return std::exchange(rules, {});
  }
  bool has_local_metadata = false;
  offset failover_at = no_offset;
  only fetch(std::int64_t value, std::int64_t mirror_end, std::int64_t promoted_at = -1) {
    facts.add(mirrored_offset_fetched{0, 0, offset{value}, offset{mirror_end}, offset{promoted_at}, has_local_metadata,
                                      failover_at});
    return std::exchange(rules, {});
  }
  // The source acknowledged two records, and the mirror has only the first.
  only lose_last_record(bool is_failover) {
    fact_relay relay;
    relay.on(records_sent{0, 1, 2});
    relay.on(records_acknowledged{0, 1, 1, offset{0}, true});
    relay.on(records_acknowledged{0, 2, 1, offset{1}, true});
    relay.connect(facts);
    relay.finish({offset{1}}, is_failover);
    kept(0, 1);
    return broken();
  }
};

TEST_F(link_checkers, every_offset_must_be_fetched_or_recorded_as_skipped) {
  const only unrecorded{"skipped offsets are recorded"};
  const std::set sent{offset{1}, offset{4}};
  const auto check = [&](const std::set<offset>& skipped, std::int64_t total, std::int64_t source_start) {
    facts.add(skips_compared{0, offset{1}, offset{5}, offset{source_start}, sent, skipped, total});
    return std::exchange(rules, {});
  };
  EXPECT_EQ(check({offset{2}, offset{3}}, 2, 4), only{});
  EXPECT_EQ(check({offset{2}}, 2, 4), unrecorded);
  EXPECT_EQ(check({offset{2}, offset{3}}, 1, 4), unrecorded);
  EXPECT_EQ(check({offset{2}, offset{3}}, 2, 3), unrecorded);
}

TEST_F(link_checkers, log_start_offset_needs_a_deletion_or_retention) {
  const only lost{"only DeleteRecords and retention advance the log start offset"};
  const auto advance = [&](std::int64_t start, std::int64_t remaining_bytes, std::int64_t retention_bytes) {
    facts.add(log_start_advanced{1, 0, offset{start}, remaining_bytes, retention_bytes});
    return std::exchange(rules, {});
  };
  facts.add(records_deleted{0, offset{5}});
  EXPECT_EQ(advance(5, 0, -1), only{});
  EXPECT_EQ(advance(6, 900, -1), lost);
  EXPECT_EQ(advance(6, 500, 500), only{});
  EXPECT_EQ(advance(6, 499, 500), lost);
}

TEST_F(link_checkers, lagging_consumer_may_miss_only_deleted_records) {
  const only skipped{"readers skip nothing"};
  const auto check = [&](const auto& fact) {
    facts.add(fact);
    return std::exchange(rules, {});
  };
  facts.add(records_deleted{0, offset{5}});
  facts.add(reader_may_lag{1});
  facts.add(reader_may_lag{2});
  EXPECT_EQ(check(reader_thrown_back{1, 0, offset{0}}), only{});
  EXPECT_EQ(check(marker_read{1, 0, offset{5}}), only{});
  EXPECT_EQ(check(reader_thrown_back{1, 0, offset{6}}), skipped);
  EXPECT_EQ(check(marker_read{2, 0, offset{6}}), skipped);
  EXPECT_EQ(check(marker_read{3, 0, offset{5}}), skipped) << "deletions wait for this consumer";
}

TEST_F(link_checkers, mirror_must_be_a_prefix_of_the_source) {
  const only differs{"a mirror has the source's batches"};
  const auto source = log_of({batch_at(0, 1), batch_at(1, 1), batch_at(2, 2)});
  EXPECT_EQ(compare(&source, log_of({batch_at(0, 1), batch_at(1, promoted)}), 1), only{});
  EXPECT_EQ(compare(&source, log_of({batch_at(0, 1), batch_at(1, promoted)}), 2), differs) << "lost a committed batch";
  EXPECT_EQ(compare(&source, log_of({batch_at(0, 1), batch_at(2, 2)})), differs) << "skipped a batch";
  EXPECT_EQ(compare(&source, log_of({batch_at(0, 1), batch_at(1, 2)})), differs) << "changed an epoch";
  auto corrupt = source;
  corrupt.batches[1].crc = 1;
  EXPECT_EQ(compare(&source, corrupt), differs);
}

TEST_F(link_checkers, open_transaction_must_be_aborted_first) {
  const only open{"open transactions are aborted before the first local write"};
  const auto begun = batch_at(0, 1, batch_role::transactional);
  EXPECT_EQ(compare(nullptr, log_of({begun, batch_at(1, 1, batch_role::commit_marker)})), only{});
  EXPECT_EQ(compare(nullptr, log_of({begun, batch_at(1, promoted, batch_role::abort_marker)})), only{});
  EXPECT_EQ(compare(nullptr, log_of({begun, batch_at(1, promoted, batch_role::commit_marker)})), open);
  EXPECT_EQ(compare(nullptr, log_of({begun, batch_at(1, promoted), batch_at(2, promoted, batch_role::abort_marker)})),
            open);
}

TEST_F(link_checkers, batch_epochs_must_not_decrease) {
  EXPECT_EQ(compare(nullptr, log_of({batch_at(0, 2), batch_at(1, 1)})), only{"leader epochs never decrease"});
}

TEST_F(link_checkers, group_offset_must_be_within_the_mirror_and_keep_local_commits) {
  const only wrong{"group offsets follow the source"};
  facts.add(commit_sent{0, 0, offset{5}});
  facts.add(commit_acknowledged{0, 0, offset{5}});
  EXPECT_EQ(fetch(3, 3), only{});
  EXPECT_EQ(fetch(5, 3), wrong) << "beyond the mirror's end";
  EXPECT_EQ(fetch(6, 9), wrong) << "never committed";
  EXPECT_EQ(fetch(3, 9, 9), wrong) << "outdated after a promotion";
  EXPECT_EQ(fetch(5, 9, 9), only{});
  facts.add(local_commit{0, 0});
  EXPECT_EQ(fetch(first_local_offset.value(), 9), only{});
  EXPECT_EQ(fetch(5, 9), wrong) << "replaced a local commit";
}

TEST_F(link_checkers, only_a_failover_rewinds_a_local_commit_and_only_to_the_log_end) {
  const only wrong{"group offsets follow the source"};
  facts.add(commit_sent{0, 0, offset{9}});
  facts.add(local_commit{0, 0});
  has_local_metadata = true;
  EXPECT_EQ(fetch(9, 9), wrong) << "no failover";
  failover_at = offset{9};
  EXPECT_EQ(fetch(9, 9), only{});
  EXPECT_EQ(fetch(8, 9), wrong) << "too far";
  EXPECT_EQ(fetch(10, 9), wrong) << "not far enough";
  has_local_metadata = false;
  EXPECT_EQ(fetch(9, 9), wrong) << "replaced by the source's offset";
}

TEST_F(link_checkers, deletion_covers_only_earlier_offsets_of_a_late_acknowledgement) {
  facts.add(records_deleted{0, offset{1}});
  acknowledged(1, 0, 2);
  facts.add(log_read{1, 0, {{offset{1}, 2}}});
  EXPECT_EQ(rules, only{});
  facts.add(log_read{1, 0, {}});
  EXPECT_EQ(broken(), (only{"every replica has what was acknowledged", "acknowledged records are kept"}));
}

TEST_F(link_checkers, promotion_must_keep_acknowledged_records) {
  EXPECT_EQ(lose_last_record(false), only{"acknowledged records are kept"});
}

TEST_F(link_checkers, failover_may_lose_records_that_were_not_mirrored) { EXPECT_EQ(lose_last_record(true), only{}); }

}  // namespace
}  // namespace jackdaw::sim
