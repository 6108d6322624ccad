// What the log says of certificates that are refused: those of clients and nodes that connect to this node, and those
// of nodes that this one connects to.
#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>

#include "certificates.hpp"
#include "jackdaw/broker/known_users.hpp"
#include "jackdaw/broker/reply.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/net/tls.hpp"
#include "peer_support.hpp"
#include "tls/tls_session.hpp"

namespace jackdaw::net {
namespace {

using namespace testing;

using lines = std::vector<std::string>;

const certified& trusted() {
  static const certified made = certify("Root", nullptr);
  return made;
}
const certified& another() {
  static const certified made = certify("Other", nullptr);
  return made;
}

tls_options showing(const certified* own) {
  tls_options o;
  if (own != nullptr) o.keys.bytes = own->key_pem() + own->certificate_pem();
  o.trust.bytes = trusted().certificate_pem();
  o.from_clients = client_certificates::required;
  return o;
}

server_options listening_with(const certified& own) {
  server_options o;
  o.listeners = {{"CONTROLLER", "127.0.0.1", 0, listener_use::controllers, *tls_context::for_server(showing(&own))}};
  return o;
}

server_options linked_with(const certified& own) {
  server_options o;
  o.peers.controllers.tls = *tls_context::for_client(showing(&own));
  return o;
}

struct refusing_handler final : fake_handler {
  void login_refused(const broker::refused_login& login, now_t) override {
    refused.change([&](lines& all) {
      all.push_back(std::string(login.listener) + ' ' + std::string(login.whom) + ": " + std::string(login.reason));
    });
  }
  watched<lines> refused;
};

// Collects the lines of one component of the log.
class heard_log {
 public:
  explicit heard_log(log_component component) : name_(name_of(component)), ear_(std::make_shared<ear>()) {
    spdlog::register_logger(std::make_shared<spdlog::logger>(name_, ear_));
  }
  ~heard_log() { spdlog::drop(name_); }
  heard_log(const heard_log&) = delete;
  heard_log& operator=(const heard_log&) = delete;

  watched<lines>& said() { return ear_->said; }

 private:
  struct ear final : spdlog::sinks::base_sink<std::mutex> {
    void sink_it_(const spdlog::details::log_msg& line) override {
      said.change([&](lines& all) { all.emplace_back(line.payload.data(), line.payload.size()); });
    }
    void flush_() override {}
    watched<lines> said;
  };

