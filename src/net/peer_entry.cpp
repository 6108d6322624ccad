#include "peer_entry.hpp"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/security/node_login.hpp"

namespace jackdaw::net {
namespace {

using broker::peer_listener;

std::string why_no_login(const peer_security& own) {
  if (own.login_setting.empty())
    return "the peer requires authentication, but this node has no password for it yet: the broker sends one when it "
           "connects to this node";
  if (own.mechanism == "GSSAPI")
    return fmt::format("the peer requires GSSAPI authentication ({}), but this node has no keytab and principal in {}",
                       own.mechanism_setting, own.login_setting);
  return fmt::format(
      "the peer requires {} authentication ({}), but this node has no credentials: add username=\"...\" "
      "password=\"...\" to {}",
      own.mechanism, own.mechanism_setting, own.login_setting);
}

error no_way_in(std::string why) { return fail(errc::invalid_argument, std::move(why)); }

}  // namespace

result<peer_security> security_at(const peer_options& own, const broker::peer_address& to, broker::peer_lane lane,
                                  bool was_refused) {
  const bool is_of_lane = to.listener == peer_listener::of_lane;
  const bool is_broker = is_of_lane ? broker::is_for_brokers(lane) : to.listener == peer_listener::brokers;
  peer_security how = is_broker ? own.brokers : own.controllers;
  // Controllers all have the protocol of this node's settings; a controller's settings needn't name that of brokers.
  const bool is_protocol_known = is_broker && to.security_protocol != broker::unknown_protocol;
  const auto protocol = static_cast<security_protocol>(to.security_protocol);
  const bool has_encryption = is_protocol_known ? has_tls(protocol) : how.tls != nullptr;
  const bool has_login = is_protocol_known ? has_sasl(protocol) : !how.mechanism.empty();
  if (has_encryption && how.tls == nullptr)
    return no_way_in(
        "the peer requires TLS, but this node has no trusted certificate authority (CA): set ssl.truststore.location, "
        "and ssl.keystore.location if brokers require client certificates");
  if (!has_encryption) how.tls = nullptr;
  if (!has_login) {
    how.mechanism.clear();
    return how;
  }
  // A password that the other node has drawn ends with its process, this node's own doesn't. But where users of nodes
  // are being changed, the other one may not know this node's yet.
  const bool has_own_user = to.is_proven && !how.user.empty();
  if (!to.password.empty() && (!has_own_user || was_refused)) {
    how.mechanism = security::node_mechanism;
    how.user = security::node_user;
    how.password = to.password;
    how.login_setting.clear();
    return how;
  }
  if (!to.is_proven)
    return no_way_in(
        "the address is unverified (only the peer itself reported it), so this node does not send credentials to it: "
        "run the same version on both nodes");
  if (how.user.empty()) return no_way_in(why_no_login(how));
  return how;
}

}  // namespace jackdaw::net
