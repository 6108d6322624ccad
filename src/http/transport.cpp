#include "transport.hpp"

#include <openssl/ssl.h>

#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/write.hpp>

#include "jackdaw/net/subject_name.hpp"

namespace jackdaw::http {
namespace {

using trusting_listeners = std::optional<std::vector<std::string>>;

trusting_listeners verify_client(std::span<const truststore> truststores, X509& certificate, stack_st_X509* chain) {
  std::vector<std::string> trusted_by;
  bool is_admitted = false;
  for (const auto& store : truststores) {
    if (!store.context->trusts_client(certificate, chain)) continue;
    trusted_by.push_back(store.listener);
    is_admitted |= store.admits;
  }
  if (!is_admitted) return std::nullopt;
  return trusted_by;
}

// Replaces the session's own trust with `truststores`. False: there is no memory.
bool use_truststores(SSL* session, std::span<const truststore> truststores) {
  // A resumed session lacks the client's intermediate certificates, which every request is verified with.
  SSL_set_options(session, SSL_OP_NO_TICKET);
  SSL_set_num_tickets(session, 0);
  // Browsers and Java clients choose their certificate by these CA names.
  auto* const names = sk_X509_NAME_new_null();
  if (names == nullptr) return false;
  SSL_set_client_CA_list(session, names);
  for (const auto& store : truststores) {
    if (!store.admits) continue;
    const auto context = store.context->native();
    const auto* const more = SSL_CTX_get_client_CA_list(context.get());
    // The system's CAs are not listed, and only an empty list lets a client choose a certificate from one of them.
    if (sk_X509_NAME_num(more) <= 0) {
      while (sk_X509_NAME_num(names) > 0) X509_NAME_free(sk_X509_NAME_pop(names));
      break;
    }
    for (int i = 0; i < sk_X509_NAME_num(more); ++i) {
      const auto* const name = sk_X509_NAME_value(more, i);
      bool is_listed = false;
      for (int j = 0; j < sk_X509_NAME_num(names) && !is_listed; ++j)
        is_listed = X509_NAME_cmp(name, sk_X509_NAME_value(names, j)) == 0;
      if (is_listed) continue;
      auto* const copy = X509_NAME_dup(name);
      if (copy == nullptr || sk_X509_NAME_push(names, copy) <= 0) {
        X509_NAME_free(copy);
        return false;
      }
    }
  }
  auto* const no_anchors = X509_STORE_new();
  return no_anchors != nullptr && SSL_set0_verify_cert_store(session, no_anchors) == 1;
}

class plain_transport final : public transport {
 public:
  explicit plain_transport(asio_socket socket) : socket_(std::move(socket)) {}

  void greet(io_done done) override { done({}, 0); }
  void read(boost::asio::mutable_buffer into, io_done done) override { socket_.async_read_some(into, std::move(done)); }
  void write(std::array<boost::asio::const_buffer, 2> bytes, io_done done) override {
    boost::asio::async_write(socket_, bytes, std::move(done));
  }
  void say_goodbye(io_done done) override { done({}, 0); }
  std::string peer_subject() override { return {}; }
  trusting_listeners verify_peer() override { return std::vector<std::string>(); }
  asio_socket& socket() noexcept override { return socket_; }

 private:
  asio_socket socket_;
};

class tls_transport final : public transport {
 public:
  // Takes over `session`.
  tls_transport(asio_socket socket, SSL* session, std::span<const truststore> truststores)
      : stream_(std::move(socket), session), truststores_(truststores) {
    stream_.set_verify_callback(
        [this](bool, boost::asio::ssl::verify_context& check) { return admits(check.native_handle()); });
  }

  void greet(io_done done) override {
    stream_.async_handshake(boost::asio::ssl::stream_base::server,
                            [done = std::move(done)](boost::system::error_code wrong) mutable { done(wrong, 0); });
  }
  void read(boost::asio::mutable_buffer into, io_done done) override { stream_.async_read_some(into, std::move(done)); }
  void write(std::array<boost::asio::const_buffer, 2> bytes, io_done done) override {
    boost::asio::async_write(stream_, bytes, std::move(done));
  }
  void say_goodbye(io_done done) override {
    stream_.async_shutdown([done = std::move(done)](boost::system::error_code wrong) mutable { done(wrong, 0); });
  }
  std::string peer_subject() override {
    const auto* certificate = SSL_get0_peer_certificate(stream_.native_handle());
    return certificate == nullptr ? std::string() : net::subject_of(*certificate);
  }
  std::optional<std::string> untrusted_subject() const override { return untrusted_subject_; }
  trusting_listeners verify_peer() override {
    auto* const certificate = SSL_get0_peer_certificate(stream_.native_handle());
    if (certificate == nullptr) return std::vector<std::string>();
    return verify_client(truststores_, *certificate, SSL_get_peer_cert_chain(stream_.native_handle()));
  }
  asio_socket& socket() noexcept override { return stream_.next_layer(); }

 private:
  // OpenSSL calls this several times in a handshake. Its own result is ignored, because the session has no anchors.
  bool admits(X509_STORE_CTX* check) {
    if (is_admitted_) return true;
    is_admitted_ =
        verify_client(truststores_, *X509_STORE_CTX_get0_cert(check), X509_STORE_CTX_get0_untrusted(check)).has_value();
    if (!is_admitted_) untrusted_subject_ = net::subject_of(*X509_STORE_CTX_get0_cert(check));
    return is_admitted_;
  }

  using tls_stream = boost::asio::ssl::stream<asio_socket>;
  tls_stream stream_;
  const std::span<const truststore> truststores_;
  bool is_admitted_ = false;
  std::optional<std::string> untrusted_subject_;
};

}  // namespace

std::unique_ptr<transport> make_transport(asio_socket socket, const net::tls_context* tls,
                                          std::span<const truststore> truststores) {
  if (tls == nullptr) return std::make_unique<plain_transport>(std::move(socket));
  SSL* const session = SSL_new(tls->native().get());  // keeps the keys that are current now
  if (session == nullptr) return nullptr;
  if (SSL_get_verify_mode(session) != SSL_VERIFY_NONE && !use_truststores(session, truststores)) {
    SSL_free(session);
    return nullptr;
  }
  return std::make_unique<tls_transport>(std::move(socket), session, truststores);
}

}  // namespace jackdaw::http
