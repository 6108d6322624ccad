// The command line's client where one side doesn't accept the other's certificate.
#include "jackdaw/net/client.hpp"

#include "certificates.hpp"
#include "jackdaw/net/tls.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"
#include "support.hpp"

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

}  // namespace
}  // namespace jackdaw::net
