// The CLI's client over real sockets: rejected certificates, version negotiation and the order of responses.
#include "jackdaw/net/client.hpp"

#include <thread>

#include "certificates.hpp"
#include "jackdaw/net/tls.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"
#include "peer_support.hpp"

namespace jackdaw::net {
namespace {

struct certified_server {
  testing::certified root = testing::certify("Root", nullptr);
  testing::certified own = testing::certify("broker", &root, "IP:127.0.0.1");
  testing::fake_handler handler;
  std::unique_ptr<testing::running_server> running;

  explicit certified_server(client_certificates wanted = client_certificates::none) {
    tls_options tls;
    tls.keys.bytes = own.key_pem() + own.certificate_pem();
    tls.trust.bytes = root.certificate_pem();
    tls.from_clients = wanted;
    server_options o;
    o.listeners = {{"SSL", "127.0.0.1", 0, listener_use::clients, *tls_context::for_server(tls)}};
    running = std::make_unique<testing::running_server>(std::vector<testing::fake_handler*>{&handler}, std::move(o));
  }

  // What a client hears that asks for anything.
  error refusal(const std::string& host, const std::string& trusted) const {
    tls_options tls;
    tls.trust.bytes = trusted;
    client_options o;
    o.bootstrap = {{host, running->port()}};
    o.security.tls = *tls_context::for_client(tls);
    net::client asking(std::move(o));
    const auto answered = asking.call<protocol::metadata_response>(protocol::metadata_request{});
    return answered ? error{errc::io, "it was answered"} : answered.error();
  }
};

void expect_lasting(const error& why, std::string_view advice) {
  EXPECT_EQ(why.code, errc::unreachable) << why.detail;
  EXPECT_NE(why.detail.find(advice), std::string::npos) << why.detail;
}

TEST(client, says_what_mends_a_certificate_that_is_not_accepted) {
  const certified_server server;
  expect_lasting(server.refusal("localhost", server.root.certificate_pem()), "is not valid for localhost");
  const auto other = testing::certify("Other", nullptr);
  expect_lasting(server.refusal("127.0.0.1", other.certificate_pem()), "ssl.truststore.location");
}

TEST(client, says_that_the_server_wants_another_certificate_of_it) {
  const certified_server server(client_certificates::required);
  expect_lasting(server.refusal("127.0.0.1", server.root.certificate_pem()), "ssl.keystore.location");
}

// The broker supports only version 0 of ApiVersions. It passes the IDs of two calls to `respond`, and sends the result.
// Returns the outcomes of a one-way request and of these calls.
std::vector<std::string> outcomes_from_old_broker(const std::function<std::string(int, int)>& respond) {
  testing::other_node node;
  std::thread old_broker([&] {
    auto peer = node.accept();
    const auto next_id = [&] {
      return testing::receive_request(peer).value_or(testing::peer_request{}).correlation_id;
    };
    peer.send(testing::answer_to(next_id(), std::string("\0\x23\0\0\0\0", 6)));               // UNSUPPORTED_VERSION
    peer.send(testing::answer_to(next_id(), std::string("\0\0\0\0\0\1\0\0\0\0\0\x09", 12)));  // Produce 0 to 9
    next_id();
    const int first = next_id();
    peer.send(respond(first, next_id()));
    peer.at_end();
  });
  std::vector<std::string> outcomes;
  {
    client_options options;
    options.bootstrap = {{"localhost", node.port()}};
    net::client sender(std::move(options));
    for (const bool has_reply : {false, true, true}) {
      raw_request request;
      request.key = protocol::api_key::produce;
      request.has_reply = has_reply;
      request.encode = [](std::int16_t version, correlation_id) -> result<std::vector<std::byte>> {
        EXPECT_EQ(version, 9);
        return testing::linked_shard::frame_of("request");
      };
      request.done = [&outcomes](result<raw_reply> reply) {
        outcomes.push_back(reply ? std::to_string(reply->frame.size()) : std::string(name_of(reply.error().code)));
      };
      sender.send(std::move(request), net::client::any_broker);
    }
    while (outcomes.size() < 3) sender.poll(std::chrono::milliseconds(100));
  }
  old_broker.join();
  return outcomes;
}

TEST(client, negotiates_with_an_old_broker_and_receives_a_response_larger_than_one_time_slice) {
  const auto outcomes = outcomes_from_old_broker([](int first, int second) {
    return testing::answer_to(first, std::string(5'000'000, 'x')) + testing::answer_to(second, "y");
  });
  EXPECT_EQ(outcomes, (std::vector<std::string>{"0", "5000004", "5"}));
}

TEST(client, rejects_a_response_out_of_order) {
  const auto outcomes = outcomes_from_old_broker([](int, int second) { return testing::answer_to(second, "y"); });
  EXPECT_EQ(outcomes, (std::vector<std::string>{"0", "closed", "closed"}));
}

// Responds to ApiVersions, and then to one Metadata request unless `is_stalled`.
void serve_metadata_once(testing::other_node& node, bool is_stalled) {
  auto peer = node.accept();
  const auto next_id = [&] { return testing::receive_request(peer).value_or(testing::peer_request{}).correlation_id; };
  peer.send(testing::answer_to(next_id(), std::string("\0\x23\0\0\0\0", 6)));             // UNSUPPORTED_VERSION
  peer.send(testing::answer_to(next_id(), std::string("\0\0\0\0\0\1\0\3\0\0\0\1", 12)));  // Metadata 0 to 1
  const auto id = next_id();
  if (!is_stalled) peer.send(testing::answer_to(id, std::string(12, '\0')));  // no brokers or topics
  peer.at_end();
}

result<void> request_metadata_from(const testing::other_node& first, const testing::other_node& second) {
  client_options options;
  options.bootstrap = {{"127.0.0.1", first.port()}, {"127.0.0.1", second.port()}};
  options.request_timeout = std::chrono::seconds(1);
  return net::client(std::move(options)).refresh_metadata(std::nullopt);
}

TEST(client, tries_the_next_bootstrap_server_after_a_handshake_timeout) {
  const testing::other_node stalled;  // the kernel completes the TCP handshake
  testing::other_node running;
  std::thread serving([&] { serve_metadata_once(running, false); });
  const auto refreshed = request_metadata_from(stalled, running);
  serving.join();
  EXPECT_TRUE(refreshed) << refreshed.error().detail;
}

TEST(client, does_not_resend_a_request_after_a_timeout) {
  testing::other_node stalled;
  testing::other_node running;
  std::thread first([&] { serve_metadata_once(stalled, true); });
  std::thread second([&] { serve_metadata_once(running, false); });
  const auto refreshed = request_metadata_from(stalled, running);
  EXPECT_TRUE(!refreshed && refreshed.error().code == errc::timed_out);
  // The second server responds only once, so this shows that it has not received the first request.
  EXPECT_TRUE(request_metadata_from(running, stalled));
  first.join();
  second.join();
}

TEST(client, poll_returns_when_a_request_times_out) {
  const testing::other_node stalled;
  client_options options;
  options.bootstrap = {{"127.0.0.1", stalled.port()}};
  options.request_timeout = std::chrono::milliseconds(50);
  net::client sender(std::move(options));
  sender.refresh_metadata_later();
  const auto start = net::client::clock::now();
  while (!sender.is_idle()) sender.poll(std::chrono::seconds(20));
  EXPECT_LT(net::client::clock::now() - start, std::chrono::seconds(20));
}

}  // namespace
}  // namespace jackdaw::net
