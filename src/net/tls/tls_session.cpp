#include "tls_session.hpp"

#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

#include "jackdaw/net/subject_name.hpp"
#include "kernel_bio.hpp"
#include "plain_io.hpp"

namespace jackdaw::net {

namespace {

// What one record holds at most, so more in a call gains nothing.
constexpr std::size_t record_bytes = 16 * 1024;

// What is encrypted before it is sent: more would leave the processor's cache in between.
constexpr std::size_t records_together = 4;
// A record is longer than what it holds by its head, its nonce and its seal.
constexpr std::size_t record_overhead = SSL3_RT_MAX_ENCRYPTED_OVERHEAD + SSL3_RT_HEADER_LENGTH;

using record_area = std::array<char, records_together*(record_bytes + record_overhead)>;

// SSL_get_error() needs an empty error queue. Clearing visits all slots even if they are empty, unlike peeking.
void clear_errors() noexcept {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

// The peer's alerts on the certificate that it was shown, or wasn't (RFC 8446, 6.2).
bool is_alert_on_certificate(unsigned long openssl_error) noexcept {
  switch (ERR_GET_REASON(openssl_error)) {
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED: return true;
    default: return false;
  }
}

}  // namespace

// The parts that are still to be written, one record's worth after the other.
class tls_session::parts_reader {
 public:
  explicit parts_reader(std::span<const iovec> parts) : parts_(parts) { skip_empty(); }

  bool is_done() const noexcept { return parts_.empty(); }
  // The next bytes: as many as a record takes, unless there are fewer. Small parts are gathered in `into`, since a
  // record for each would cost more than the copy.
  bytes_view next(std::array<std::byte, record_bytes>& into) const {
    const auto first = rest_of_front();
    if (first.size() >= record_bytes || parts_.size() == 1) return first.first(std::min(first.size(), record_bytes));
    std::size_t size = 0;
    for (std::size_t i = 0; i < parts_.size() && size < record_bytes; ++i) {
      const auto part = i == 0 ? first : whole(parts_[i]);
      const std::size_t n = std::min(part.size(), record_bytes - size);
      if (n != 0) std::memcpy(into.data() + size, part.data(), n);
      size += n;
    }
    return bytes_view(into).first(size);
  }
  void written(std::size_t n) {
    while (n != 0) {
      const std::size_t step = std::min(n, rest_of_front().size());
      n -= step;
      begin_ += step;
      skip_empty();
    }
  }

 private:
  static bytes_view whole(const iovec& part) { return {static_cast<const std::byte*>(part.iov_base), part.iov_len}; }
  bytes_view rest_of_front() const { return whole(parts_.front()).subspan(begin_); }
  void skip_empty() {
    while (!parts_.empty() && begin_ == parts_.front().iov_len) {
      parts_ = parts_.subspan(1);
      begin_ = 0;
    }
  }

