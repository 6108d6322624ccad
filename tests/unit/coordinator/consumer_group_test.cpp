// Groups of the consumer protocol: members come, go, and get from one assignment to the next.
#include "consumer_fixture.hpp"

namespace jackdaw::coordinator {
namespace {

class consumer_group_test : public consumer_fixture {};

TEST_F(consumer_group_test, one_member_gets_all_at_once_and_only_once_stored) {
  const auto w = send(joining("A"));
  EXPECT_FALSE(consumers.contains(w)) << "the log doesn't know it yet";
  store();
  ASSERT_TRUE(consumers.contains(w));
  EXPECT_EQ(told(consumers[w]), "2 t:0,1,2,3");
  EXPECT_EQ(consumers[w].heartbeat_interval_ms, 100);
  EXPECT_EQ(told(beat("A", 2)), "2");
  EXPECT_EQ(told(beat(joining("A"))), "2 t:0,1,2,3") << "the answer was lost";
  EXPECT_EQ(state(), "Stable");
}

TEST_F(consumer_group_test, a_partition_goes_over_only_when_it_was_given_up) {
  beat(joining("A"));
  EXPECT_EQ(told(beat(joining("B"))), "3 ");
  EXPECT_EQ(state(), "Reconciling");
  EXPECT_EQ(told(beat("A", 2)), "2 t:0,1");
  EXPECT_EQ(told(beat("A", 2)), "2");
  EXPECT_EQ(told(beat("B", 3)), "3");
  EXPECT_EQ(told(beat("A", 2, owned("t", {0, 1, 2, 3}))), "2") << "it is still at it";
  EXPECT_EQ(told(beat("A", 2, owned("t", {0, 1, 2}))), "2");
  EXPECT_EQ(told(beat("B", 3)), "3");
  EXPECT_EQ(told(beat("A", 2, owned("t", {0, 1}))), "3");
  const auto got = beat("B", 3);
  EXPECT_EQ(told(got), "3 t:2,3");
  EXPECT_EQ(state(), "Stable");
  auto full = joining("A");
  full.epoch = 3;
  full.owned = owned("t", {0, 1});
  EXPECT_EQ(told(beat(full)), "3 t:0,1") << "who says everything is told everything";
}

TEST_F(consumer_group_test, what_a_member_said_before_does_not_give_up_what_it_has_now) {
  EXPECT_EQ(told(beat(joining("A"))), "2 t:0,1,2,3");
  auto more = staying("A", 2);
  more.topics = {"t", "u"};
  EXPECT_EQ(told(beat(more)), "3 t:0,1,2,3 u:0,1");
  EXPECT_EQ(told(beat("A", 3)), "3");
  beat(joining("B"));
  beat("A", 3);
  EXPECT_EQ(told(beat("A", 2, owned("t", {}))), "3") << "held up on its way";
  EXPECT_EQ(told(beat("B", 4)), "4") << "A has all still";
}

TEST_F(consumer_group_test, who_does_not_give_up_in_time_is_out) {
  beat(joining("A"));
  beat(joining("B"));
  EXPECT_EQ(told(beat("A", 2)), "2 t:0,1");
  for (int i = 0; i < 29; ++i) {
    advance(1000);
    beat("A", 2);
    beat("B", 3);
  }
  EXPECT_EQ(told(beat("A", 2)), "2");
  advance(1000);
  store();
  EXPECT_EQ(told(beat("A", 2)), "UNKNOWN_MEMBER_ID");
  EXPECT_EQ(told(beat("B", 3)), "4 t:0,1,2,3");
  const auto history = core->groups.describe("g").history;
  EXPECT_EQ(history.back().causes.back().kind, cause_kind::did_not_revoke);
}

TEST_F(consumer_group_test, who_is_silent_is_out_and_who_leaves_is_missed_at_once) {
  beat(joining("A"));
  beat(joining("B"));
  beat(joining("C"));
  advance(30'000);
  beat("B", 3);
  beat("C", 4);
  advance(15'000);
  store();
  EXPECT_EQ(told(beat("A", 2)), "UNKNOWN_MEMBER_ID");
  EXPECT_EQ(told(beat("B", leaving_epoch)), "-1");
  EXPECT_EQ(told(beat("C", 4)), "6 t:0,1,2,3");
  EXPECT_EQ(told(beat("C", leaving_epoch)), "-1");
  EXPECT_GE(core->groups.describe("g").history.back().synced_after_ms, 0) << "an empty group is not rebalancing";
  EXPECT_EQ(state(), "Empty");
  EXPECT_EQ(told(beat(joining("D"))), "8 t:0,1,2,3") << "epochs never fall";
}

TEST_F(consumer_group_test, epochs_tell_who_has_missed_something) {
  beat(joining("A"));
  EXPECT_EQ(told(beat("A", 1)), "FENCED_MEMBER_EPOCH");
  EXPECT_EQ(told(beat("A", 3)), "FENCED_MEMBER_EPOCH");
  auto more = staying("A", 2);
  more.topics = {"u", "t", "t"};
  EXPECT_EQ(told(beat(more)), "3 t:0,1,2,3 u:0,1");
  EXPECT_EQ(told(beat("A", 2)), "FENCED_MEMBER_EPOCH");
  EXPECT_EQ(told(beat("A", 2, owned("t", {0, 1}))), "3") << "the answer was lost";
  EXPECT_EQ(told(beat("A", 2, owned("t", {0, 9}))), "FENCED_MEMBER_EPOCH");
  EXPECT_EQ(told(beat("X", 3)), "UNKNOWN_MEMBER_ID");
  auto other_group = staying("A", 3);
  other_group.group = "h";
  EXPECT_EQ(told(beat(other_group)), "GROUP_ID_NOT_FOUND");
}

TEST_F(consumer_group_test, subscriptions_may_change_and_be_none) {
  beat(joining("A"));
  auto none = staying("A", 2);
  none.topics.emplace();
  EXPECT_EQ(told(beat(none)), "2 ");
  EXPECT_EQ(told(beat("A", 2, {})), "3");
  auto again = staying("A", 3);
  again.topics = {"u", "not there"};
  again.owned.emplace();
  EXPECT_EQ(told(beat(again)), "4 u:0,1");
  grow("not there", 1);
  EXPECT_EQ(told(beat("A", 4)), "5 not there:0 u:0,1");
}

TEST_F(consumer_group_test, topics_come_grow_and_go) {
  beat(joining("A", {"t", "later"}));
  grow("t", 1);
  EXPECT_EQ(told(beat("A", 2)), "3 t:0,1,2,3,4");
  grow("later", 1);
  EXPECT_EQ(told(beat("A", 3)), "4 later:0 t:0,1,2,3,4");
  grow("other", 1);
  EXPECT_EQ(told(beat("A", 4)), "4") << "nobody reads it";
  drop("t");
  EXPECT_EQ(told(beat("A", 4)), "4 later:0");
  EXPECT_EQ(told(beat("A", 4, owned("later", {0}))), "5");
  EXPECT_EQ(core->groups.describe("g").history.back().causes.front().kind, cause_kind::topics_changed);
}

TEST_F(consumer_group_test, a_pattern_finds_topics_now_and_later) {
  auto r = joining("A");
  r.topics.reset();
  r.topic_regex = "[tu]|z.*";
  EXPECT_EQ(told(beat(r)), "2 t:0,1,2,3 u:0,1");
  grow("zoo", 1);
  grow("xzoo", 1);
  EXPECT_EQ(told(beat("A", 2)), "3 t:0,1,2,3 u:0,1 zoo:0");
  r.topic_regex = "(";
  EXPECT_EQ(told(beat(r)), "INVALID_REGULAR_EXPRESSION");
  r.epoch = 3;
  EXPECT_EQ(told(beat(r)), "INVALID_REGULAR_EXPRESSION");
  auto names = staying("A", 3);
  names.topic_regex = "";
  names.topics = {"u"};
  EXPECT_EQ(told(beat(names)), "3 u:0,1");
}

TEST_F(consumer_group_test, a_pattern_follows_deleted_and_recreated_topics) {
  auto r = joining("A");
  r.topics.reset();
  r.topic_regex = "[tu]";
  ASSERT_EQ(told(beat(r)), "2 t:0,1,2,3 u:0,1");
  drop("t");
  drop("u");
  grow("u", 1);
  beat("A", 2, {});
  EXPECT_EQ(text(stored()->find("A")->target), "u:0");
  grow("t", 1);
  beat("A", 3, {});
  EXPECT_EQ(text(stored()->find("A")->target), "t:0 u:0");
}

TEST_F(consumer_group_test, a_delayed_assignment_includes_new_subscriptions_without_another_epoch) {
  configure("consumer.assignment.interval.ms", "1000");
  beat(joining("A"));
  beat(joining("B", {"u"}));
  grow("unrelated", 1);
  beat("A", 2);
  EXPECT_EQ(state(), "Assigning");
  advance(1000);
  store();
  EXPECT_EQ(stored()->head().assignment_epoch, 3);
  EXPECT_EQ(text(stored()->find("B")->target), "u:0,1");
}

TEST_F(consumer_group_test, patterns_that_nobody_has_any_more_are_forgotten) {
  auto r = joining("A");
  r.topics.reset();
  const auto bytes_after = [&](int patterns) {
    for (int i = 0; i < patterns; ++i) {
      r.topic_regex = "t|" + std::string(100, 'x') + std::to_string(i);
      EXPECT_EQ(beat(r).error, error_code::none);
    }
    return core->groups.use().used_bytes;
  };
  const auto before = bytes_after(100);
  EXPECT_LT(bytes_after(300), before + 10'000);
}

TEST_F(consumer_group_test, static_members_come_back_for_what_they_had) {
  const auto of = [](consumer_heartbeat r, const char* instance) {
    r.instance_id = instance;
    return r;
  };
  EXPECT_EQ(told(beat(of(joining("A"), "i"))), "2 t:0,1,2,3");
  EXPECT_EQ(told(beat(of(joining("B"), "i"))), "UNRELEASED_INSTANCE_ID");
  EXPECT_EQ(told(beat(of(staying("B", 2), "i"))), "FENCED_INSTANCE_ID");
  EXPECT_EQ(told(beat(of(staying("A", 2), "j"))), "UNKNOWN_MEMBER_ID");
  EXPECT_EQ(told(beat(joining("C"))), "3 ");
  EXPECT_EQ(told(beat(of(staying("A", 2), "i"))), "2 t:0,1");
  EXPECT_EQ(told(beat(of(staying("A", away_epoch), "i"))), "-2");
  EXPECT_EQ(told(beat("C", 3)), "3 t:2,3") << "what it was to give up is free";
  EXPECT_EQ(told(beat(of(staying("A", 2), "i"))), "FENCED_MEMBER_EPOCH");
  EXPECT_EQ(told(beat(of(joining("B"), "i"))), "3 t:0,1") << "and nobody else is moved";
  EXPECT_EQ(told(beat(of(staying("A", 3), "i"))), "FENCED_INSTANCE_ID");
  EXPECT_EQ(told(beat("A", 3)), "UNKNOWN_MEMBER_ID");
  EXPECT_EQ(told(beat(of(staying("B", away_epoch), "i"))), "-2");
  for (int i = 0; i < 45; ++i) {
    advance(1000);
    store();
    if (i < 44) beat("C", 3);
  }
  EXPECT_EQ(told(beat("C", 3)), "4 t:0,1,2,3") << "its session is over";
}

TEST_F(consumer_group_test, the_next_coordinator_goes_on_where_this_one_was) {
  beat(joining("A"));
  beat(joining("B"));
  beat("A", 2);
  lead_again();
  EXPECT_EQ(told(beat("B", 3)), "3");
  EXPECT_EQ(told(beat("A", 2, owned("t", {0, 1}))), "3");
  EXPECT_EQ(told(beat("B", 3)), "3 t:2,3");
  grow("t", 2);
  lead_again();
  EXPECT_EQ(told(beat("A", 3)), "4 t:0,1,4") << "it finds out what has changed meanwhile";
  advance(45'000);
  store();
  EXPECT_EQ(state(), "Empty");
}

TEST_F(consumer_group_test, what_is_not_stored_never_was) {
  beat(joining("A"));
  const auto b = send(joining("B"));
  store(error_code::coordinator_not_available);
  EXPECT_EQ(told(consumers[b]), "COORDINATOR_NOT_AVAILABLE");
  EXPECT_EQ(told(beat("A", 2)), "2") << "nothing is to be given up";
  EXPECT_EQ(told(beat("B", 3)), "UNKNOWN_MEMBER_ID");
  EXPECT_EQ(told(beat(joining("B"))), "3 ");
  const auto gone = send(staying("A", leaving_epoch));
  store(error_code::coordinator_not_available);
  EXPECT_EQ(told(consumers[gone]), "COORDINATOR_NOT_AVAILABLE");
  EXPECT_EQ(told(beat("A", 2)), "2 t:0,1");
}

TEST_F(consumer_group_test, an_assignment_that_is_not_stored_is_not_tried_again_without_a_pause) {
  settings.consumer.assignment_interval_ms = 1000;
  lead_again();
  beat(joining("a"));
  beat(joining("b"));
  advance(1000);
  ASSERT_EQ(in_flight.size(), 1U);
  store(error_code::coordinator_not_available);
  EXPECT_GT(core->next_deadline(), now.steady);
  advance(1000);
  ASSERT_EQ(in_flight.size(), 1U);
  store();
  EXPECT_EQ(stored()->head().assignment_epoch, stored()->head().group_epoch);
}

TEST_F(consumer_group_test, topics_that_grew_are_noticed_again_if_that_was_not_stored) {
  beat(joining("a"));
  grow("t", 1);
  send(staying("a", 2));
  ASSERT_EQ(in_flight.size(), 1U);
  store(error_code::coordinator_not_available);
  EXPECT_EQ(told(beat("a", 2)), "3 t:0,1,2,3,4");
}

TEST_F(consumer_group_test, a_thousand_changes_in_flight_do_not_lose_it) {
  beat(joining("A"));
  for (int i = 0; i < 1500; ++i) commit(commit_of("other", i, 1));
  EXPECT_EQ(told(consumers[send(staying("A", 2))]), "2");
  const auto b = send(joining("B"));
  store();
  EXPECT_EQ(told(consumers[b]), "3 ");
  EXPECT_EQ(told(beat("A", 2)), "2 t:0,1");
}

}  // namespace
}  // namespace jackdaw::coordinator
