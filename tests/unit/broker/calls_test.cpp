// Requests of one node to another: routing, order, and what an error says about the request.
#include "context/calls.hpp"
#include "forwarding_fixture.hpp"
#include "jackdaw/protocol/messages/describe_quorum.hpp"

namespace jackdaw::testing {
namespace {

using broker::shard_state;

template <class Request>
using call_outcome = std::shared_ptr<std::optional<broker::call_result<typename Request::response>>>;

template <class Destination, class Request>
broker::task<> call_into(shard_state& shard, Destination to, Request request, time_point deadline,
                         call_outcome<Request> outcome) {
  auto response = co_await broker::call(shard, to, request, deadline);
  outcome->emplace(std::move(response));
}

class node_calls : public forwarding {
 protected:
  template <class Destination, class Request>
  call_outcome<Request> start(broker_id from, std::uint32_t shard, Destination to, const Request& request,
                              std::optional<duration> timeout = {}) {
    auto outcome = std::make_shared<typename call_outcome<Request>::element_type>();
    cluster.state(from, shard).env.post(shard_id{shard}, [=](broker::shard& s) {
      const auto deadline = timeout ? s.state().now.steady + *timeout : time_point::max();
      s.state().tasks.spawn(call_into(s.state(), to, request, deadline, outcome));
    });
    return outcome;
  }
  template <class Outcome>
  auto finish(const Outcome& outcome) {
    EXPECT_TRUE(cluster.run_until([&] { return outcome->has_value(); }));
    return outcome->value();
  }
};

TEST_F(node_calls, every_shard_reaches_the_controller_unless_it_is_this_node) {
  protocol::describe_quorum_request request;
  request.topics.emplace_back().topic_name = "__cluster_metadata";
  request.topics.back().partitions.emplace_back();
  for (std::uint32_t shard = 0; shard < 2; ++shard) {
    const auto response = finish(start(far, shard, broker::to_controller(), request));
    ASSERT_TRUE(response);
    EXPECT_EQ(response->body.topics.at(0).partitions.at(0).leader_id, *leader());
    const auto own = finish(start(*leader(), shard, broker::to_controller(), request));
    ASSERT_FALSE(own);
    EXPECT_TRUE(broker::was_not_sent(own.error()));
  }
}

TEST_F(node_calls, a_request_to_an_unknown_broker_is_not_sent) {
  const auto response = finish(start(far, 1, broker::to_broker(broker_id{99}), create("t")));
  ASSERT_FALSE(response);
  EXPECT_TRUE(broker::was_not_sent(response.error()));
}

TEST_F(node_calls, requests_start_in_the_order_of_the_calls) {
  const auto first = start(far, 1, broker::to_broker(*leader()), create("t", 2));
  const auto second = start(far, 1, broker::to_broker(*leader()), create("t", 3));
  EXPECT_EQ(finish(first).value().body.topics.at(0).num_partitions, 2);
  EXPECT_EQ(finish(second).value().body.topics.at(0).error_code, error_code::topic_already_exists);
}

TEST_F(node_calls, a_request_can_be_executed_after_its_deadline) {
  cluster.pause(near);
  const auto response = finish(start(far, 1, broker::to_broker(near), create("late"), duration_of_ms(50)));
  cluster.go_on(near);
  ASSERT_FALSE(response);
  EXPECT_EQ(response.error().code, errc::timed_out);
  EXPECT_FALSE(broker::was_not_sent(response.error()));
  EXPECT_TRUE(
      cluster.run_until([&] { return cluster.state(far).metadata->committed()->find_topic("late") != nullptr; }));
}

}  // namespace
}  // namespace jackdaw::testing
