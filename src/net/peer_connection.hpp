// A connection that this node opened to another one: frames out, answers in. Who it is for, and what follows from its
// end, is the link's business (peer_link.hpp). Lives on one shard's thread.
#pragma once

#include <sys/uio.h>

#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "byte_stream.hpp"
#include "frame_reader.hpp"
#include "jackdaw/net/ip_address.hpp"
#include "peer_identity.hpp"
#include "peer_login.hpp"

namespace jackdaw::net {

// In place of an errno: another process has the address.
inline constexpr int wrong_peer_error = -1;

// A server that speaks TLS answers plain text with an alert (RFC 8446, 5.1 and 6), which is read as a size.
constexpr bool is_tls_alert(std::int32_t size) noexcept { return size >> 16 == 0x1503; }

// How much an answer may have, and where bytes are received first.
struct peer_reading {
  std::uint32_t answer_bytes_max = 0;
  mutable_bytes scratch;  // shared by all connections of the shard
  // Responses up to this size get their whole buffer immediately. Covers the default replica.fetch.response.max.bytes.
  std::uint32_t trusted_bytes = 12 * 1024 * 1024;
};

struct peer_place {
  ip_address ip;
  std::uint16_t port = 0;
  const std::string* host = nullptr;  // what its certificate has to name
  const peer_security* security = nullptr;
  peer_identity expected{};
};

// The stages, each only if needed: connecting, greeting (TLS), verifying the identity, logging in (SASL), up.
// Once closed it lives until the batch is over.
class peer_connection final : public stream_watcher {
 public:
  class user {
   public:
    // TCP has connected, or a step of the handshake has completed.
    virtual void on_reached() = 0;
    virtual void on_connected() = 0;
    // Part of a response has arrived. First called before its buffer is allocated. It may close the connection.
    virtual void on_partial_response(std::int32_t /*size*/) {}
    // One whole answer, without its size. It may close the connection.
    virtual void on_answer(std::shared_ptr<buffer> frame) = 0;
    // After on_connected: what was full takes more.
    virtual void on_writable() = 0;
    // There was more to read than a turn allows: call read() again in the next batch.
    virtual void on_more_to_read() = 0;
    // It ended, or never came to be; `error` is an errno, 0 when the peer closed it or broke the protocol.
    virtual void on_end(int error, const std::string& why) = 0;

   protected:
    ~user() = default;
  };

  // Begins to connect. Null: it failed at once, and `error` is why.
  static std::unique_ptr<peer_connection> open(socket_set& sockets, const peer_reading& reading, user& of,
                                               const peer_place& place, int& error);

  void on_ready(readiness what) override;
  // Goes on where the last turn ended.
  void read();
  // As byte_stream::write; when it is full, on_writable follows.
  io_result write(std::span<const iovec> parts);
  const peer_versions& versions() const noexcept { return versions_; }
  // How long a login lasts here; zero: as long as the connection.
  duration login_lasts() const noexcept { return login_lasts_; }
  // Logs in anew, between two frames. Nothing may be written until on_writable; answers go on coming.
  void renew_login();
  // Its user hears nothing more. It is destroyed at the end of the batch: it may be among the callers.
  void close() noexcept;
  // For a node of this cluster, which cannot split a metadata log entry.
  void allow_any_size() noexcept { reader_.allow(INT32_MAX); }
  std::size_t held_bytes() const noexcept { return reader_.held_bytes(); }
  std::uint64_t received_bytes() const noexcept { return received_bytes_; }
  // Until close(): lets on_end find out why TLS failed.
  const byte_stream& stream() const noexcept { return *stream_; }

 private:
  peer_connection(const peer_reading& reading, user& of)
      : reading_(reading), user_(&of), reader_(reading.answer_bytes_max) {}

  enum class stage : std::uint8_t { connecting, greeting, verifying, logging_in, up };
  bool connect(socket_set& sockets, const peer_place& place, int& error);
  void finish_connecting();
  void greet();
  void verify();
  void on_frame(std::shared_ptr<buffer> frame);
  void log_in();
  void go_on_logging_in(bytes_view answer);
  void send_login(const result<std::vector<std::byte>>& frame);
  void write_login();
  bool is_for_login(const buffer& frame) const noexcept;
  void become_up();
  bool hand_over_answers();
  void wait(readiness what) { stream_->wait(what, *this); }
  void end(int error, const std::string& why);

  peer_reading reading_;
  user* user_;                           // null once closed
  std::unique_ptr<byte_stream> stream_;  // the same
  int socket_ = -1;                      // the stream's
  frame_reader reader_;
  stage stage_ = stage::connecting;
  const peer_security* security_ = nullptr;
  peer_identity expected_;
  peer_versions versions_;
  std::unique_ptr<peer_login> login_;  // while it logs in
  std::vector<std::byte> unsent_login_;
  duration login_lasts_{};
  std::uint64_t received_bytes_ = 0;
  bool is_readable_ = false;
};

}  // namespace jackdaw::net