  std::string name_;
  std::shared_ptr<ear> ear_;
};

TEST(refused_certificates, the_handler_hears_whose_it_was_and_what_mends_it) {
  refusing_handler handler;
  const auto own = certify("node-1", &trusted());
  running_server server({&handler}, listening_with(own));
  const auto stranger = certify("node-2", &another());
  const auto expired = certify("node-3", &trusted(), "IP:127.0.0.1", -3600);
  lines expected;
  for (const auto& [as, words] :
       {std::pair<const certified*, const char*>{
            &stranger,
            "CN=node-2,O=Test\\, Inc: unable to get local issuer "
            "certificate; the certificate must be signed by a certificate authority (CA) in this node's "
            "ssl.truststore.location"},
        {&expired, "CN=node-3,O=Test\\, Inc: certificate has expired; renew the peer's certificate"},
        {nullptr, ": the peer presented no certificate; set ssl.keystore.location on the peer"}}) {
    client socket(server.port());
    const auto session = tls_session::connect(*tls_context::for_client(showing(as)), socket.fd(), "127.0.0.1");
    session->greet();
    expected.push_back(std::string("CONTROLLER ") + words);
    ASSERT_TRUE(handler.refused.wait([&](const lines& all) { return all.size() >= expected.size(); }));
    EXPECT_EQ(handler.refused.get(), expected);
  }
  EXPECT_EQ(handler.saw.get().opened, 0);
}

TEST(refused_certificates, a_node_whose_certificate_is_refused_is_named_once_for_each_reason) {
  heard_log log(log_component::nodes);
  fake_handler handler;
  const auto own = certify("node-1", &trusted());
  const auto stranger = certify("node-2", &another());
  const auto expired = certify("node-2", &trusted(), "IP:127.0.0.1", -3600);
  auto options = listening_with(stranger);
  const auto shown = *tls_context::for_server(showing(&stranger));
  options.listeners.front().tls = shown;
  running_server server({&handler}, options);
  linked_shard shard(linked_with(own));
  const auto expect_line = [&](std::size_t count, const std::string& phrase, const std::string& why) {
    ASSERT_TRUE(log.said().wait([count](const lines& all) { return all.size() >= count; }));
    EXPECT_EQ(log.said().get().back(),
              phrase + " (node=2 address=127.0.0.1:" + std::to_string(server.port()) + ")" + why);
  };
  shard.send(shard.at(server.port()), "hello");
  expect_line(1, "Handshake with node failed",
              ": the peer's certificate was rejected: unable to get local issuer "
              "certificate; the certificate must be signed by a certificate authority (CA) in this node's "
              "ssl.truststore.location");
  shown->take_up(**tls_context::for_server(showing(&expired)));
  expect_line(2, "Handshake with node failed",
              ": the peer's certificate was rejected: certificate has expired; renew the peer's certificate");
  shown->take_up(**tls_context::for_server(showing(&own)));
  expect_line(3, "Node reachable", "");
}

TEST(refused_certificates, a_node_that_is_refused_itself_says_so) {
  heard_log log(log_component::nodes);
  fake_handler handler;
  running_server server({&handler}, listening_with(certify("node-2", &trusted())));
  linked_shard shard(linked_with(certify("node-1", &another())));
  shard.send(shard.at(server.port()), "hello");
  ASSERT_TRUE(log.said().wait([](const lines& all) { return !all.empty(); }));
  EXPECT_NE(log.said().get().front().find("unknown ca"), std::string::npos) << log.said().get().front();
}

// A frame that says why a node closes the connection, as broker::reply::refuse_node() makes it.
std::string refusal(const std::string& why) {
  const auto made = broker::reply::refuse_node(why);
  return {reinterpret_cast<const char*>(made.bytes.data()), made.bytes.size()};
}

TEST(refused_nodes, hear_why_and_tell_it_once_though_several_nodes_refuse_them) {
  heard_log log(log_component::nodes);
  other_node first;
  other_node second;
  linked_shard shard;
  const auto refuse_twice = [&shard](other_node& node, std::int32_t id) {
    shard.send({broker_id{id}, "127.0.0.1", node.port()}, "hello");
    for (int i = 0; i < 2; ++i) {
      auto c = node.accept();
      c.send(refusal("it lacks a right"));
      EXPECT_FALSE(c.receive_frame() && c.receive_frame()) << "it ends the connection";
    }
  };
  refuse_twice(first, 2);
  refuse_twice(second, 3);
  shard.settle();
  EXPECT_EQ(log.said().get(),
            (lines{"Handshake with node failed (node=2 address=127.0.0.1:" + std::to_string(first.port()) +
                   "): the peer rejected this node: it lacks a "
                   "right"}));
}

TEST(refused_nodes, hear_that_the_listener_has_another_protocol) {
  heard_log log(log_component::nodes);
  const auto own = certify("node", &trusted());
  server_options plain_options;
  plain_options.listeners = {{"CONTROLLER", "127.0.0.1", 0, listener_use::controllers}};
  fake_handler plain_handler;
  running_server plain({&plain_handler}, plain_options);
  linked_shard with_tls(linked_with(own));
  with_tls.send(with_tls.at(plain.port()), "hello");
  ASSERT_TRUE(log.said().wait([](const lines& all) { return !all.empty(); }));
  const auto last = log.said().get().back();
  EXPECT_NE(last.find("if its listener does not use TLS"), std::string::npos) << last;
  EXPECT_NE(last.find("listener.security.protocol.map"), std::string::npos) << last;
}

}  // namespace
}  // namespace jackdaw::net
