// The console's transport, with a scripted node.
#include "service/node_transport.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <thread>

#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/protocol/messages/delete_records.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/messages/offset_fetch.hpp"

namespace jackdaw::console {
namespace {

class node_client : public ::testing::Test {
 protected:
  static constexpr broker_id self{1}, other{2}, third{3};

  net::client make() {
    auto delegate = [this](const broker::delegated_request& request, broker::delegated_sink sink) {
      destinations.push_back(request.to);
      if (outcome) return sink(*outcome);
      unanswered.push_back(std::move(sink));
    };
    return make_node_client(self, std::move(delegate), std::move(options));
  }
  template <class Request>
  static error error_of(net::client& client, const Request& request, broker_id to) {
    const auto response = client.call<typename Request::response>(request, to);
    EXPECT_FALSE(response);
    return response ? error{} : response.error();
  }
  template <class Response>
  static broker::delegated_response encoded(const Response& response) {
    auto bytes = protocol::encode_message(response, Response::version_max);
    bytes.insert(bytes.begin(), 5, std::byte{0});  // the header
    const auto owner = std::make_shared<buffer>(bytes.size());
    std::ranges::copy(bytes, owner->data());
    return {owner, owner->view(), {}};
  }

  std::atomic<bool> stop{false};
  node_transport_options options{.caller = {},
                                 .is_read_only = false,
                                 .deadline = net::client::clock::now() + std::chrono::hours(1),
                                 .stop = &stop};
  std::optional<result<broker::delegated_response>> outcome = fail(errc::not_found, "sent");
  std::vector<broker_id> destinations;
  std::vector<broker::delegated_sink> unanswered;
};

TEST_F(node_client, read_only_transport_sends_validations_but_no_changes) {
  options.is_read_only = true;
  auto client = make();
  protocol::create_topics_request creation;
  EXPECT_EQ(error_of(client, creation, self).code, errc::unsupported);
  EXPECT_EQ(error_of(client, protocol::delete_records_request{}, other).code, errc::unsupported);
  EXPECT_TRUE(destinations.empty());
  creation.validate_only = true;
  EXPECT_EQ(error_of(client, creation, self).detail, "sent");
}

TEST_F(node_client, coordinator_requests_skip_the_other_broker) {
  auto client = make();
  error_of(client, protocol::offset_fetch_request{}, other);
  error_of(client, protocol::metadata_request{}, net::client::any_broker);
  error_of(client, protocol::fetch_request{}, other);
  EXPECT_THAT(destinations, ::testing::ElementsAre(self, self, other));
}

TEST_F(node_client, hung_broker_delays_a_call_once) {
  options.remote_timeout = std::chrono::milliseconds(1);
  outcome.reset();
  auto client = make();
  for (const auto to : {other, other, third})
    EXPECT_EQ(error_of(client, protocol::metadata_request{}, to).code, errc::timed_out);
  EXPECT_THAT(destinations, ::testing::ElementsAre(other, third));
  unanswered.front()(encoded(protocol::metadata_response{}));
  client.poll(std::chrono::milliseconds(0));
  EXPECT_TRUE(client.is_idle());
}

TEST_F(node_client, change_is_retried_only_if_it_was_not_sent) {
  std::size_t sent = 0;
  options.sent_changes = &sent;
  auto client = make();
  const protocol::delete_records_request change;
  outcome = fail(errc::unreachable, "connection refused");
  EXPECT_EQ(error_of(client, change, other).code, errc::closed);
  EXPECT_EQ(sent, 0U);
  outcome = fail(errc::closed, "connection reset");
  for (const auto to : {third, third, self}) EXPECT_EQ(error_of(client, change, to).code, errc::timed_out);
  EXPECT_EQ(sent, 1U);
  EXPECT_THAT(destinations, ::testing::ElementsAre(other, third));
}

TEST_F(node_client, stop_fails_waiting_and_later_requests) {
  broker::delegated_sink late;
  std::jthread stopper;
  {
    auto delegate = [&](const broker::delegated_request&, broker::delegated_sink sink) {
      EXPECT_FALSE(std::exchange(late, std::move(sink)));
      stopper = std::jthread([this] { stop = true; });
    };
    auto client = make_node_client(self, delegate, std::move(options));
    EXPECT_EQ(error_of(client, protocol::delete_records_request{}, self).code, errc::timed_out);
    EXPECT_EQ(error_of(client, protocol::metadata_request{}, self).detail, "this node is shutting down");
    client.poll(std::chrono::hours(1));
  }
  late(encoded(protocol::delete_records_response{}));
}

TEST_F(node_client, nothing_is_sent_after_the_deadline) {
  options.deadline = net::client::clock::now();
  auto client = make();
  EXPECT_TRUE(client.has_expired());
  EXPECT_FALSE(client.topic("t", std::chrono::hours(1)));
  client.poll(std::chrono::hours(1));
  EXPECT_TRUE(destinations.empty());
}

TEST_F(node_client, charges_all_responses_but_fetches) {
  options.charge = [](std::size_t bytes) { return bytes == 0; };
  auto client = make();
  outcome = encoded(protocol::metadata_response{});
  EXPECT_EQ(error_of(client, protocol::metadata_request{}, other).code, errc::busy);
  outcome = encoded(protocol::fetch_response{});
  EXPECT_TRUE(client.call<protocol::fetch_response>(protocol::fetch_request{}, other));
}

TEST_F(node_client, empty_topic_name_is_not_found) {
  outcome = encoded(protocol::metadata_response{});
  auto client = make();
  const auto topic = client.topic("", std::chrono::milliseconds(0));
  ASSERT_FALSE(topic);
  EXPECT_EQ(topic.error().code, errc::not_found);
}

}  // namespace
}  // namespace jackdaw::console
