// Which certificate, protocol and password a node uses at another one's address, and where it shows none.
#include "peer_entry.hpp"

#include <gtest/gtest.h>

#include "certificates.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/net/tls.hpp"

namespace jackdaw::net {
namespace {

using broker::peer_address;
using broker::peer_lane;
using broker::peer_listener;

peer_address broker_at(security_protocol protocol) {
  peer_address to{broker_id{2}, "b", 9092, peer_listener::brokers, static_cast<std::int16_t>(protocol)};
  return to;
}

peer_security with_password(const char* password) { return {nullptr, "PLAIN", "node", password, "m", "key"}; }

TEST(peer_entry, each_lane_has_its_listener_unless_the_address_says_more) {
  peer_options own;
  own.brokers = with_password("for brokers");
  own.controllers = with_password("for controllers");
  const peer_address plain{broker_id{2}, "b", 9092};
  EXPECT_EQ(security_at(own, plain, peer_lane::replication, false)->password, "for brokers");
  EXPECT_EQ(security_at(own, plain, peer_lane::quorum, false)->password, "for controllers");
  EXPECT_EQ(security_at(own, broker_at(security_protocol::sasl_plaintext), peer_lane::quorum, false)->password,
            "for brokers");
  EXPECT_EQ(security_at(own, broker_at(security_protocol::plaintext), peer_lane::quorum, false)->mechanism, "");
}

TEST(peer_entry, a_controller_gets_in_by_the_password_that_the_broker_sent) {
  peer_options own;
  own.controllers = with_password("for controllers");
  auto to = broker_at(security_protocol::sasl_plaintext);
  to.is_proven = false;
  to.password = "sent";
  const auto how = security_at(own, to, peer_lane::quorum, false);
  ASSERT_TRUE(how) << how.error().detail;
  EXPECT_EQ(how->mechanism, "JACKDAW-NODE");
  EXPECT_EQ(how->password, "sent");
}

TEST(peer_entry, a_node_whose_user_is_refused_gets_in_by_the_password_that_the_other_one_sent) {
  peer_options own;
  own.brokers = own.controllers = with_password("own");
  auto to = broker_at(security_protocol::sasl_plaintext);
  to.password = "sent";
  EXPECT_EQ(security_at(own, to, peer_lane::quorum, false)->password, "own");
  EXPECT_EQ(security_at(own, to, peer_lane::quorum, true)->password, "sent");
  to.password.clear();
  EXPECT_EQ(security_at(own, to, peer_lane::quorum, true)->password, "own");
}

TEST(peer_entry, no_password_of_this_node_goes_where_only_a_message_leads) {
  peer_options own;
  own.brokers = own.controllers = with_password("secret");
  auto to = broker_at(security_protocol::sasl_plaintext);
  to.is_proven = false;
  EXPECT_FALSE(security_at(own, to, peer_lane::quorum, false));
  // The message had no valid listener type.
  EXPECT_FALSE(
      security_at(own, {broker_id{2}, "b", 9092, peer_listener::of_lane, -1, false}, peer_lane::quorum, false));
  to.security_protocol = static_cast<std::int16_t>(security_protocol::plaintext);
  EXPECT_EQ(security_at(own, to, peer_lane::quorum, false)->password, "secret") << "it isn't used";
  EXPECT_EQ(security_at(own, to, peer_lane::quorum, false)->mechanism, "");
}

TEST(peer_entry, what_is_missing_is_named_with_its_setting) {
  peer_options own;
  const auto why = [&own](security_protocol protocol) {
    const auto how = security_at(own, broker_at(protocol), peer_lane::relay, false);
    return how ? std::string() : how.error().detail;
  };
  EXPECT_NE(why(security_protocol::ssl).find("ssl.truststore.location"), std::string::npos);
  own.brokers = {
      nullptr, "PLAIN", "", "", "sasl.mechanism.inter.broker.protocol", "listener.name.b.plain.sasl.jaas.config"};
  EXPECT_NE(why(security_protocol::sasl_plaintext).find("listener.name.b.plain.sasl.jaas.config"), std::string::npos);
  const auto authority = testing::certify("Root", nullptr);
  tls_options trusting;
  trusting.trust.bytes = authority.certificate_pem();
  own.brokers.tls = *tls_context::for_client(trusting);
  EXPECT_EQ(why(security_protocol::ssl), "");
  EXPECT_EQ(security_at(own, broker_at(security_protocol::plaintext), peer_lane::relay, false)->tls, nullptr);
}

}  // namespace
}  // namespace jackdaw::net
