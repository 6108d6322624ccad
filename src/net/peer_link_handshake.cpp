// How a node authenticates to another one, and which of its settings fix a failure.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cerrno>

#include "jackdaw/security/gssapi_client.hpp"
#include "jackdaw/security/node_login.hpp"
#include "jackdaw/security/sasl.hpp"
#include "peer_link.hpp"
#include "peer_links.hpp"
#include "source_setup.hpp"

namespace jackdaw::net {
namespace {

std::string protocol_mismatch(std::string_view problem) {
  return fmt::format("{} set the same protocol for that listener in both nodes' listener.security.protocol.map",
                     problem);
}

std::string peer_sasl_error(const peer_security& as, const login_refusal& refusal) {
  using cause = login_refusal::cause;
  if (refusal.what == cause::no_logins)
    return protocol_mismatch("this node uses SASL, but the peer's listener does not:");
  if (refusal.what == cause::mechanism)
    return fmt::format(
        "SASL mechanism {} is not enabled on the peer, which accepts {}: check {}, and sasl.enabled.mechanisms on the "
        "peer",
        as.mechanism, fmt::join(refusal.mechanisms, " or "), as.mechanism_setting);
  if (refusal.what != cause::credentials) return refusal.why.detail;
  auto why = fmt::format("authentication failed for user {} with {}: {}", as.user, as.mechanism, refusal.why.detail);
  if (!as.login_setting.empty()) why += fmt::format(". The credentials come from {}", as.login_setting);
  return why;
}

std::string peer_tls_error(const connection_failure& failure, const byte_stream& stream) {
  if (failure.error == 0 || failure.error == ECONNRESET)
    return protocol_mismatch(
        "the peer closed the connection during the TLS handshake; if its listener does not use TLS,");
  const auto rejected = stream.certificate_refusal();
  return rejected ? "the peer's certificate was rejected: " + rejected->why : failure.why;
}

}  // namespace

result<void> peer_link::verify_peer(bytes_view response) {
  return verify_identity({table_.cluster_id(), to_.id}, response);
}

std::shared_ptr<sasl_login> peer_link::make_login() {
  const std::string_view mechanism = security_.mechanism;
  if (mechanism.empty()) return nullptr;
  logged_in_at_ = table_.now();
  if (mechanism == security::gssapi_mechanism && security_.kerberos) {
    return std::make_shared<sasl_login>(security_.mechanism,
                                        security::make_gssapi_client(security_.kerberos, to_.host));
  }
  return std::make_shared<sasl_login>(security_.mechanism,
                                      mechanism == security::node_mechanism ? security::plain_mechanism : mechanism,
                                      security::sasl_identity{security_.user, security_.password});
}

// The first GSSAPI token can wait for a ticket.
bool peer_link::defer_sasl_step(const std::shared_ptr<sasl_login>& login, const std::shared_ptr<buffer>& response) {
  if (!login->can_block() || table_.setup() == nullptr) return false;
  auto refusal = std::make_shared<std::optional<login_refusal>>();
  table_.setup()->run_node_sasl_step([login, response, refusal] { *refusal = login->on_response(response->view()); },
                                     [this, login, refusal] {
                                       if (!connection_ || !connection_->is_authenticating_with(*login)) return;
                                       *refusal ? on_sasl_failure(**refusal) : connection_->continue_sasl();
                                     });
  return true;
}

// An expired session can be renewed too, so an idle link needs no timer.
bool peer_link::needs_reauthentication() {
  const auto lifetime = connection_->session_lifetime();
  return lifetime > duration::zero() && table_.now() >= logged_in_at_ + lifetime / 4 * 3;
}

void peer_link::on_sasl_failure(const login_refusal& refusal) { on_end(EACCES, peer_sasl_error(security_, refusal)); }

void peer_link::on_failure(const connection_failure& failure) {
  using cause = connection_failure::cause;
  if (failure.what == cause::tls_handshake) return on_end(0, peer_tls_error(failure, connection_->stream()));
  if (failure.what == cause::write) return on_end(failure.error, "failed to send a handshake request");
  const bool is_tls = failure.what == cause::invalid_size && is_tls_alert(failure.value);
  on_end(failure.error, is_tls ? protocol_mismatch("the peer uses TLS, but this node does not:") : failure.why);
}

}  // namespace jackdaw::net
