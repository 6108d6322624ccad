// The schema registry of three nodes: any of them registers and finds schemas, whoever leads, and whoever was away.
#include "forwarding_fixture.hpp"
#include "registry_calls.hpp"

namespace jackdaw::testing {
namespace {

using protocol::registry_inquiry;

class registry_nodes : protected forwarding_nodes {
 protected:
  using forwarding_nodes::forwarding_nodes;

  // Asks once more where the service for HTTP does.
  registry_outcome call(broker_id to, const registry::rest_call& asked) {
    registry_inquiry inquiry;
    for (;;) {
      const auto came = send(to, asked, inquiry);
      if (!cluster.run_until([&] { return came->has_value(); }, std::chrono::seconds(20))) return {};
      protocol::call_schema_registry_response given;
      given.error_code = (*came)->error;
      given.status = (*came)->status;
      given.is_newest = (*came)->is_newest;
      if (inquiry.after(given) != registry_inquiry::step::ask_again) return **came;
    }
  }
  outcome_ptr send(broker_id to, const registry::rest_call& asked, const registry_inquiry& inquiry) {
    auto& s = cluster.shard(to, 0);
    const now_t now{cluster.now(), cluster.wall_clock(to)};
    auto came = ask_registry(s, inquiry, asked, now);
    s.end_of_batch(now);
    return came;
  }
  outcome_ptr send(broker_id to, const registry::rest_call& asked) { return send(to, asked, registry_inquiry{}); }
  // What HTTP asks isn't held until a node is ready, as requests of connections are.
  void start_and_wait() {
    ASSERT_NO_FATAL_FAILURE(start_all());
    const auto ids = cluster.ids();
    ASSERT_TRUE(cluster.run_until([&] {
      return std::none_of(ids.begin(), ids.end(), [&](broker_id id) { return cluster.state(id).held.is_holding(); });
    }));
  }
  static registry::rest_call latest_of(const std::string& subject) {
    return look({"subjects", subject, "versions", "latest", "schema"});
  }
};

class replicated_schemas : public ::testing::TestWithParam<std::uint64_t>, protected registry_nodes {
 protected:
  replicated_schemas() : registry_nodes(GetParam()) {}
  void SetUp() override { ASSERT_NO_FATAL_FAILURE(start_and_wait()); }
};

TEST_P(replicated_schemas, are_registered_at_any_node_and_found_at_once_by_all) {
  const char* const types[] = {"string", "bytes", "int", "long", "float", "double"};
  std::int32_t last = 0;
  for (const char* type : types) {
    const auto at = cluster.ids()[random.below(3)];
    const std::string subject = std::string(type) + "-value";
    EXPECT_EQ(call(at, registration(subject, type)).body, R"({"id":)" + std::to_string(++last) + "}");
    for (const auto id : cluster.ids())
      EXPECT_EQ(call(id, look({"schemas", "ids", std::to_string(last), "schema"})).body, '"' + std::string(type) + '"');
  }
}

// A client that knows one node finds there what it has changed there, also where a list would have an answer without
// it.
TEST_P(replicated_schemas, are_in_the_lists_of_the_node_that_registered_them) {
  EXPECT_EQ(call(others().front(), {"PUT", {"config"}, {}, R"({"compatibility":"NONE"})"}).status, 200);
  for (const char* type : {"string", "bytes", "int", "long", "float", "double"}) {
    for (const auto at : cluster.ids()) {
      const auto subject = "s" + std::to_string(at.value());
      ASSERT_EQ(call(at, registration(subject, type)).status, 200);
      ASSERT_EQ(call(at, latest_of(subject)).body, '"' + std::string(type) + '"') << at.value();
    }
  }
}

TEST_P(replicated_schemas, are_registered_once_when_the_leader_dies_on_the_way) {
  ASSERT_EQ(call(others().front(), registration("before", "string")).body, R"({"id":1})");
  const auto through = others().front();
  const auto asked = registration("a", "bytes");
  registry_inquiry inquiry;
  auto came = send(through, asked, inquiry);
  cluster.run_for(std::chrono::microseconds(random.below(3'000)));
  cluster.kill(*leader(), crash_kind::power, random.one_in(2));
  EXPECT_EQ(call(through, asked).body, R"({"id":2})");
  ASSERT_TRUE(cluster.run_until([&] { return came->has_value(); }));
  const bool is_told = (*came)->error == error_code::none;
  EXPECT_EQ((*came)->body, is_told ? R"({"id":2})" : "");
  for (const auto id : others()) {
    EXPECT_EQ(call(id, look({"subjects", "a", "versions"})).body, "[1]");
    EXPECT_EQ(call(id, look({"subjects", "before", "versions"})).body, "[1]");
  }
}

TEST_P(replicated_schemas, are_registered_without_a_client_retry_when_the_controller_fails) {
  const auto through = others().front();
  const auto response = send(through, registration("a", "bytes"));
  cluster.run_for(std::chrono::microseconds(random.below(3'000)));
  cluster.kill(*leader(), crash_kind::process);
  ASSERT_TRUE(cluster.run_until([&] { return response->has_value(); }));
  EXPECT_EQ((*response)->body, R"({"id":1})");
}

TEST_P(replicated_schemas, stay_deleted_when_a_registration_arrives_after_its_retry) {
  const auto isolated = others().front();
  const auto other = others().back();
  cluster.cut_off(isolated);
  const auto late = send(isolated, registration("a", "string"));
  const auto unrelated = send(isolated, registration("b", "string"));
  cluster.run_for(std::chrono::seconds(1));
  ASSERT_EQ(call(other, registration("a", "string")).status, 200);
  ASSERT_EQ(call(other, deletion({"subjects", "a"})).status, 200);
  cluster.cut_off(isolated, false);
  ASSERT_TRUE(cluster.run_until([&] { return late->has_value() && unrelated->has_value(); }));
  EXPECT_EQ((*late)->error, error_code::not_controller);
  EXPECT_EQ((*unrelated)->status, 200);
  EXPECT_EQ(call(isolated, look({"subjects"})).body, R"(["b"])");
}

// Who is cut off may believe for a while that it leads. It tells nobody that something is there which another leader
// may have deleted by now, or that something isn't.
TEST_P(replicated_schemas, are_not_told_by_a_leader_that_others_may_have_followed) {
  const auto old = *leader();
  ASSERT_EQ(call(old, registration("a", "string")).status, 200);
  cluster.cut_off(old);
  const auto registered = send(old, registration("a", "string"));
  registry_inquiry for_newest;
  protocol::call_schema_registry_response missing;
  missing.status = 404;
  ASSERT_EQ(for_newest.after(missing), registry_inquiry::step::ask_again);
  const auto missed = send(old, look({"subjects", "b", "versions"}), for_newest);
  cluster.run_for(std::chrono::milliseconds(20));
  ASSERT_TRUE(cluster.state(old).metadata->is_active_controller());
  EXPECT_FALSE(registered->has_value());
  EXPECT_FALSE(missed->has_value());
}

INSTANTIATE_TEST_SUITE_P(seeds, replicated_schemas, ::testing::Range(std::uint64_t{1}, std::uint64_t{6}));

class schemas_elsewhere : public ::testing::Test, protected registry_nodes {
 protected:
  schemas_elsewhere() : registry_nodes(5) {}
};

TEST_F(schemas_elsewhere, come_with_a_snapshot_to_who_was_away) {
  for (const auto id : cluster.ids()) cluster.set(id, {"metadata.log.max.record.bytes.between.snapshots=2000"});
  ASSERT_NO_FATAL_FAILURE(start_and_wait());
  const auto away = others().front();
  const auto through = others().back();
  ASSERT_EQ(call(through, registration("s0", "string")).status, 200);
  cluster.kill(away, crash_kind::process);
  const auto missed = cluster.state(through).metadata->committed()->position().index;
  for (int i = 1; i < 100; ++i)
    ASSERT_EQ(call(through, registration("s" + std::to_string(i), i % 2 == 0 ? "string" : "bytes")).status, 200);
  ASSERT_EQ(call(through, deletion({"subjects", "s0"})).status, 200);
  cluster.start(away);
  ASSERT_TRUE(cluster.run_until([&] { return leader() && !cluster.state(away).held.is_holding(); }));
  ASSERT_GT(cluster.state(away).metadata->raft()->snapshot().position.index, missed);
  auto& there = cluster.state(away).metadata->state();
  const auto& newest = cluster.state(*leader()).metadata->state();
  ASSERT_TRUE(cluster.run_until([&] { return there.committed()->position() == newest.committed()->position(); }));
  EXPECT_TRUE(there.schemas() == cluster.state(*leader()).metadata->state().schemas());
  there.schemas().check();
  const auto all = send(away, look({"subjects"}));
  ASSERT_TRUE(cluster.run_until([&] { return all->has_value(); }));
  EXPECT_FALSE((*all)->is_newest) << "it answers by what it knows";
  EXPECT_EQ(std::count((*all)->body.begin(), (*all)->body.end(), ','), 98);
}

}  // namespace
}  // namespace jackdaw::testing
