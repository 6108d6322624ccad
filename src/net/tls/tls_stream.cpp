// TLS between a connection and its socket.
#include <openssl/x509_vfy.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>

#include "plain_io.hpp"
#include "socket_set.hpp"
#include "tls_session.hpp"

namespace jackdaw::net {

namespace {

// How an operator mends a refused certificate.
std::string way_out_of(long fault_of_certificate) {
  switch (fault_of_certificate) {
    case X509_V_ERR_CERT_HAS_EXPIRED: return "renew the peer's certificate";
    case X509_V_ERR_CERT_NOT_YET_VALID: return "compare the clocks of both machines";
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return "the peer's certificate must be valid for the host name used to connect to it";
    case X509_V_ERR_EE_KEY_TOO_SMALL:
    case X509_V_ERR_CA_KEY_TOO_SMALL:
    case X509_V_ERR_CA_MD_TOO_WEAK: return "the peer needs " + std::string(strong_certificate);
    case X509_V_ERR_INVALID_PURPOSE:
      return "the certificate's extended key usage must include clientAuth and serverAuth";
    default:
      return "the certificate must be signed by a certificate authority (CA) in this node's ssl.truststore.location";
  }
}

class tls_stream final : public byte_stream {
 public:
  tls_stream(socket_set& sockets, bool takes_plain_text) : socket_(sockets), takes_plain_text_(takes_plain_text) {}

  // Null `host`: this is the server's side. Returns 0, or an errno.
  int adopt(unique_fd socket, std::shared_ptr<const tls_context> tls, const std::string* host) {
    enable_drain_reports(socket.get());
    if (const int error = socket_.adopt(std::move(socket)); error != 0) return error;
    session_ = host == nullptr ? tls_session::accept(std::move(tls), socket_.fd())
                               : tls_session::connect(std::move(tls), socket_.fd(), *host);
    return session_ ? 0 : ENOMEM;
  }

  bool has_handshake() const noexcept override { return true; }
  bool is_handshake_abandoned() const noexcept override {
    pollfd closed{socket_.fd(), POLLRDHUP, 0};
    // A plaintext client may have sent a whole request before it closed.
    return !takes_plain_text_ && ::poll(&closed, 1, 0) > 0;
  }
  io_result greet() override {
    if (takes_plain_text_ && !look_at_first_byte()) return {io_result::state::full};
    return is_plain_ ? io_result{} : session_->greet();
  }
  std::string peer_subject() const override { return session_->peer_subject(); }
  io_result read(mutable_bytes into) override {
    const auto outcome = is_plain_ ? read_plain(socket_.fd(), into) : session_->read(into);
    socket_.set_drained(outcome.is_drained);
    return outcome;
  }
  io_result write(std::span<const iovec> parts, bool more_follows) override {
    return is_plain_ ? write_plain(socket_.fd(), parts, more_follows) : session_->write(parts, more_follows);
  }
  std::size_t held_bytes() const noexcept override { return session_->held_bytes(); }
  std::string_view tls_error() const noexcept override { return session_->reason(); }
  std::optional<refused_certificate> certificate_refusal() const override {
    if (session_->is_certificate_missing())
      return refused_certificate{{}, "the peer presented no certificate; set ssl.keystore.location on the peer"};
    const auto fault = session_->fault_of_certificate();
    if (fault == X509_V_OK) return std::nullopt;
    const std::string problem = X509_verify_cert_error_string(fault);
    return refused_certificate{session_->refused_subject(), problem + "; " + way_out_of(fault), problem, fault};
  }
  bool is_own_certificate_rejected() const noexcept override { return session_->is_own_certificate_refused(); }
  bool sends_files() const noexcept override { return session_->sends_files(); }
  io_result write_file(int file, std::uint64_t position, std::size_t bytes) override {
    return session_->write_file(file, position, bytes);
  }

  void wait(readiness what, stream_watcher& watcher) override {
    // An end that came with the last bytes is read already: the socket wouldn't become readable for it.
    if (what == readiness::readable && (session_->has_to_write() || session_->has_unreported_end()))
      return socket_.wait_until(readiness::writable, what, watcher);
    socket_.wait(what, watcher);
  }

  std::string trouble(const io_result& outcome) const override {
    if (session_->reason().empty()) return byte_stream::trouble(outcome);
    return session_->is_own_certificate_refused()
               ? session_->reason() + "; the peer rejected this node's certificate: see the peer's log for the reason"
               : session_->reason();
  }

 private:
  // A frame of Kafka's protocol begins with its size, which is below 16 MiB in every greeting. False: nothing is there
  // yet.
  bool look_at_first_byte() {
    constexpr unsigned char tls_handshake = 22;  // RFC 8446, 5.1
    unsigned char first = 0;
    const auto n = ::recv(socket_.fd(), &first, 1, MSG_PEEK);
    if (n < 0 && (errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR)) return false;
    takes_plain_text_ = false;
    is_plain_ = n == 1 && first != tls_handshake;
    return true;
  }

  waited_socket socket_;
  bool takes_plain_text_;  // it isn't known yet what the peer speaks
  bool is_plain_ = false;
  std::unique_ptr<tls_session> session_;  // goes first: it has a last word to say
};

}  // namespace

std::unique_ptr<byte_stream> make_tls_stream(socket_set& sockets, unique_fd socket,
                                             std::shared_ptr<const tls_context> tls, bool takes_plain_text,
                                             int& error) {
  auto stream = std::make_unique<tls_stream>(sockets, takes_plain_text);
  error = stream->adopt(std::move(socket), std::move(tls), nullptr);
  return stream;
}

std::unique_ptr<byte_stream> make_tls_stream_to(socket_set& sockets, unique_fd socket,
                                                std::shared_ptr<const tls_context> tls, const std::string& host,
                                                int& error) {
  auto stream = std::make_unique<tls_stream>(sockets, false);
  error = stream->adopt(std::move(socket), std::move(tls), &host);
  return stream;
}

}  // namespace jackdaw::net
