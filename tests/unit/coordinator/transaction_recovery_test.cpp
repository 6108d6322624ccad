// Transactions after a quorum recovery, a restore or a failback.
#include "jackdaw/metadata/fenced_producers.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "transaction_fixture.hpp"

namespace jackdaw::coordinator {
namespace {

TEST_F(transactions, a_recovery_fences_old_producers_and_replaces_their_id) {
  init();
  ASSERT_EQ(add(claim(100, 0), t0), ec::none);
  ASSERT_EQ(end(claim(100, 0), true), "-1/-1");
  lead();
  core->transactions.fence_producers(producer_id{500});
  EXPECT_EQ(end(claim(100, 0), true), "PRODUCER_FENCED") << "this may be the commit of a later transaction";
  EXPECT_EQ(add(claim(100, 0), t0), ec::producer_fenced);
  EXPECT_EQ(pend(claim(100, 0), 5), ec::producer_fenced);
  EXPECT_EQ(init(claim(100, 0)), "PRODUCER_FENCED");
  EXPECT_EQ(init(), "COORDINATOR_LOAD_IN_PROGRESS") << "the new ID is from an old block";
  next_id = 500;
  EXPECT_EQ(init(), "500/0");
  EXPECT_EQ(init(), "500/1");
}

TEST_F(transactions, a_recovery_aborts_ongoing_transactions_and_their_offsets) {
  init();
  add(claim(100, 0), t0, 2);
  pend(claim(100, 0), 5);
  lead();
  core->transactions.fence_producers(producer_id{500});
  EXPECT_EQ(core->transactions.verify(claim(100, 0), t0), ec::producer_fenced);
  advance(1);
  store();
  ASSERT_EQ(markers.size(), 1U);
  EXPECT_FALSE(markers[0].commit);
  EXPECT_EQ(table.find("g"), nullptr);
}

TEST_F(transactions, decisions_of_one_epoch_have_increasing_timestamps) {
  init();
  timestamp_ms previous{-1};
  for (const std::int64_t clock_step_ms : {0, 0, -500, 0}) {
    now.wall = add_ms(now.wall, clock_step_ms);
    add(claim(100, 0), t0);
    begin_end(claim(100, 0), true);
    store();
    ASSERT_EQ(markers.size(), 1U);
    EXPECT_GT(markers[0].decided_at, std::exchange(previous, markers[0].decided_at));
    write_markers();
    store();
  }
}

TEST_F(transactions, a_transaction_cannot_commit_across_a_failback) {
  init();
  add(claim(100, 0), t0);
  auto mirror = std::make_shared<metadata::mirror_topic>();
  mirror->state = metadata::mirror_state::promoted;
  mirror->since = add_ms(now.wall, 1);
  mirror->forks.emplace_back();
  metadata::image_builder builder(metadata::image::empty());
  ASSERT_TRUE(builder.apply(metadata::topic_created{t0.topic, t0.topic_id}));
  ASSERT_TRUE(builder.apply(metadata::mirror_changed{t0.topic_id, mirror}));
  core->groups.cluster_changed(builder.finish({raft_index{1}, raft_term{1}}).after, true);
  EXPECT_EQ(end(claim(100, 0), true), "PRODUCER_FENCED");
  EXPECT_EQ(stored().state, transaction_state::complete_abort);
  advance(2);
  ASSERT_EQ(init(claim(100, 0)), "100/1");
  add(claim(100, 1), t0);
  end(claim(100, 1), true);
  EXPECT_EQ(stored().state, transaction_state::complete_commit);
}

TEST(fenced_producers, only_a_recovery_moves_the_first_unfenced_id) {
  metadata::image_builder builder(metadata::image::empty());
  const auto after = [&builder](const metadata::record& r) {
    EXPECT_TRUE(builder.apply(r));
    return metadata::first_unfenced_producer_id(builder.current());
  };
  const auto allocated = [](producer_id next) { return metadata::producer_ids_allocated{{}, {}, next}; };
  EXPECT_EQ(after(allocated(producer_id{recovery_producer_id_step + 1000})), producer_id{0}) << "release 0.2.0";
  const auto second = metadata::first_producer_id_of(2);
  EXPECT_EQ(after(allocated(second)), second);
  EXPECT_EQ(after(allocated(second + 1000)), second);
  const auto linked = metadata::first_producer_id_of(40) + 7;
  EXPECT_EQ(after(metadata::producer_ids_skipped{second + 1000, linked}), second);
  EXPECT_EQ(after(allocated(linked + 1000)), second);
  EXPECT_EQ(after(allocated(metadata::first_producer_id_of(41))), metadata::first_producer_id_of(41));
}

}  // namespace
}  // namespace jackdaw::coordinator
