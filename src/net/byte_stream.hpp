// What a connection reads and writes: bytes in order, plain here, encrypted by another class that does the same.
#pragma once

#include <sys/uio.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/net/unique_fd.hpp"
#include "socket_set.hpp"

namespace jackdaw::net {

// What came of one call: bytes that moved, or why none did.
struct io_result {
  enum class state : std::uint8_t {
    some,         // `bytes`, maybe fewer than asked
    full,         // nothing now: wait until it is readable or writable
    end,          // reading: the peer sends no more
    failed,       // `error`, an errno
    unsupported,  // write_file: not from this file, or not on this system
  };
  state what = state::some;
  int error = 0;
  std::size_t bytes = 0;
  // Reading: during this call, the kernel reported that the socket has neither more bytes nor the end of the stream.
  bool is_drained = false;
};

// A certificate of the peer that was refused.
struct refused_certificate {
  std::string subject;    // written as RFC 2253 has it; empty: the peer showed no certificate
  std::string why;        // and how an operator can mend it
  std::string problem{};  // `why` without the advice, which names this node's settings
  long fault = 0;         // one of OpenSSL's X509_V_ numbers
};

// Nothing here blocks. Nothing waits, either, until wait() says for what: each wait ends once.
class byte_stream {
 public:
  virtual ~byte_stream() = default;

  // The peer was refused, and only has yet to read why: trouble() says it, too.
  bool has_refused() const noexcept { return !tls_error().empty(); }
  // Why TLS failed, without advice; empty if it has not.
  virtual std::string_view tls_error() const noexcept { return {}; }
  // Nothing if the peer's certificate, or the lack of one, isn't what broke the handshake.
  virtual std::optional<refused_certificate> certificate_refusal() const { return std::nullopt; }
  // The peer sent a TLS alert about this side's certificate, or the lack of one.
  virtual bool is_own_certificate_rejected() const noexcept { return false; }
  // greet() takes milliseconds. It may be called on any thread, while nothing else is.
  virtual bool has_handshake() const noexcept { return false; }
  // Before the first greet(): the peer has closed the connection, so the handshake cannot complete.
  virtual bool is_handshake_abandoned() const noexcept { return false; }
  // What comes before the peer's bytes, such as a TLS handshake. `some`: it is over, as where there is none; `full`:
  // call again when the stream is readable.
  virtual io_result greet() { return {}; }
  // After that: the name in the certificate by which the peer has proved who it is, written as RFC 2253 has it. Empty:
  // it showed none.
  virtual std::string peer_subject() const { return {}; }

  // Fewer bytes than asked for: there are no more now.
  virtual io_result read(mutable_bytes into) = 0;
  // `more_follows`: what comes next is worth waiting for, so that both leave in one packet. What a full stream didn't
  // take comes again, first, at the next call.
  virtual io_result write(std::span<const iovec> parts, bool more_follows) = 0;
  // Whether it can send a file's bytes without their passing through memory. What was tried may have told it no.
  virtual bool sends_files() const noexcept = 0;
  // Only if it can. `some` with 0 bytes: the file ends before `position`. After `unsupported` sends_files() says so.
  virtual io_result write_file(int file, std::uint64_t position, std::size_t bytes) = 0;
  // A wait replaces an open one of the same kind. The stream's end drops its waits.
  virtual void wait(readiness what, stream_watcher& watcher) = 0;
  // Why the last call failed, for people.
  virtual std::string trouble(const io_result& outcome) const;
  // Memory for bytes that were taken and aren't sent.
  virtual std::size_t held_bytes() const noexcept { return 0; }
};

class tls_context;

// Take over a connected socket that doesn't block. Closing it is the end of the stream. `error` is set to 0, or to the
// errno for which the stream is of no use.
std::unique_ptr<byte_stream> make_plain_stream(socket_set& sockets, unique_fd socket, int& error);
// The server's side of a TLS connection, by what `tls` shows. With `takes_plain_text` one that doesn't begin as TLS
// does is a plain one.
std::unique_ptr<byte_stream> make_tls_stream(socket_set& sockets, unique_fd socket,
                                             std::shared_ptr<const tls_context> tls, bool takes_plain_text, int& error);
// The client's, to a server that is to be `host`.
std::unique_ptr<byte_stream> make_tls_stream_to(socket_set& sockets, unique_fd socket,
                                                std::shared_ptr<const tls_context> tls, const std::string& host,
                                                int& error);

}  // namespace jackdaw::net
