// One TLS connection over a socket that belongs to somebody else: what it says and what was said, by OpenSSL's own
// calls on the descriptor. What doesn't block there doesn't here; waiting is the owner's.
#pragma once

#include <memory>
#include <span>
#include <string>

#include "byte_stream.hpp"
#include "jackdaw/net/tls.hpp"
#include "owned.hpp"
#include "socket_bio.hpp"

namespace jackdaw::net {

// The descriptor outlives it.
class tls_session {
 public:
  // The server's side, or the client's, which looks whether the certificate is that of `host`. Null: there is no
  // memory.
  static std::unique_ptr<tls_session> accept(std::shared_ptr<const tls_context> context, int fd);
  static std::unique_ptr<tls_session> connect(std::shared_ptr<const tls_context> context, int fd,
                                              const std::string& host);
  // Tells the peer that nothing was cut off, if there is room for that.
  ~tls_session();
  tls_session(const tls_session&) = delete;
  tls_session& operator=(const tls_session&) = delete;

  // As byte_stream has them.
  io_result greet();
  io_result read(mutable_bytes into);
  io_result write(std::span<const iovec> parts, bool more_follows);
  bool sends_files() const noexcept { return sends_files_; }
  io_result write_file(int file, std::uint64_t position, std::size_t bytes);
  std::string peer_subject() const;
  // Encrypted and not sent yet.
  std::size_t held_bytes() const noexcept { return socket_.rest.capacity(); }
  // After `full`: it goes on when the socket is writable, whatever it was asked for.
  bool has_to_write() const noexcept { return has_to_write_; }
  // The last read() gave bytes, and the next one tells of the end or an error.
  bool has_unreported_end() const noexcept { return has_unreported_end_; }
  // Why it failed, in words; empty: errno tells.
  const std::string& reason() const noexcept { return reason_; }
  // What is wrong with the peer's certificate: one of OpenSSL's X509_V_ numbers, X509_V_OK for nothing.
  long fault_of_certificate() const noexcept;
  // The peer doesn't accept our certificate, or misses one.
  bool is_own_certificate_refused() const noexcept { return is_own_certificate_refused_; }
  // The peer showed no certificate, and has to.
  bool is_certificate_missing() const noexcept { return is_certificate_missing_; }
  // The name in the certificate that has the fault, written as RFC 2253 has it.
  const std::string& refused_subject() const noexcept { return refused_subject_; }

 private:
  tls_session(std::shared_ptr<const tls_context> context, int fd, SSL* ssl)
      : context_(std::move(context)), socket_{fd}, ssl_(ssl) {}
  static std::unique_ptr<tls_session> begin(std::shared_ptr<const tls_context> context, int fd);

  class parts_reader;
  io_result decrypt(mutable_bytes into);
  io_result encrypt(parts_reader& from);
  io_result after(int done);
  io_result wait_for_end();
  void see_who_encrypts();
  static void on_message(int is_written, int version, int type, const void* content, std::size_t size, SSL* ssl,
                         void* session);
  static int on_verified(int is_good, X509_STORE_CTX* chain);
  std::string words_of_failure();

  std::shared_ptr<const tls_context> context_;
  socket_end socket_;
  owned_ssl ssl_;
  bool is_greeted_ = false;
  bool is_broken_ = false;
  bool is_own_certificate_refused_ = false;
  bool is_certificate_missing_ = false;
  bool has_to_write_ = false;
  bool has_unreported_end_ = false;
  bool kernel_encrypts_ = false;  // what is sent
  bool sends_files_ = false;
  bool needs_new_keys_ = false;  // the peer asked for them
  // Of what was encrypted, one byte isn't told as taken while the socket has no room: so the caller comes again.
  bool owes_a_byte_ = false;
  std::string reason_;
  std::string refused_subject_;
};

}  // namespace jackdaw::net
