// What parts of this process ask for somebody, without a connection of Kafka's protocol.
#include "broker_fixture.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/alter_partition.hpp"

namespace jackdaw::testing {
namespace {

class asking : public broker_test {
 protected:
  // On shard 1; without the frame's size.
  template <class Request>
  broker::reply ask(const std::string& user, std::int16_t version, const Request& message) {
    std::optional<broker::reply> came;
    b.state(0).env.post(shard_id{1}, [&](broker::shard& s) {
      s.ask(
          {"User", user, "a password", "127.0.0.1:1", "http"}, version, protocol::message_ref::of(message),
          [&came](broker::reply r) { came = std::move(r); }, b.now());
    });
    b.run();
    EXPECT_TRUE(came);
    return came ? std::move(*came) : broker::reply{};
  }
  template <class Response>
  static Response body_of(const broker::reply& r, std::int16_t version) {
    const auto decoded = protocol::decode_response<Response>(r.bytes.view().subspan(4), version);
    EXPECT_TRUE(decoded);
    return decoded ? decoded->body : Response{};
  }

  test_broker b{2,
                {"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                 "super.users=User:admin;User:ANONYMOUS"}};
};

TEST_F(asking, answers_come_with_their_records_and_only_to_who_may_read_them) {
  create_topic(b, "t");
  produce(b, "t", 0, {"one", "two"});
  const auto wanted = fetch_request("t", 0, 0);
  const auto allowed = ask("admin", fetch_version, wanted);
  ASSERT_EQ(allowed.what, broker::reply::action::send);
  ASSERT_EQ(allowed.slices.size(), 1U);
  EXPECT_GT(allowed.slices[0].slice.size, 60U);
  EXPECT_EQ(allowed.size_bytes(), 4U + load_be<std::uint32_t>(allowed.bytes.data()));

  const auto refused = ask("alice", fetch_version, wanted);
  EXPECT_TRUE(refused.slices.empty());
  const auto answer = body_of<protocol::fetch_response>(refused, fetch_version);
  EXPECT_EQ(answer.responses.at(0).partitions.at(0).error_code, protocol::error_code::topic_authorization_failed);
}

TEST_F(asking, what_nodes_ask_each_other_isnt_for_others) {
  const auto refused = ask("admin", 3, protocol::alter_partition_request{});
  EXPECT_EQ(refused.what, broker::reply::action::close);
  EXPECT_NE(refused.reason.find("not available to clients"), std::string::npos);
}

}  // namespace
}  // namespace jackdaw::testing
