// Sessions across controller changes: a coordinator, its reports, and the replica of its successor.
#include "jackdaw/coordinator/runtime/overdue_sessions.hpp"

#include "consumer_fixture.hpp"

namespace jackdaw::coordinator {
namespace {

class overdue_members : public consumer_fixture {
 protected:
  overdue_members() { take_over(); }

  void take_over() {
    in_flight.clear();
    term = raft_term{term.value() + 1};
    replica.on_committed(term, {});
    core = std::make_unique<group_coordinator>(settings, table, now, image);
    sessions.emplace(core->groups, replica.inherit(now.steady), term, now.steady);
    replicate();
  }
  void replicate() {
    const auto report = sessions->due_report(now.steady);
    if (!report) return;
    ++reports;
    sessions->report_proposed(now.steady);
    replica.on_committed(term, payload_of(*report));
    sessions->report_committed();
  }
  void run_ms(int ms) {
    for (; ms > 0; ms -= 250) {
      advance(250);
      store();
      replica.leader_seen(term, now.steady);
      sessions->scan(now.steady);
      replicate();
    }
  }
  // Two classic members, "a" and "b", with sessions of 10 seconds.
  void form_classic_group() {
    join(request(""), "a");
    sync("a", 1);
    store();
    join(request(""), "b");
    join(request("a"), "");
    sync("a", 1);
    store();
    sync("b", 1);
    ASSERT_EQ(live("g")->state(), group_state::stable);
  }
  error_code beat_of(const std::string& member) {
    return core->classic.heartbeat("g", {member, std::nullopt, live("g")->generation()}, now);
  }
  void join_share_group() {
    coordinator_effects out;
    core->share.heartbeat("g", {"m", 0, {}, "client", "/host", std::vector<std::string>{"t"}}, ++last, now, out);
    take(out);
    store();
  }
  // Changes the controller at that interval until the group is empty.
  int seconds_until_empty(int tenure_s) {
    for (int s = 1; s < 200; ++s) {
      run_ms(1000);
      if (core->groups.describe("g").members.empty()) return s;
      if (s % tenure_s == 0) take_over();
    }
    return 200;
  }

  session_replica replica;
  std::optional<overdue_sessions> sessions;
  raft_term term{0};
  int reports = 0;
};

TEST_F(overdue_members, a_share_member_expires_after_its_configured_timeout) {
  configure("share.session.timeout.ms", "60000");
  join_share_group();
  const int seconds = seconds_until_empty(4);
  EXPECT_GE(seconds, 60);
  EXPECT_LE(seconds, 68);
}

TEST_F(overdue_members, a_consumer_member_expires_after_its_configured_timeout) {
  configure("consumer.session.timeout.ms", "60000");
  coordinator_effects out;
  core->consumer.heartbeat(joining("m"), ++last, now, out);
  take(out);
  store();
  const int seconds = seconds_until_empty(2);
  EXPECT_GE(seconds, 60);
  EXPECT_LE(seconds, 68);
}

TEST_F(overdue_members, healthy_members_are_not_reported) {
  form_classic_group();
  for (int i = 1; i < 30; ++i) {
    run_ms(3000);
    for (const auto* member : {"a", "b"}) ASSERT_EQ(beat_of(member), error_code::none);
    ASSERT_EQ(sessions->after_request(), nullptr);
    if (i % 10 == 0) take_over();
  }
  EXPECT_EQ(reports, 0);
}

TEST_F(overdue_members, a_late_heartbeat_waits_for_its_report_and_earns_a_full_session) {
  form_classic_group();
  run_ms(8000);
  ASSERT_EQ(beat_of("a"), error_code::none);
  ASSERT_NE(sessions->after_request(), nullptr);
  replicate();
  EXPECT_EQ(sessions->awaited_report("g"), 0U);
  take_over();
  run_ms(9750);
  EXPECT_TRUE(live("g")->members().contains("a"));
  EXPECT_FALSE(live("g")->members().contains("b"));
}

TEST_F(overdue_members, a_removal_that_was_not_stored_is_repeated) {
  form_classic_group();
  for (int i = 0; i < 4; ++i) {
    run_ms(3000);
    beat_of("a");
  }
  ASSERT_EQ(live("g")->state(), group_state::preparing_rebalance);
  take_over();
  ASSERT_TRUE(live("g")->members().contains("b"));
  run_ms(1000);
  EXPECT_FALSE(live("g")->members().contains("b"));
}

TEST_F(overdue_members, sessions_restart_if_brokers_may_have_answered_heartbeats) {
  form_classic_group();
  run_ms(8000);
  now.steady += std::chrono::seconds(2);
  replica.leader_seen(term, now.steady);  // a delayed message
  take_over();
  run_ms(9750);
  EXPECT_EQ(live("g")->members().size(), 2U);
}

TEST_F(overdue_members, sessions_restart_after_a_controller_that_sends_no_reports) {
  form_classic_group();
  run_ms(8000);
  term = raft_term{term.value() + 1};
  replica.on_committed(term, {});
  replica.leader_seen(term, now.steady);
  take_over();
  run_ms(9750);
  EXPECT_EQ(live("g")->members().size(), 2U);
}

TEST(session_reports, are_skipped_by_readers_of_records_and_found_after_events) {
  const session_report report{std::chrono::seconds(3), {{{"g", "a"}, std::chrono::seconds(9)}, {{"g", "b"}, {}}}};
  auto payload = payload_of(report);
  EXPECT_EQ(session_report_in(payload), report);
  metadata::attach_events(payload, as_bytes(std::string_view("events")));
  EXPECT_EQ(session_report_in(payload), report);
  const auto records = metadata::decode(payload);
  ASSERT_TRUE(records);
  EXPECT_TRUE(records->empty());
  while (!payload.empty()) {
    payload.pop_back();
    EXPECT_FALSE(session_report_in(payload));
  }
}

}  // namespace
}  // namespace jackdaw::coordinator
