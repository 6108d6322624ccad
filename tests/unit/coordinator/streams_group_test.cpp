// A streams group as its members see it, over a log that the test holds.
#include <gtest/gtest.h>

#include "streams_fixture.hpp"
#include "support/streams_application.hpp"

namespace jackdaw::coordinator {
namespace {

using metadata::task_role;
using testing::streams_instance;
using testing::word_count;

class streams_group_test : public streams_fixture {};

TEST_F(streams_group_test, a_member_gets_all_tasks_and_gives_half_of_them_to_the_next) {
  auto& a = add("a", "p1");
  const auto first = beat(a);
  EXPECT_EQ(first.error, error_code::none);
  EXPECT_EQ(first.member_epoch, 1);
  EXPECT_EQ(a.count(task_role::active), 8U);
  auto& b = add("b", "p2");
  beat(b);
  EXPECT_EQ(b.running.size(), 0U) << "the other one runs them still";
  EXPECT_STREQ(state(), "Reconciling");
  converge();
  EXPECT_EQ(a.count(task_role::active), 4U);
  EXPECT_EQ(b.count(task_role::active), 4U);
  EXPECT_EQ(a.epoch, b.epoch);
}

TEST_F(streams_group_test, the_first_members_wait_for_others) {
  brokers["group.streams.initial.rebalance.delay.ms"] = "3000";
  lead_on();
  auto& a = add("a", "p1");
  auto& b = add("b", "p2");
  EXPECT_TRUE(has(beat(a), streams_status::assignment_delayed));
  EXPECT_GT(a.epoch, 0);
  advance(2000);
  beat(b);
  EXPECT_TRUE(a.running.empty() && b.running.empty());
  advance(1000);
  EXPECT_EQ(core->groups.describe("g").history.back().synced_after_ms, -1) << "the rebalance has not completed";
  store();
  beat(a);
  beat(b);
  EXPECT_EQ(a.count(task_role::active), 4U);
  EXPECT_EQ(b.count(task_role::active), 4U);
}

TEST_F(streams_group_test, those_who_join_a_large_group_one_after_the_other_are_assigned_together) {
  for (const auto* name : {"lines", "app-words", "app-counts"}) {
    topics.remove(name);
    topics.create(name, 300);
  }
  publish();
  auto& a = add("a", "p1");
  beat(a);
  ASSERT_EQ(a.count(task_role::active), 600U);
  const auto assigned = group().head().assignment_epoch;
  auto& b = add("b", "p2");
  auto& c = add("c", "p3");
  beat(b);
  beat(c);
  EXPECT_EQ(group().head().assignment_epoch, assigned) << "the next one waits for who else comes";
  advance(10);
  store();
  EXPECT_EQ(group().head().assignment_epoch, group().head().group_epoch);
  converge();
  for (const auto& i : instances) EXPECT_EQ(i.count(task_role::active), 200U);
}

TEST_F(streams_group_test, missing_topics_are_told_and_asked_for) {
  topics.remove("app-counts");
  publish();
  auto& a = add("a", "p1");
  const auto& told = beat(a);
  EXPECT_TRUE(has(told, streams_status::missing_internal_topics));
  ASSERT_EQ(told.to_create.size(), 1U);
  EXPECT_EQ(told.to_create[0].partitions, 4);
  EXPECT_STREQ(state(), "NotReady");
  topics.create("app-counts", 4);
  publish();
  EXPECT_TRUE(beat(a).status.empty());
  EXPECT_EQ(a.count(task_role::active), 8U);
  topics.remove("lines");
  publish();
  EXPECT_TRUE(has(beat(a), streams_status::missing_source_topics));
  beat(a);
  EXPECT_TRUE(a.running.empty());
}

TEST_F(streams_group_test, a_member_that_is_silent_or_keeps_what_it_is_to_give_back_is_out) {
  auto& a = add("a", "p1");
  beat(a);
  auto& b = add("b", "p2");
  beat(b);
  // It says that it has all of them still, long enough.
  auto stubborn = a.next();
  stubborn.owned = a.running;
  for (int i = 0; i < 7; ++i) {
    advance(10'000);
    store();
    if (i < 6) {
      EXPECT_EQ(ask(stubborn).error, error_code::none) << i;
    }
    beat(b);
  }
  EXPECT_EQ(ask(stubborn).error, error_code::unknown_member_id);
  beat(b);
  EXPECT_EQ(b.count(task_role::active), 8U);
  advance(45'000);
  store();
  EXPECT_STREQ(state(), "Empty");
}

TEST_F(streams_group_test, a_static_member_finds_its_tasks_again) {
  auto& a = add("a", "p1");
  a.instance_id = "i-a";
  auto& b = add("b", "p2");
  b.instance_id = "i-b";
  converge();
  const auto before = a.running;
  const auto epoch = group().head().group_epoch;
  streams_heartbeat away;
  away.member_id = "a";
  away.instance_id = "i-a";
  away.member_epoch = away_epoch;
  EXPECT_EQ(ask(away).member_epoch, away_epoch);
  a.id = "a2";
  a.begin_anew();
  beat(a);
  EXPECT_EQ(group().head().group_epoch, epoch);
  ASSERT_EQ(a.running.size(), before.size());
  for (std::size_t i = 0; i < before.size(); ++i) EXPECT_EQ(a.running[i].id, before[i].id);
  streams_instance thief{"c", "p3"};
  thief.instance_id = "i-a";
  EXPECT_EQ(ask(thief.next()).error, error_code::unreleased_instance_id);
  away.member_epoch = leaving_epoch;
  EXPECT_EQ(ask(away).error, error_code::fenced_instance_id);
}

TEST_F(streams_group_test, wrong_epochs_are_fenced_and_a_lost_answer_is_forgiven) {
  auto& a = add("a", "p1");
  beat(a);
  auto r = a.next();
  r.member_epoch = 9;
  EXPECT_EQ(ask(r).error, error_code::fenced_member_epoch);
  const auto before = a;
  add("b", "p2");
  converge();
  EXPECT_GT(a.epoch, before.epoch);
  r.member_epoch = before.epoch;
  r.owned.reset();
  EXPECT_EQ(ask(r).error, error_code::fenced_member_epoch);
  r.owned = a.running;
  EXPECT_EQ(ask(r).member_epoch, a.epoch);
  r.member_id = "nobody";
  EXPECT_EQ(ask(r).error, error_code::unknown_member_id);
}

TEST_F(streams_group_test, an_empty_group_assigns_tasks_after_a_topology_rollback) {
  auto& newer = add("a", "p1");
  newer.topology = std::make_shared<const metadata::streams_topology>(word_count(1));
  beat(newer);
  auto leave = newer.next();
  leave.member_epoch = leaving_epoch;
  ASSERT_EQ(ask(leave).error, error_code::none);
  auto& older = add("b", "p2");
  for (int i = 0; i < 3; ++i) beat(older);
  EXPECT_EQ(older.count(task_role::active), 8U);
}

TEST_F(streams_group_test, a_newer_topology_takes_over_member_by_member) {
  auto& a = add("a", "p1");
  auto& b = add("b", "p2");
  converge();
  auto next = word_count(1);
  next.subtopologies[1].changelogs.push_back({"app-more", 0, 0, {}});
  topics.create("app-more", 4);
  publish();
  auto unbumped = next;
  unbumped.epoch = 0;
  streams_instance c{"c", "p3", std::make_shared<const metadata::streams_topology>(unbumped)};
  EXPECT_EQ(ask(c.next()).error, error_code::streams_invalid_topology_epoch);
  a.topology = std::make_shared<const metadata::streams_topology>(next);
  a.begin_anew();
  beat(a);
  EXPECT_TRUE(has(beat(b), streams_status::stale_topology));
  for (int i = 0; i < 9; ++i) {
    beat(a);
    beat(b);
  }
  for (const auto& t : b.running) EXPECT_EQ(t.id.subtopology, "0") << "it doesn't know the new one";
  EXPECT_EQ(a.count(task_role::active) + b.count(task_role::active), 8U);
  streams_instance old{"d", "p4"};
  EXPECT_EQ(ask(old.next()).error, error_code::streams_topology_fenced);
}

TEST_F(streams_group_test, commits_count_as_long_as_the_member_has_the_task) {
  auto& a = add("a", "p1");
  beat(a);
  const auto commit_as = [&](std::int32_t epoch, std::int32_t partition) {
    auto r = commit_of("g", partition, 5);
    r.offsets[0].topic = "lines";
    r.member_id = "a";
    r.generation = epoch;
    const auto w = commit(std::move(r));
    store();
    return *outcome(w);
  };
  EXPECT_EQ(commit_as(a.epoch, 0), error_code::none);
  const auto before = a.epoch;
  add("b", "p2");
  converge();
  int refused = 0;
  for (int p = 0; p < 4; ++p) refused += commit_as(before, p) == error_code::stale_member_epoch ? 1 : 0;
  EXPECT_EQ(refused, 2) << "those that it gave away";
  EXPECT_EQ(commit_as(a.epoch + 1, 0), error_code::stale_member_epoch);
  EXPECT_EQ(commit_as(-1, 0), error_code::stale_member_epoch);
}

TEST_F(streams_group_test, a_task_with_state_moves_when_its_copy_has_caught_up) {
  brokers["group.streams.num.warmup.replicas"] = "1";
  lead_on();
  auto& a = add("a", "p1");
  beat(a);
  auto& b = add("b", "p2");
  b.is_hot = false;
  for (int i = 0; i < 9; ++i) {
    beat(a);
    beat(b);
  }
  EXPECT_EQ(b.count(task_role::active), 2U) << "those without state";
  EXPECT_EQ(b.count(task_role::warmup), 1U);
  EXPECT_EQ(a.count(task_role::active), 6U);
  b.is_hot = true;
  converge();
  EXPECT_EQ(b.count(task_role::active), 4U);
  EXPECT_EQ(b.count(task_role::warmup), 0U);
}

TEST_F(streams_group_test, standbys_and_endpoints_are_told) {
  topics.set("g", "streams.num.standby.replicas", "1");
  publish();
  auto& a = add("a", "p1");
  auto& b = add("b", "p2");
  auto first = a.next();
  first.endpoint = metadata::streams_endpoint{"host-a", 80};
  a.heard(ask(first));
  a.reconcile();
  converge();
  EXPECT_EQ(a.count(task_role::standby) + b.count(task_role::standby), 4U);
  auto r = b.next();
  r.endpoint_epoch = -1;
  const auto told = ask(r);
  ASSERT_TRUE(told.endpoints.has_value());
  ASSERT_EQ(told.endpoints->size(), 1U);
  EXPECT_EQ(told.endpoints->front().endpoint.host, "host-a");
  EXPECT_FALSE(told.endpoints->front().active.empty());
  r.endpoint_epoch = told.endpoint_epoch;
  EXPECT_FALSE(ask(r).endpoints.has_value()) << "nothing changed";
}

TEST_F(streams_group_test, members_that_are_stored_without_a_topology_come_again) {
  metadata::streams_group_change change;
  change.members.head.group_epoch = 7;
  change.members.members.emplace_back().member_id = "a";
  table.replay(
      metadata::group_changed{std::make_shared<const metadata::group_change>(metadata::group_change{"g", change})});
  lead_on();
  auto& a = add("a", "p1");
  a.epoch = 7;
  EXPECT_FALSE(a.heard(ask(a.next()))) << "it is told to begin anew";
  EXPECT_EQ(beat(a).error, error_code::none);
  EXPECT_EQ(a.count(task_role::active), 8U);
  EXPECT_GT(a.epoch, 7);
}

TEST_F(streams_group_test, a_group_without_members_changes_its_kind_and_keeps_its_offsets) {
  commit(commit_of("g", 0, 7));
  store();
  auto& a = add("a", "p1");
  beat(a);
  EXPECT_EQ(joins[join(request(""), "m-1")].error, error_code::inconsistent_group_protocol);
  streams_heartbeat leaves;
  leaves.member_id = "a";
  leaves.member_epoch = leaving_epoch;
  EXPECT_EQ(ask(leaves).error, error_code::none);
  EXPECT_GE(core->groups.describe("g").history.back().synced_after_ms, 0);
  EXPECT_STREQ(state(), "Empty");
  const auto w = join(request(""), "m-1");
  advance(0);
  ASSERT_TRUE(joins.contains(w));
  EXPECT_EQ(joins[w].error, error_code::none);
  EXPECT_EQ(ask(streams_instance{"b", "p"}.next()).error, error_code::group_id_not_found);
  EXPECT_EQ(committed("g", 0), 7);
}

TEST_F(streams_group_test, a_new_coordinator_goes_on_and_a_lost_record_undoes_the_answer) {
  auto& a = add("a", "p1");
  beat(a);
  lead_on();
  EXPECT_EQ(beat(a).member_epoch, 1);
  EXPECT_EQ(a.count(task_role::active), 8U);
  streams_instance b{"b", "p2"};
  coordinator_effects out;
  core->streams.heartbeat("g", b.next(), ++last, now, out);
  take(out);
  store(error_code::coordinator_not_available);
  EXPECT_EQ(streams[last].error, error_code::coordinator_not_available);
  EXPECT_EQ(group().members().size(), 1U);
  EXPECT_EQ(beat(b).error, error_code::none);
}

}  // namespace
}  // namespace jackdaw::coordinator