  std::span<const iovec> parts_;
  std::size_t begin_ = 0;
};

std::unique_ptr<tls_session> tls_session::begin(std::shared_ptr<const tls_context> context, int fd) {
  SSL* const ssl = SSL_new(context->native().get());
  if (ssl == nullptr) return nullptr;
  std::unique_ptr<tls_session> made(new tls_session(std::move(context), fd, ssl));
  BIO* const socket = make_socket_bio(made->socket_);
  if (socket == nullptr) return nullptr;
  SSL_set_bio(ssl, socket, socket);
  SSL_set_app_data(ssl, made.get());
  SSL_set_verify(ssl, SSL_get_verify_mode(ssl), on_verified);
  return made;
}

std::unique_ptr<tls_session> tls_session::accept(std::shared_ptr<const tls_context> context, int fd) {
  auto made = begin(std::move(context), fd);
  if (!made) return nullptr;
  SSL_set_accept_state(made->ssl_.get());
  if (BIO* const out = make_kernel_bio(fd); out != nullptr) {
    SSL_set_options(made->ssl_.get(), SSL_OP_ENABLE_KTLS);
    SSL_set0_wbio(made->ssl_.get(), out);
  }
  return made;
}

std::unique_ptr<tls_session> tls_session::connect(std::shared_ptr<const tls_context> context, int fd,
                                                  const std::string& host) {
  const bool checks_host = context->checks_host();
  auto made = begin(std::move(context), fd);
  if (!made) return nullptr;
  SSL* const ssl = made->ssl_.get();
  SSL_set_connect_state(ssl);
  auto* const wanted = SSL_get0_param(ssl);
  const bool is_address = X509_VERIFY_PARAM_set1_ip_asc(wanted, host.c_str()) == 1;
  if (!checks_host && is_address) X509_VERIFY_PARAM_set1_ip(wanted, nullptr, 0);
  if (checks_host && !is_address) SSL_set1_host(ssl, host.c_str());
  if (!is_address) SSL_set_tlsext_host_name(ssl, host.c_str());
  ERR_clear_error();
  return made;
}

tls_session::~tls_session() {
  // After an error nothing may be said.
  if (is_greeted_ && !is_broken_) SSL_shutdown(ssl_.get());
  ERR_clear_error();
}

io_result tls_session::greet() {
  if (is_broken_) return wait_for_end();
  socket_.is_drained = false;
  ERR_clear_error();
  const int done = SSL_do_handshake(ssl_.get());
  if (done == 1) {
    is_greeted_ = true;
    see_who_encrypts();
    return {};
  }
  const auto outcome = after(done);
  return is_broken_ && !reason_.empty() ? wait_for_end() : outcome;
}

// OpenSSL has given the kernel the keys, or found a cipher that it doesn't know.
void tls_session::see_who_encrypts() {
  SSL* const ssl = ssl_.get();
  BIO* const in = SSL_get_rbio(ssl);
  if (SSL_get_wbio(ssl) == in) return;
  kernel_encrypts_ = sends_files_ = BIO_get_ktls_send(SSL_get_wbio(ssl));
  if (kernel_encrypts_) {
    SSL_set_msg_callback(ssl, on_message);
    SSL_set_msg_callback_arg(ssl, this);
  } else {
    BIO_up_ref(in);
    SSL_set0_wbio(ssl, in);
  }
}

// The kernel keeps its keys (OpenSSL 3.0), so a connection whose peer asks for new ones (RFC 8446, 4.6.3) has to end:
// Java's clients do that after 128 GiB.
void tls_session::on_message(int is_written, int, int type, const void* content, std::size_t size, SSL*,
                             void* session) {
  constexpr std::size_t at = 4;  // after the kind of the message and its length
  const auto* const bytes = static_cast<const unsigned char*>(content);
  if (is_written == 0 && type == SSL3_RT_HANDSHAKE && size > at && bytes[0] == SSL3_MT_KEY_UPDATE &&
      bytes[at] == SSL_KEY_UPDATE_REQUESTED)
    static_cast<tls_session*>(session)->needs_new_keys_ = true;
}

// The peer was told what is wrong. If the socket closed while more of the peer's bytes are on their way, the system
// would reset the connection, and the peer lose what it was told.
io_result tls_session::wait_for_end() {
  constexpr int calls_at_most = 64;
  ::shutdown(socket_.fd, SHUT_WR);
  std::array<char, 4096> ignored;
  for (int i = 0; i < calls_at_most; ++i) {
    const auto n = ::recv(socket_.fd, ignored.data(), ignored.size(), MSG_DONTWAIT);
    if (n > 0 || (n < 0 && errno == EINTR)) continue;
    if (n < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) return {io_result::state::full};
    return {io_result::state::failed, EPROTO};
  }
  return {io_result::state::full};
}

std::string tls_session::peer_subject() const {
  const auto* certificate = SSL_get0_peer_certificate(ssl_.get());
  return certificate == nullptr ? std::string() : subject_of(*certificate);
}

io_result tls_session::read(mutable_bytes into) {
  socket_.is_drained = false;
  auto outcome = decrypt(into);
  outcome.is_drained = socket_.is_drained;
  return outcome;
}

io_result tls_session::decrypt(mutable_bytes into) {
  std::size_t total = 0;
  while (total < into.size()) {
    std::size_t n = 0;
    clear_errors();
    const int done = SSL_read_ex(ssl_.get(), into.data() + total, into.size() - total, &n);
    if (needs_new_keys_) {
      is_broken_ = true;
      reason_ = "the peer requested a TLS key update, which kernel TLS does not support; the peer can reconnect";
      return {io_result::state::failed, EPROTO};
    }
    if (done != 1) {
      const auto outcome = after(done);
      // An end or an error is told at the next call: it stays.
      has_unreported_end_ = total != 0 && outcome.what != io_result::state::full;
      return total != 0 ? io_result{io_result::state::some, 0, total} : outcome;
    }
    total += n;
  }
  return {io_result::state::some, 0, total};
}

io_result tls_session::write(std::span<const iovec> parts, bool more_follows) {
  if (kernel_encrypts_) return write_plain(socket_.fd, parts, more_follows);
  thread_local record_area area;  // no session needs it between two calls
  socket_.is_drained = false;     // OpenSSL first reads the rest of a partial handshake message
  parts_reader rest(parts);
  std::size_t total = 0;
  auto state = send_rest(socket_);
  if (state.what == io_result::state::some && !rest.is_done() && std::exchange(owes_a_byte_, false))
    rest.written(total = 1);
  while (state.what == io_result::state::some && !rest.is_done()) {
    socket_.send_buffer = area;
    const auto encrypted = encrypt(rest);
    state = send_gathered(socket_);
    socket_.send_buffer = {};
    total += encrypted.bytes;
    if (state.what == io_result::state::some) {
      state = encrypted;
    } else if (state.what == io_result::state::full && encrypted.bytes != 0) {
      owes_a_byte_ = true;
      --total;
    }
  }
  if (state.what == io_result::state::failed) is_broken_ = true;
  // An error is told at the next call: it stays.
  return total != 0 || state.what == io_result::state::some ? io_result{io_result::state::some, 0, total} : state;
}

io_result tls_session::write_file(int file, std::uint64_t position, std::size_t bytes) {
  if (!sends_files_) return {io_result::state::unsupported};
  const auto sent = write_file_plain(socket_.fd, file, position, bytes);
  sends_files_ = sent.what != io_result::state::unsupported;
  return sent;
}

// As much as is sent together.
io_result tls_session::encrypt(parts_reader& from) {
  std::array<std::byte, record_bytes> gathered;
  std::size_t total = 0;
  for (std::size_t i = 0; i < records_together && !from.is_done(); ++i) {
    const auto next = from.next(gathered);
    std::size_t n = 0;
    clear_errors();
    const int done = SSL_write_ex(ssl_.get(), next.data(), next.size(), &n);
    if (done != 1) {
      const auto outcome = after(done);
      return total != 0 ? io_result{io_result::state::some, 0, total} : outcome;
    }
    from.written(n);
    total += n;
  }
  return {io_result::state::some, 0, total};
}

io_result tls_session::after(int done) {
  const int system_error = errno;
  const int why = SSL_get_error(ssl_.get(), done);
  has_to_write_ = why == SSL_ERROR_WANT_WRITE;
  if (has_to_write_ || why == SSL_ERROR_WANT_READ) return {io_result::state::full};
  if (why == SSL_ERROR_ZERO_RETURN) return {io_result::state::end};
  is_broken_ = true;
  if (why == SSL_ERROR_SYSCALL) {
    ERR_clear_error();
    return system_error == 0 ? io_result{io_result::state::end} : io_result{io_result::state::failed, system_error};
  }
  is_own_certificate_refused_ = is_alert_on_certificate(ERR_peek_error());
  is_certificate_missing_ = ERR_GET_REASON(ERR_peek_error()) == SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE;
  reason_ = words_of_failure();
  return {io_result::state::failed, EPROTO};
}

// OpenSSL keeps no certificate that was refused, but the log has to name it.
int tls_session::on_verified(int is_good, X509_STORE_CTX* chain) {
  const auto* certificate = is_good == 0 ? X509_STORE_CTX_get0_cert(chain) : nullptr;
  if (certificate == nullptr) return is_good;
  auto* const ssl = static_cast<SSL*>(X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx()));
  static_cast<tls_session*>(SSL_get_app_data(ssl))->refused_subject_ = subject_of(*certificate);
  return is_good;
}

long tls_session::fault_of_certificate() const noexcept { return SSL_get_verify_result(ssl_.get()); }

std::string tls_session::words_of_failure() {
  const auto what = take_openssl_error();
  const auto certificate = SSL_get_verify_result(ssl_.get());
  const std::string begin = is_greeted_ ? "TLS: " : "TLS handshake failed: ";
  return certificate == X509_V_OK ? begin + what
                                  : begin + what + " (" + X509_verify_cert_error_string(certificate) + ")";
}

}  // namespace jackdaw::net
