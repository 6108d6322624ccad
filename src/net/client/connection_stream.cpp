// What a client's connection reads and writes: plain bytes, or TLS.
#include <openssl/x509_vfy.h>

#include <cstring>

#include "connection.hpp"
#include "plain_io.hpp"

namespace jackdaw::net {

namespace {

// What mends it, by the names of Kafka's settings; empty: the certificates are good.
std::string advice_on_certificates(const tls_session& tls, const std::string& host) {
  if (tls.is_own_certificate_refused())
    return "set ssl.keystore.location to a client certificate that the broker trusts";
  switch (tls.fault_of_certificate()) {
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

void client_connection::greet() {
  const auto outcome = tls_->greet();
  if (outcome.what == io_result::state::some) return begin_talk();
  if (outcome.what != io_result::state::full) return fail_with(broken(outcome));
  wait(tls_->has_to_write() ? asio_socket::wait_write : asio_socket::wait_read, &client_connection::greet);
}

io_result client_connection::write_some(std::span<const iovec> pieces) {
  return tls_ ? tls_->write(pieces, false) : write_plain(socket_.native_handle(), pieces, false);
}

io_result client_connection::read_into(mutable_bytes room) {
  return tls_ ? tls_->read(room) : read_plain(socket_.native_handle(), room);
}

error client_connection::broken(const io_result& outcome) const {
  const auto advice = tls_ ? advice_on_certificates(*tls_, at_.host) : std::string();
  if (advice.empty()) return unreachable(trouble(outcome));
  return fail(errc::unreachable, to_string(at_) + ": " + trouble(outcome) + "; " + advice);
}

std::string client_connection::trouble(const io_result& outcome) const {
  if (outcome.what == io_result::state::end) return "the broker closed the connection";
  if (tls_ && !tls_->reason().empty()) return tls_->reason();
  return std::string("connection lost: ") + std::strerror(outcome.error);
}

}  // namespace jackdaw::net
