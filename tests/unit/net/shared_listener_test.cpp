// Nodes and clients on the same listener.
#include <atomic>

#include "claim_limiter.hpp"
#include "node_claim.hpp"
#include "peer_identity.hpp"
#include "support.hpp"

namespace jackdaw::net {
namespace {

std::string node_handshake() {
  return std::string(as_text(*identity_request({"cluster", broker_id{1}}).encode("node")));
}

class shared_listener : public ::testing::Test {
 protected:
  using client = testing::client;
  struct cluster_handler final : testing::fake_handler {
    cluster_handler()
        : fake_handler([](const std::string& body) {
            auto response = testing::reply_of("ok");
            response.admits = body == "authenticate";
            return body.starts_with("keep") ? std::nullopt : std::optional(std::move(response));
          }) {}
    bool may_act_as_node(broker::connection_id) const override { return is_authorized; }
    bool has_peers() const override { return true; }
    std::atomic<bool> is_authorized = true;
  };

  // The clock doesn't advance, so rates never recover and no timeout expires.
  void start(bool has_login = false) {
    is_stopping = false;
    options.listeners = {{.name = "ALL", .host = "127.0.0.1", .has_login = has_login, .is_inter_broker = true}};
    options.connections.pool_bytes = 100'000;
    running = std::make_unique<testing::running_server>(std::vector<testing::fake_handler*>{&handler}, options, [] {
      return now_t{time_point(std::chrono::hours(is_stopping ? ++hours : hours.load())), timestamp_ms{1}};
    });
  }
  void TearDown() override { is_stopping = true; }  // shutdown needs its timeouts
  client connect(const std::string& bytes) const {
    client c(running->port());
    EXPECT_TRUE(c.send(bytes));
    return c;
  }
  static bool is_served(client& c, const std::string& body = "x") {
    return c.send(testing::framed(body)) && c.receive_frame() == "ok";
  }
  client connect_client() const {
    auto c = connect("");
    EXPECT_TRUE(is_served(c));
    return c;
  }
  client connect_node() const {
    auto node = connect(node_handshake());
    EXPECT_EQ(node.receive_frame(), "ok");
    EXPECT_TRUE(is_served(node, "authenticate"));
    EXPECT_TRUE(is_served(node, std::string(600'000, 'f')));
    return node;
  }
  client fill_pool() {
    auto producer = connect(testing::framed("keep" + std::string(200'000, 'x')));
    EXPECT_TRUE(handler.saw.wait([](const auto& s) { return s.requests == 1; }));
    return producer;
  }
  bool has_no_response(const client& c) const {
    for (int i = 0; i < 20; ++i) running->run(0, [] {});
    char byte = 0;
    return ::recv(c.fd(), &byte, 1, MSG_DONTWAIT | MSG_PEEK) < 0 && errno == EAGAIN;
  }

  static inline std::atomic<bool> is_stopping = false;
  static inline std::atomic<int> hours = 1;
  cluster_handler handler;
  server_options options;
  std::unique_ptr<testing::running_server> running;
};

TEST_F(shared_listener, a_new_node_is_served_while_the_pool_is_full) {
  start();
  auto producer = fill_pool();
  auto waiting = connect(testing::framed("metadata"));
  connect_node();
  EXPECT_TRUE(has_no_response(waiting));
  running->run(0, [this] { handler.release("keep" + std::string(200'000, 'x'), testing::reply_of("ok")); });
  EXPECT_EQ(waiting.receive_frame(), "ok");
}

TEST_F(shared_listener, an_unauthorized_claim_gets_no_reserve) {
  handler.is_authorized = false;
  start();
  const auto producer = fill_pool();
  EXPECT_TRUE(has_no_response(connect(node_handshake())));
}

TEST_F(shared_listener, the_reserve_is_bounded_and_separate_from_the_pool_of_clients) {
  start();
  auto greedy = connect_node();
  auto other = connect_node();
  ASSERT_TRUE(greedy.send(testing::framed("keep" + std::string(std::size_t{17} << 20, 'x'))));
  ASSERT_TRUE(handler.saw.wait([](const auto& s) { return s.requests == 7; }));
  ASSERT_TRUE(other.send(testing::framed("fetch")));
  EXPECT_TRUE(has_no_response(other));
  connect_client();
}

TEST_F(shared_listener, a_node_passes_clients_that_wait_for_max_connections) {
  options.admission.max_connections = 1;
  start();
  auto admitted = connect_client();
  auto first = connect(testing::framed("first"));
  auto second = connect(testing::framed("second"));
  auto node = connect_node();
  EXPECT_TRUE(is_served(admitted));
  EXPECT_TRUE(has_no_response(first));
  admitted.close();
  EXPECT_EQ(first.receive_frame(), "ok");
  node.close();
  EXPECT_TRUE(has_no_response(second));
  first.close();
  EXPECT_EQ(second.receive_frame(), "ok");
}

TEST_F(shared_listener, a_node_connects_when_waiting_clients_have_all_descriptors) {
  options.admission.max_connections = 0;
  options.admission.descriptors = 32;
  start();
  std::vector<client> waiting;
  waiting.reserve(40);
  for (int i = 0; i < 40; ++i) waiting.push_back(connect(""));
  connect_node();
  EXPECT_TRUE(waiting.front().at_end());
}

TEST_F(shared_listener, only_an_authorized_node_passes_the_limit_of_its_address) {
  options.admission.max_connections_per_ip = 1;
  start(true);
  const auto admitted = connect_client();
  EXPECT_TRUE(connect(testing::framed("client")).at_end());
  auto node = connect_node();
  handler.is_authorized = false;
  auto unauthorized = connect(node_handshake());
  EXPECT_EQ(unauthorized.receive_frame(), "ok");
  EXPECT_TRUE(is_served(unauthorized, "authenticate"));
  EXPECT_TRUE(unauthorized.at_end());
  EXPECT_TRUE(is_served(node));
}

TEST_F(shared_listener, claims_beyond_the_limits_have_a_rate_limit) {
  options.admission.max_connections_per_ip = 1;
  start(true);
  const auto admitted = connect_client();
  for (int i = 0; i < claim_limiter::claims_per_second; ++i) EXPECT_EQ(connect(node_handshake()).receive_frame(), "ok");
  EXPECT_TRUE(connect(node_handshake()).at_end());
}

TEST_F(shared_listener, nodes_neither_use_nor_wait_for_the_limits_of_clients) {
  options.admission.max_connections = 1;
  options.admission.max_connections_per_ip = 1;
  options.admission.max_new_per_second = 1;
  options.admission.ip_new_per_second = 0.1;
  start();
  const auto before = connect_node();
  const auto admitted = connect_client();
  connect_node();
}

TEST_F(shared_listener, a_client_request_that_lets_others_pass_still_counts_and_can_release_its_frame) {
  options.connections.requests_in_flight = 1;
  start();
  auto c = connect(testing::framed("keep") + testing::framed("next"));
  ASSERT_TRUE(handler.saw.wait([](const auto& s) { return s.requests == 1; }));
  running->run(0, [this] { handler.let_others_pass("keep"); });
  EXPECT_TRUE(has_no_response(c));
  running->run(0, [this] {
    handler.release_frame("keep");
    handler.release("keep", testing::reply_of("kept"));
  });
  EXPECT_EQ(c.receive_frame(), "kept");
  EXPECT_EQ(c.receive_frame(), "ok");
}

TEST_F(shared_listener, clients_stay_off_shard_0_of_four) {
  std::array<cluster_handler, 3> others;
  const testing::running_server four({&handler, &others.at(0), &others.at(1), &others.at(2)});
  for (int i = 0; i < 8; ++i) {
    client c(four.port());
    EXPECT_TRUE(is_served(c));
  }
  EXPECT_EQ(handler.saw.get().opened, 0);
}

TEST_F(shared_listener, an_unfinished_request_above_the_limit_does_not_block_small_ones) {
  const testing::running_server small_pool({&handler}, [this] {
    options.connections.pool_bytes = 4'000'000;
    options.connections.stall_under_pressure = std::chrono::hours(1);
    return options;
  }());
  client slow(small_pool.port());
  ASSERT_TRUE(slow.send(testing::framed(std::string(std::size_t{30} << 20, 'x')).substr(0, 25'000'000)));
  client other(small_pool.port());
  EXPECT_TRUE(is_served(other));
}

TEST(node_claim, needs_the_whole_handshake_and_the_software_name) {
  const auto origin_of = [](const std::string& s) { return origin_of_first_bytes(std::as_bytes(std::span(s))); };
  auto bytes = node_handshake();
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_EQ(origin_of(bytes.substr(0, size)), connection_origin::unknown) << size;
  EXPECT_EQ(origin_of(bytes), connection_origin::claims_node);
  EXPECT_EQ(origin_of(bytes.replace(bytes.find("jackdaw"), 7, "kafkajs")), connection_origin::client);
  EXPECT_EQ(origin_of("GET / "), connection_origin::client);
  EXPECT_EQ(origin_of("\xff\xff\xff\xff"), connection_origin::client);
}

}  // namespace
}  // namespace jackdaw::net
