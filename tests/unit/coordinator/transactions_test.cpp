// Transactional producers: who may write under an id, and how transactions end (KIP-98, KIP-360, KIP-890).
#include "transaction_fixture.hpp"

namespace jackdaw::coordinator {
namespace {

TEST_F(transactions, a_new_producer_fences_the_one_before_it) {
  EXPECT_EQ(init(), "100/0");
  EXPECT_EQ(init(), "100/1");
  EXPECT_EQ(add(claim(100, 0), t0), ec::producer_fenced);
  EXPECT_EQ(add(claim(99, 1), t0), ec::invalid_producer_id_mapping);
  EXPECT_EQ(add(claim(100, 1), t0), ec::none);
  EXPECT_EQ(add({"other", producer_id{100}, producer_epoch{0}}, t0), ec::invalid_producer_id_mapping);
}

TEST_F(transactions, added_partitions_are_stored_sorted_and_once) {
  const transaction_partition a0{"a", {2, 2}, partition_id{0}};
  const transaction_partition z0{"z", {3, 3}, partition_id{0}};
  const auto records_to_add = [&](const std::vector<transaction_partition>& partitions) {
    coordinator_effects out;
    core->transactions.add(claim(100, 0), 0, partitions, ++last, now, out);
    const auto count = out.proposals.size();
    const auto w = take(out);
    store();
    EXPECT_EQ(outcome(w), ec::none);
    return count;
  };
  init();
  EXPECT_EQ(records_to_add({t1}), 1U);
  EXPECT_EQ(records_to_add({z0, t1, a0, z0}), 1U);
  EXPECT_EQ(records_to_add({z0, a0, z0}), 0U);
  EXPECT_EQ(records_to_add({t0}), 1U);
  EXPECT_EQ(stored().partitions, (std::vector{a0, t0, t1, z0}));
}

TEST_F(transactions, wrong_questions_change_nothing) {
  EXPECT_EQ(init({"", {}, {}}), "INVALID_REQUEST");
  EXPECT_EQ(init(claim(-1, -1), 0), "INVALID_TRANSACTION_TIMEOUT");
  EXPECT_EQ(init(claim(-1, -1), 900'001), "INVALID_TRANSACTION_TIMEOUT");
  EXPECT_EQ(end(claim(1, 0), true), "INVALID_PRODUCER_ID_MAPPING");
  EXPECT_TRUE(table.transactions().all().empty());
}

TEST_F(transactions, a_producer_that_goes_on_gets_the_next_epoch_once) {
  ASSERT_EQ(init(), "100/0");
  EXPECT_EQ(init(claim(100, 0)), "100/1");
  EXPECT_EQ(init(claim(100, 0)), "100/1") << "its answer was lost";
  EXPECT_EQ(init(claim(100, 1)), "100/2");
  EXPECT_EQ(init(claim(100, 0)), "PRODUCER_FENCED");
  EXPECT_EQ(init(), "100/3");
  EXPECT_EQ(init(claim(100, 2)), "PRODUCER_FENCED") << "somebody else has begun";
}

TEST_F(transactions, epochs_that_are_used_up_give_way_to_a_new_id) {
  ASSERT_EQ(init(), "100/0");
  for (int e = 1; e <= 32766; ++e) {
    coordinator_effects out;
    core->transactions.init({claim(100, e - 1), 1000, producer_id{7}}, ++last, now, out);
    take(out);
    store();
  }
  EXPECT_EQ(stored().producer_epoch, producer_epoch{32766});
  next_id = 200;
  EXPECT_EQ(init(claim(100, 32766)), "200/0");
  EXPECT_EQ(init(claim(100, 32766)), "200/0");
}

TEST_F(transactions, an_end_is_answered_when_its_markers_are_written) {
  init();
  ASSERT_EQ(add(claim(100, 0), t1), ec::none);
  ASSERT_EQ(add(claim(100, 0), t0), ec::none);
  const auto w = begin_end(claim(100, 0), true);
  EXPECT_TRUE(markers.empty()) << "nothing is decided before it is stored";
  store();
  ASSERT_EQ(markers.size(), 1U);
  EXPECT_TRUE(markers[0].commit);
  EXPECT_EQ(markers[0].epoch, producer_epoch{0});
  EXPECT_EQ(markers[0].partitions, (std::vector{t0, t1}));
  EXPECT_EQ(text(told(w)), "waits");
  EXPECT_EQ(add(claim(100, 0), t0), ec::concurrent_transactions);
  EXPECT_EQ(end(claim(100, 0), true), "CONCURRENT_TRANSACTIONS");
  EXPECT_EQ(end(claim(100, 0), false), "INVALID_TXN_STATE");
  write_markers();
  EXPECT_EQ(told(w)->error, ec::none);
  EXPECT_EQ(add(claim(100, 0), t0), ec::none) << "the next one, before the end of the last one is stored";
  EXPECT_EQ(stored().state, transaction_state::ongoing);
  EXPECT_EQ(stored().partitions, std::vector{t0});
}

TEST_F(transactions, an_end_that_is_asked_for_again_is_the_same) {
  init();
  EXPECT_EQ(end(claim(100, 0), true), "INVALID_TXN_STATE") << "there is none";
  add(claim(100, 0), t0);
  end(claim(100, 0), true);
  EXPECT_EQ(stored().state, transaction_state::complete_commit);
  EXPECT_EQ(end(claim(100, 0), true), "-1/-1");
  EXPECT_EQ(end(claim(100, 0), false), "INVALID_TXN_STATE");
}

TEST_F(transactions, from_version_2_on_every_end_gives_the_next_epoch) {
  init();
  ASSERT_EQ(add(claim(100, 0), t0, 2), ec::none);
  const auto w = begin_end(claim(100, 0), true, 2);
  store();
  EXPECT_EQ(markers.at(0).epoch, producer_epoch{1});
  write_markers();
  store();
  EXPECT_EQ(text(told(w)), "100/1");
  EXPECT_EQ(end(claim(100, 0), true, 2), "100/1") << "its answer was lost";
  EXPECT_EQ(end(claim(100, 0), false, 2), "INVALID_TXN_STATE");
  EXPECT_EQ(add(claim(100, 0), t0, 2), ec::producer_fenced);
  EXPECT_EQ(end(claim(100, 1), true, 2), "INVALID_TXN_STATE") << "nothing to commit";
  EXPECT_EQ(end(claim(100, 1), false, 2), "100/2") << "nothing to abort, but a fresh start";
  ASSERT_EQ(add(claim(100, 2), t0, 2), ec::none);
  EXPECT_EQ(end(claim(100, 2), false, 2), "100/3");
}

TEST_F(transactions, the_next_one_cannot_end_before_the_markers_of_the_last_are_written) {
  init();
  ASSERT_EQ(add(claim(100, 0), t0, 2), ec::none);
  const auto w = begin_end(claim(100, 0), true, 2);
  store();
  advance(1000);
  ASSERT_EQ(text(told(w)), "100/1") << "the decision stands";
  EXPECT_EQ(add(claim(100, 1), t0, 2), ec::concurrent_transactions);
  EXPECT_EQ(text(told(begin_end(claim(100, 1), false, 2))), "CONCURRENT_TRANSACTIONS") << "nothing could be written";
  write_markers();
  store();
  EXPECT_EQ(end(claim(100, 1), false, 2), "100/2");
}

TEST_F(transactions, the_last_epoch_is_for_markers_and_the_producer_goes_on_with_a_new_id) {
  init();
  stored_transaction t = stored();
  t.producer_epoch = producer_epoch{32766};
  table.replay(t);
  lead();
  ASSERT_EQ(add(claim(100, 32766), t0, 2), ec::none);
  next_id = 300;
  const auto w = begin_end(claim(100, 32766), true, 2);
  store();
  EXPECT_EQ(markers.at(0).id, producer_id{100});
  EXPECT_EQ(markers.at(0).epoch, producer_epoch{32767});
  write_markers();
  store();
  EXPECT_EQ(text(told(w)), "300/0");
  EXPECT_EQ(end(claim(100, 32766), true, 2), "300/0");
  EXPECT_EQ(add(claim(300, 0), t0, 2), ec::none);
}

TEST_F(transactions, a_decision_that_gets_lost_is_taken_again) {
  init(claim(-1, -1), 5000);
  add(claim(100, 0), t0);
  begin_end(claim(100, 0), true);
  store(ec::coordinator_not_available);
  advance(5000);
  store(ec::coordinator_not_available);
  EXPECT_EQ(stored().state, transaction_state::ongoing);
  advance(1000);
  store();
  EXPECT_EQ(stored().state, transaction_state::prepare_abort);
  ASSERT_EQ(markers.size(), 1U);
  write_markers();
  store(ec::coordinator_not_available);
  EXPECT_TRUE(markers.empty());
  advance(1000);
  ASSERT_EQ(markers.size(), 1U) << "nobody knows that they were written";
  write_markers();
  store();
  EXPECT_EQ(stored().state, transaction_state::complete_abort);
}

TEST_F(transactions, the_last_epoch_is_nobodys) {
  init();
  stored_transaction t = stored();
  t.producer_epoch = producer_epoch{32767};
  table.replay(t);
  lead();
  EXPECT_EQ(add(claim(100, 32767), t0), ec::producer_fenced);
  EXPECT_EQ(end(claim(100, 32767), false, 2), "PRODUCER_FENCED");
}

TEST_F(transactions, many_of_one_producer_are_one_thing_to_remember) {
  ASSERT_EQ(init(), "100/0");
  for (int i = 0; i < 100; ++i) {
    ASSERT_EQ(add(claim(100, 0), t0), ec::none);
    ASSERT_EQ(end(claim(100, 0), true), "-1/-1");
    advance(10);
  }
  advance(58'999);
  EXPECT_NE(core->transactions.next_deadline(), time_point::max());
  advance(1);
  EXPECT_EQ(core->transactions.next_deadline(), time_point::max()) << "the first would be due, and nothing is ongoing";
}

TEST_F(transactions, whoever_begins_anew_ends_what_was_ongoing) {
  init();
  add(claim(100, 0), t0);
  EXPECT_EQ(init(), "CONCURRENT_TRANSACTIONS");
  EXPECT_EQ(init(), "CONCURRENT_TRANSACTIONS") << "its markers aren't written yet";
  write_markers();
  store();
  EXPECT_EQ(init(), "100/2");
  EXPECT_EQ(add(claim(100, 0), t0), ec::producer_fenced);
}

TEST_F(transactions, the_next_coordinator_goes_on_with_all_of_them) {
  init(claim(-1, -1), 5000);
  add(claim(100, 0), t0);
  advance(2000);
  lead();
  advance(4999);
  EXPECT_TRUE(in_flight.empty());
  advance(1);
  store();
  EXPECT_EQ(stored().state, transaction_state::prepare_abort);
  markers.clear();
  lead();
  coordinator_effects out;
  core->transactions.resume(now, out);
  take(out);
  ASSERT_EQ(markers.size(), 1U);
  EXPECT_FALSE(markers[0].commit);
  write_markers();
  store();
  EXPECT_EQ(stored().state, transaction_state::complete_abort);
}

TEST_F(transactions, whoever_waits_is_answered_when_the_coordinator_ends) {
  init();
  add(claim(100, 0), t0);
  const auto w = begin_end(claim(100, 0), true);
  store();
  coordinator_fixture::end();
  EXPECT_EQ(text(told(w)), "NOT_COORDINATOR");
}

TEST_F(transactions, an_end_that_is_stored_is_answered_though_a_leader_is_away) {
  init();
  add(claim(100, 0), t0);
  const auto w = begin_end(claim(100, 0), true);
  advance(1000);
  EXPECT_EQ(text(told(w)), "waits") << "nobody knows yet whether it is stored";
  store();
  advance(1000);
  EXPECT_EQ(told(w)->error, ec::none);
  EXPECT_EQ(add(claim(100, 0), t0), ec::concurrent_transactions);
}

TEST_F(transactions, an_end_that_could_not_be_stored_did_not_happen) {
  init();
  add(claim(100, 0), t0);
  const auto w = begin_end(claim(100, 0), true);
  store(ec::coordinator_not_available);
  EXPECT_EQ(text(told(w)), "COORDINATOR_NOT_AVAILABLE");
  EXPECT_EQ(stored().state, transaction_state::ongoing);
  end(claim(100, 0), true);
  EXPECT_EQ(stored().state, transaction_state::complete_commit);
}

TEST_F(transactions, a_partition_is_verified_by_what_is_committed) {
  init();
  const auto verify = [&](int epoch, const transaction_partition& p) {
    return core->transactions.verify(claim(100, epoch), p);
  };
  EXPECT_EQ(verify(0, t0), ec::transaction_abortable);
  add(claim(100, 0), t0);
  EXPECT_EQ(verify(0, t0), ec::none);
  EXPECT_EQ(verify(0, t1), ec::transaction_abortable);
  EXPECT_EQ(verify(1, t0), ec::producer_fenced);
  begin_end(claim(100, 0), false);
  EXPECT_EQ(verify(0, t0), ec::none);
  store();
  EXPECT_EQ(verify(0, t0), ec::concurrent_transactions);
}

TEST_F(transactions, that_end_by_the_older_protocol_have_markers_of_it) {
  ASSERT_EQ(init(), "100/0");
  const auto p = claim(100, 0);
  ASSERT_EQ(add(p, t0, epoch_per_transaction), ec::none);
  begin_end(p, true);
  store();
  ASSERT_EQ(markers.size(), 1U);
  EXPECT_EQ(markers[0].version, 0) << "partitions refuse a newer one of the epoch that the records have";
  auto as_stored_before = stored();
  as_stored_before.version = epoch_per_transaction;
  table.replay(as_stored_before);
  lead();
  coordinator_effects out;
  core->transactions.resume(now, out);
  EXPECT_EQ(out.markers.at(0).version, 0);
  write_markers();
  store();
  ASSERT_EQ(add(p, t0, epoch_per_transaction), ec::none);
  begin_end(p, true, epoch_per_transaction);
  store();
  ASSERT_EQ(markers.size(), 1U);
  EXPECT_EQ(markers[0].version, epoch_per_transaction);
  EXPECT_EQ(markers[0].epoch, producer_epoch{1});
}

TEST_F(transactions, ids_that_nobody_uses_are_forgotten) {
  init();
  const auto expire_ids = [&] {
    coordinator_effects out;
    auto next = core->transactions.expire({}, ++last, now, out);
    take(out);
    store();
    return next;
  };
  now.wall.value += settings.transactions.id_expiration_ms;
  EXPECT_FALSE(expire_ids());
  EXPECT_NE(table.transactions().find("tx"), nullptr);
  now.wall.value += 1;
  expire_ids();
  EXPECT_EQ(table.transactions().find("tx"), nullptr);
  EXPECT_EQ(core->groups.use().used_bytes, 0U);
  EXPECT_EQ(init(), "101/0");
}

TEST_F(transactions, a_snapshot_is_worth_the_log) {
  init();
  add(claim(100, 0), t0);
  pend(claim(100, 0), 5);
  group_table again;
  table.for_each_record([&](const metadata::record& r) { again.replay(r); });
  EXPECT_EQ(again, table);
  EXPECT_EQ(again.bytes(), table.bytes());
}

}  // namespace
}  // namespace jackdaw::coordinator
