// What a connection reads and writes: bytes in order, plain here, encrypted by another class that does the same.
#pragma once

#include <sys/uio.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "asio_types.hpp"
#include "batch_loop.hpp"
#include "jackdaw/base/bytes.hpp"
#include "jackdaw/net/unique_fd.hpp"

namespace jackdaw::net {

enum class readiness : std::uint8_t {
  readable,  // bytes, the end, or an error
  writable,  // there is room again, or an error
  broken,    // an error, or both directions are closed: for who doesn't read now
};

class stream_watcher;

// One wait under way. Keeps its watcher from dying, not from forgetting about it.
class stream_wait {
 public:
  stream_wait(stream_watcher& watcher, readiness what) noexcept;
  stream_wait(stream_wait&& other) noexcept : watcher_(std::exchange(other.watcher_, nullptr)), what_(other.what_) {}
  stream_wait& operator=(stream_wait&&) = delete;
  ~stream_wait();
  void operator()(const boost::system::error_code& outcome);

 private:
  stream_watcher* watcher_;
  readiness what_;
};

// Who waits for a stream. All in the turn of the loop that it belongs to.
class stream_watcher {
 public:
  virtual ~stream_watcher() = default;
  // Not for a wait that the stream's end cancelled. It may come late: after the stream was closed or its bytes were
  // read for another reason.
  virtual void on_ready(readiness what) = 0;

 protected:
  // The end of each wait begins a batch of `loop`, if there is one.
  explicit stream_watcher(batch_loop* loop) noexcept : loop_(loop) {}
  bool has_waits() const noexcept { return waits_ != 0; }

 private:
  friend class stream_wait;
  // The last wait is gone: who lives only for it may die here.
  virtual void on_last_wait_gone() = 0;
  batch_loop* loop_;
  std::uint32_t waits_ = 0;
};

inline stream_wait::stream_wait(stream_watcher& watcher, readiness what) noexcept : watcher_(&watcher), what_(what) {
  ++watcher.waits_;
}

inline stream_wait::~stream_wait() {
  if (watcher_ != nullptr && --watcher_->waits_ == 0) watcher_->on_last_wait_gone();
}

inline void stream_wait::operator()(const boost::system::error_code& outcome) {
  // Before anything of the watcher, its count of waits included, is touched.
  if (watcher_->loop_ != nullptr) watcher_->loop_->enter();
  if (outcome != boost::asio::error::operation_aborted) watcher_->on_ready(what_);
}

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
};

// A certificate of the peer that was refused.
struct refused_certificate {
  std::string subject;  // written as RFC 2253 has it; empty: the peer showed no certificate
  std::string why;      // and how an operator can mend it
};

// Nothing here blocks. Nothing waits, either, until wait() says for what: each wait ends once.
class byte_stream {
 public:
  virtual ~byte_stream() = default;

  // The peer was refused, and only has yet to read why: trouble() says it, too.
  virtual bool has_refused() const noexcept { return false; }
  // Nothing if the peer's certificate, or the lack of one, isn't what broke the handshake.
  virtual std::optional<refused_certificate> certificate_refusal() const { return std::nullopt; }
  // greet() takes milliseconds. It may be called on any thread, while nothing else is.
  virtual bool has_handshake() const noexcept { return false; }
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
  // At most one wait for each kind at a time. The watcher outlives the wait.
  virtual void wait(readiness what, stream_watcher& watcher) = 0;
  // Why the last call failed, for people.
  virtual std::string trouble(const io_result& outcome) const;
  // Memory for bytes that were taken and aren't sent.
  virtual std::size_t held_bytes() const noexcept { return 0; }
};

class tls_context;

// Take over a connected socket that doesn't block. Closing it is the end of the stream.
std::unique_ptr<byte_stream> make_plain_stream(asio_context& context, unique_fd socket,
                                               boost::system::error_code& error);
// The server's side of a TLS connection, by what `tls` shows. With `takes_plain_text` one that doesn't begin as TLS
// does is a plain one.
std::unique_ptr<byte_stream> make_tls_stream(asio_context& context, unique_fd socket,
                                             std::shared_ptr<const tls_context> tls, bool takes_plain_text,
                                             boost::system::error_code& error);
// The client's, to a server that is to be `host`.
std::unique_ptr<byte_stream> make_tls_stream_to(asio_context& context, unique_fd socket,
                                                std::shared_ptr<const tls_context> tls, const std::string& host,
                                                boost::system::error_code& error);

}  // namespace jackdaw::net
