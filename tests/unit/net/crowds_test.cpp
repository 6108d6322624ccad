// What many clients use up together: workers for handshakes, descriptors, the memory of strangers.
#include <deque>
#include <future>

#include "certificates.hpp"
#include "jackdaw/net/tls.hpp"
#include "support.hpp"
#include "tls/tls_session.hpp"

namespace jackdaw::net {
namespace {

using namespace testing;

TEST(crowds, handshakes_of_clients_wait_for_workers_and_those_of_controllers_do_not) {
  const auto root = certify("Root", nullptr);
  const auto own = certify("broker", &root);
  tls_options tls;
  tls.keys.bytes = own.key_pem() + own.certificate_pem();
  tls.trust.bytes = root.certificate_pem();
  server_options options;
  for (const auto use : {listener_use::clients, listener_use::controllers})
    options.listeners.push_back({"SSL", "127.0.0.1", 0, use, *tls_context::for_server(tls)});
  fake_handler handler;
  watched<bool> may_work;
  running_server server({&handler}, options);
  server.run(0, [&] {
    const auto hold = [&may_work] { EXPECT_TRUE(may_work.wait([](bool may) { return may; })); };
    for (int worker = 0; worker < 2; ++worker)
      server->environment(shard_id{0}).run_on_worker(broker::work_class::logins, hold, [] {});
  });
  const auto greets = [&](std::size_t listener) {
    const client c(server.port(listener));
    return tls_session::connect(*tls_context::for_client(tls), c.fd(), "127.0.0.1")->greet().what ==
           io_result::state::some;
  };
  auto of_client = std::async(std::launch::async, greets, 0U);
  EXPECT_TRUE(greets(1));
  EXPECT_EQ(of_client.wait_for(std::chrono::milliseconds(100)), std::future_status::timeout);
  may_work.change([](bool& may) { may = true; });
  EXPECT_TRUE(of_client.get());
}

TEST(crowds, the_last_descriptors_are_for_brokers) {
  fake_handler handler;
  server_options options;
  options.listeners = {{"PLAINTEXT", "127.0.0.1", 0}, {"BROKERS", "127.0.0.1", 0, listener_use::brokers}};
  options.admission.descriptors = 8;
  running_server server({&handler}, options);
  const auto is_answered = [](client& c) { return c.send(framed("x")) && c.receive_frame() == "x"; };
  std::deque<client> clients;
  for (int i = 0; i < 7; ++i) ASSERT_TRUE(is_answered(clients.emplace_back(server.port(0))));
  client broker(server.port(1));
  EXPECT_TRUE(is_answered(broker));
  EXPECT_TRUE(is_answered(clients.front())) << "no client had to give way";
}

TEST(crowds, a_client_that_has_logged_in_holds_no_memory_of_strangers) {
  fake_handler handler([](const std::string& body) {
    auto r = reply_of(body);
    r.admits = true;
    return body.starts_with("keep") ? std::nullopt : std::optional(std::move(r));
  });
  server_options options;
  options.listeners = {{"SASL", "127.0.0.1", 0, listener_use::clients, nullptr, true}};
  options.connections.pool_bytes = 16'000'000;  // strangers get a sixteenth
  running_server server({&handler}, options);
  const auto logs_in = [](client& c) { return c.send(framed("login")) && c.receive_frame() == "login"; };
  client known(server.port());
  ASSERT_TRUE(logs_in(known));
  ASSERT_TRUE(known.send(framed("keep" + std::string(2'000'000, 'x'))));
  ASSERT_TRUE(handler.saw.wait([](const auto& s) { return s.requests == 2; }));
  client next(server.port());
  EXPECT_TRUE(logs_in(next));
}

}  // namespace
}  // namespace jackdaw::net
