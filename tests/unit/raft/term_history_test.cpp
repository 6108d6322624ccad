// Voters restored from a backup repeat terms with different entries.
#include "jackdaw/raft/term_history.hpp"

#include <gtest/gtest.h>

#include "unit/raft/cluster.hpp"

namespace jackdaw::raft {
namespace {

term_identity term_from(int index, int term, std::uint32_t checksum) {
  return {{raft_index{index}, raft_term{term}}, checksum};
}

term_history history_with(std::vector<term_identity> terms) {
  return {snapshot_info{{}, {}, std::move(terms)}, restored_log(log_position{})};
}

void commit_entries(testing::cluster& c, int count, const std::string& text) {
  for (int i = 0; i < count; ++i) ASSERT_TRUE(c.propose(c.elect(), text));
  c.advance(std::chrono::seconds(3));
}

struct restore_case {
  bool repeats_term = false;
  bool observer_snapshot = false;
  bool leader_snapshot = false;
};

void expect_restored_voter_is_rejected(const restore_case& how) {
  testing::cluster c(1, 1, 1);
  c.config.entries_behind_snapshot = 0;
  c.restart(2);
  commit_entries(c, 2, "shared");
  const testing::test_disk backup = *c.node(1).disk;
  if (how.repeats_term) c.restart(1);
  commit_entries(c, 3, "original");
  if (how.observer_snapshot) c.take_snapshot(2);
  const log_position last = c.raft(2).log().last();
  ASSERT_EQ(last, c.raft(1).log().last());
  c.crash(1);
  c.crash(2);
  c.committed.clear();
  c.node(1).disk = std::make_unique<testing::test_disk>(backup);
  c.start(1);
  commit_entries(c, 10, "restored");
  if (how.leader_snapshot) c.take_snapshot(1);
  c.restart(1);
  c.start(2);
  c.advance(std::chrono::seconds(5));
  EXPECT_EQ(c.raft(2).log().last(), last);
  EXPECT_EQ(c.raft(2).leader(), broker_id{});
}

TEST(term_history, rejects_a_repeated_term_with_or_without_snapshots) {
  for (const bool observer : {false, true}) {
    for (const bool leader : {false, true}) expect_restored_voter_is_rejected({true, observer, leader});
  }
}

TEST(term_history, rejects_a_snapshot_in_which_the_committed_term_ends_early) {
  expect_restored_voter_is_rejected({false, true, true});
}

TEST(term_history, is_installed_with_a_snapshot) {
  testing::cluster c(1);
  c.config.entries_behind_snapshot = 0;
  commit_entries(c, 2, "first");
  c.restart(1);
  commit_entries(c, 2, "second");
  c.take_snapshot(1);
  c.add(2);
  commit_entries(c, 2, "third");
  c.take_snapshot(2);
  EXPECT_EQ(c.raft(2).snapshot().terms.size(), 2U);
  EXPECT_EQ(c.raft(2).snapshot().terms, c.raft(1).snapshot().terms);
}

TEST(term_history, accepts_unknown_terms_and_replaced_uncommitted_terms) {
  const auto own = history_with({term_from(1, 1, 11), term_from(8, 2, 22)});
  const log_position committed{raft_index{5}, raft_term{1}};
  EXPECT_FALSE(own.conflicts_with({}, committed));
  EXPECT_FALSE(own.conflicts_with({term_from(50, 9, 99)}, committed));
  EXPECT_FALSE(history_with({}).conflicts_with({term_from(1, 1, 11)}, committed));
  EXPECT_FALSE(own.conflicts_with({term_from(1, 1, 11), term_from(6, 3, 33)}, committed));
  EXPECT_TRUE(own.conflicts_with({term_from(1, 1, 11), term_from(5, 3, 33)}, committed));
}

TEST(term_history, does_not_guess_the_start_of_a_term_in_an_old_snapshot) {
  restored_log log(log_position{raft_index{4}, raft_term{2}});
  log.add({raft_index{5}, raft_term{2}, entry_kind::data, make_payload(as_bytes("data"))});
  log.add({raft_index{6}, raft_term{3}, entry_kind::no_op, make_payload(bytes_view{})});
  const term_history history(snapshot_info{log.base(), {}}, log);
  EXPECT_EQ(history.from(raft_index{0}), std::vector{term_from(6, 3, 0)});
}

TEST(term_history, keeps_the_latest_terms_and_drops_truncated_ones) {
  auto history = history_with({});
  for (int term = 1; term <= 300; ++term) history.append(term_from(2 * term, term, 7));
  EXPECT_EQ(history.from(raft_index{0}).size(), term_history::terms_max);
  EXPECT_EQ(history.up_to(raft_index{400}).back(), term_from(400, 200, 7));
  history.truncate_from(raft_index{600});
  EXPECT_EQ(history.from(raft_index{599}), std::vector{term_from(598, 299, 7)});
}

TEST(term_history, snapshot_header_is_compatible_with_a_voter_set) {
  const snapshot_info info{{}, {{{broker_id{1}, {}, "host", 1}}}, {term_from(1, 1, 11)}};
  EXPECT_EQ(*decode_snapshot_header(encode_snapshot_header(info), {}), info);
  EXPECT_EQ(*decode_voters(encode_snapshot_header(info)), info.voters);
  EXPECT_TRUE(decode_snapshot_header(encode(info.voters), {})->terms.empty());
}

}  // namespace
}  // namespace jackdaw::raft
