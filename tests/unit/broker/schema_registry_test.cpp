// The schema registry of one broker: what it acknowledges is there after a restart, and a full disk refuses changes
// only.
#include "broker_fixture.hpp"
#include "entry/shard_state.hpp"
#include "member/cluster_member.hpp"
#include "registry_calls.hpp"

namespace jackdaw::testing {
namespace {

class schema_registry : public broker_test {
 protected:
  // On shard 1, where most of what HTTP asks isn't answered.
  static outcome_ptr send(test_broker& b, const registry::rest_call& asked) {
    outcome_ptr outcome;
    b.state(0).env.post(shard_id{1}, [&](broker::shard& s) {
      outcome = ask_registry(s, protocol::registry_inquiry{}, asked, b.now());
    });
    b.run();
    return outcome;
  }
  static registry_outcome call(test_broker& b, const registry::rest_call& asked) {
    const auto outcome = send(b, asked);
    EXPECT_TRUE(outcome->has_value()) << asked.method << ' ' << asked.segments.back();
    return outcome->value_or(registry_outcome{});
  }
  static std::string numbers_of(test_broker& b, const std::string& subject) {
    return call(b, look({"subjects", subject, "versions"})).body;
  }
};

// What came, and whether the broker that was asked decides itself.
protocol::call_schema_registry_response given(error_code error, int status = 0, bool is_newest = false) {
  protocol::call_schema_registry_response r;
  r.error_code = error;
  r.status = status;
  r.is_newest = is_newest;
  return r;
}

TEST(registry_inquiry, asks_for_the_newest_where_a_broker_may_be_behind) {
  using step = protocol::registry_inquiry::step;
  protocol::registry_inquiry found, missing, at_the_controller;
  EXPECT_EQ(found.after(given(error_code::none, 200)), step::tell);
  EXPECT_EQ(at_the_controller.after(given(error_code::none, 404, true)), step::tell);
  EXPECT_EQ(missing.after(given(error_code::none, 404)), step::ask_again);
  EXPECT_TRUE(missing.is_for_newest());
  EXPECT_EQ(missing.after(given(error_code::none, 404, true)), step::tell);
}

TEST(registry_inquiry, leaves_retries_to_the_broker) {
  for (const auto error : {error_code::not_controller, error_code::kafka_storage_error})
    EXPECT_EQ(protocol::registry_inquiry{}.after(given(error)), protocol::registry_inquiry::step::give_up);
}

TEST_F(schema_registry, is_the_same_after_a_restart_from_the_log_and_from_a_snapshot) {
  for (const char* bytes : {"20971520", "500"}) {
    test_broker b(2, {std::string("metadata.log.max.record.bytes.between.snapshots=") + bytes});
    for (const char* type : {"string", "bytes"}) EXPECT_EQ(call(b, registration("a-value", type)).status, 200);
    EXPECT_EQ(call(b, registration("b-value", "string")).body, R"({"id":1})");
    EXPECT_EQ(call(b, registration("c-value", "int")).body, R"({"id":3})");
    EXPECT_EQ(call(b, deletion({"subjects", "a-value", "versions", "1"})).status, 200);
    EXPECT_EQ(call(b, deletion({"subjects", "c-value"})).status, 200);
    auto for_good = deletion({"subjects", "c-value"});
    for_good.query.emplace_back("permanent", "true");
    EXPECT_EQ(call(b, for_good).status, 200);
    EXPECT_EQ(call(b, {"PUT", {"config", "b-value"}, {}, R"({"compatibility":"FULL"})"}).status, 200);
    b.crash(crash_kind::worst);
    b.start();
    EXPECT_EQ(numbers_of(b, "a-value"), "[2]") << bytes;
    EXPECT_EQ(numbers_of(b, "b-value"), "[1]");
    EXPECT_EQ(call(b, look({"subjects", "c-value", "versions"})).status, 404);
    EXPECT_EQ(call(b, look({"config", "b-value"})).body, R"({"compatibilityLevel":"FULL"})");
    EXPECT_EQ(call(b, registration("c-value", "long")).body, R"({"id":4})") << "no id is given twice";
    b.state(0).metadata->state().schemas().check();
  }
}

TEST_F(schema_registry, reads_on_while_a_full_disk_refuses_changes) {
  test_broker b;
  ASSERT_EQ(call(b, registration("a", "string")).status, 200);
  fill_disk(b);
  const auto waiting = send(b, registration("a", "bytes"));
  EXPECT_FALSE(waiting->has_value()) << "not on the disk, not acknowledged";
  EXPECT_EQ(numbers_of(b, "a"), "[1]");
  b.advance(5000);
  EXPECT_EQ(numbers_of(b, "a"), "[1]");
  free_disk(b);
  b.advance(1000);
  ASSERT_TRUE(waiting->has_value());
  EXPECT_EQ((*waiting)->body, R"({"id":2})");
  EXPECT_EQ(numbers_of(b, "a"), "[1,2]");
}

TEST_F(schema_registry, decides_calls_that_come_together_one_after_the_other) {
  test_broker b;
  std::vector<outcome_ptr> sent;
  b.hold();
  for (const char* type : {"string", "bytes", "string", "int"}) {
    b.state(0).env.post(shard_id{1}, [&b, &sent, type](broker::shard& s) {
      const auto asked = registration("a-" + std::to_string(sent.size()), type);
      sent.push_back(ask_registry(s, protocol::registry_inquiry{}, asked, b.now()));
    });
  }
  b.release();
  std::vector<std::string> bodies;
  for (const auto& s : sent) bodies.push_back((*s)->body);
  EXPECT_EQ(bodies, (std::vector<std::string>{R"({"id":1})", R"({"id":2})", R"({"id":1})", R"({"id":3})"}));
}

// An entry of the log has to fit into a frame between nodes.
TEST_F(schema_registry, divides_what_short_calls_store_among_entries) {
  test_broker b;
  const std::string text(3 << 20, 'x');
  const std::string settings = R"({"defaultMetadata":{"properties":{"a":")" + text + "\"}}}";
  ASSERT_EQ(call(b, {"PUT", {"config"}, {}, settings}).status, 200);
  const auto entries = [&b] { return b.state(0).metadata->state().committed()->position().index.value(); };
  const auto before = entries();
  std::vector<outcome_ptr> sent;
  b.hold();
  for (const char* type : {"string", "bytes", "int", "long"}) {
    b.state(0).env.post(shard_id{1}, [&b, &sent, type](broker::shard& s) {
      const auto asked = registration(std::string("of-") + type, type);
      sent.push_back(ask_registry(s, protocol::registry_inquiry{}, asked, b.now()));
    });
  }
  b.release();
  for (std::size_t i = 0; i < sent.size(); ++i) {
    ASSERT_TRUE(sent[i]->has_value()) << i;
    EXPECT_TRUE((*sent[i])->body.starts_with(R"({"id":)" + std::to_string(i + 1))) << i;
  }
  EXPECT_EQ(entries() - before, 4) << "each has 3 MiB to store, and to answer";
}

TEST_F(schema_registry, a_call_that_brings_a_schema_holds_up_no_read) {
  test_broker b;
  ASSERT_EQ(call(b, registration("a", "string")).status, 200);
  auto check = registration("a", "int");
  check.segments = {"compatibility", "subjects", "a", "versions", "latest"};
  b.hold_workers(0);
  const auto checked = send(b, check);
  const auto before = b.waiting_jobs(0);
  const auto read = send(b, look({"subjects"}));
  EXPECT_EQ(b.waiting_jobs(0), before + 1) << "the read has a worker while the check isn't over";
  b.release_workers();
  EXPECT_EQ((*read)->body, R"(["a"])");
  EXPECT_EQ((*checked)->body, R"({"is_compatible":false})");
}

}  // namespace
}  // namespace jackdaw::testing
