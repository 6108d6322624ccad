// Explains why a client's connection failed, in terms of Kafka's client settings.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/x509_vfy.h>

#include "client_link.hpp"

namespace jackdaw::net {
namespace {

// Empty if the certificates are not the cause.
std::string advice_on_certificates(const byte_stream& stream, const std::string& host) {
  if (stream.is_own_certificate_rejected())
    return "set ssl.keystore.location to a client certificate that the broker trusts";
  switch (stream.certificate_refusal().value_or(refused_certificate{}).fault) {
    case X509_V_OK: return {};
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return "the broker's certificate is not valid for " + host +
             ": use a host name from the certificate, also in the broker's advertised.listeners, or issue a "
             "certificate for " +
             host;
    case X509_V_ERR_CERT_HAS_EXPIRED: return "renew the broker's certificate";
    case X509_V_ERR_CERT_NOT_YET_VALID: return "compare this machine's clock with the broker's";
    default:
      return "set ssl.truststore.location to the certificate authority (CA) that signed the broker's certificate";
  }
}

}  // namespace

void client_link::on_failure(const connection_failure& failure) {
  using cause = connection_failure::cause;
  if (failure.what == cause::connect) {
    attempts_.back()->close();
    return connect_to_next(failure.why);
  }
  if (failure.what == cause::handshake) return fail_with(closed(failure.why));
  if (failure.what == cause::invalid_size)
    return fail_with(closed("the response is not in the Kafka protocol (check the port and whether it requires TLS)"));
  if (failure.what == cause::unexpected_id)
    return fail_with(closed("received a response with an unexpected correlation ID"));
  const auto& stream = attempts_.back()->stream();
  auto why = stream.has_refused() ? std::string(stream.tls_error()) : "connection lost: " + failure.why;
  if (failure.error == 0) why = "the broker closed the connection";
  const auto advice = advice_on_certificates(stream, at_.host);
  // Callers retry errc::closed, but no retry fixes a certificate.
  fail_with(advice.empty() ? closed(why) : fail(errc::unreachable, to_string(at_) + ": " + why + "; " + advice));
}

void client_link::on_sasl_failure(const login_refusal& refusal) {
  using cause = login_refusal::cause;
  const auto& as = options_.security;
  if (refusal.what == cause::own_exchange) return fail_with(refusal.why);
  if (refusal.what == cause::credentials && as.kerberos)
    return fail_with(fail(errc::invalid_argument,
                          fmt::format("{}: Kerberos authentication failed: {}. The broker's log has the cause, such as "
                                      "clock skew, an outdated keytab or no matching name rule",
                                      to_string(at_), refusal.why.detail)));
  if (refusal.what == cause::credentials)
    return fail_with(fail(errc::invalid_argument, fmt::format("{}: authentication failed for user {}: {}",
                                                              to_string(at_), as.identity.user, refusal.why.detail)));
  if (login_->next_api() == protocol::api_key::sasl_authenticate)
    return fail_with(closed("cannot parse the SaslAuthenticate response"));
  fail_with(closed(
      fmt::format("SASL mechanism {} is not enabled on the listener{}{}", as.mechanism,
                  refusal.mechanisms.empty() ? "" : "; enabled mechanisms: ", fmt::join(refusal.mechanisms, ", "))));
}

}  // namespace jackdaw::net
