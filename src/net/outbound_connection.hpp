// The client side of a Kafka connection, for nodes (peer_link), cluster links (source_link) and the CLI (client_link).
// Those users choose addresses, set timeouts, reconnect and word the errors. Used on one thread.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "frame_reader.hpp"
#include "peer_socket.hpp"
#include "request_queue.hpp"
#include "sasl_login.hpp"

namespace jackdaw::net {

// In place of an errno: another process has the address.
inline constexpr int wrong_peer_error = -1;

// A server that speaks TLS answers plain text with an alert (RFC 8446, 5.1 and 6), which is read as a size.
constexpr bool is_tls_alert(std::int32_t size) noexcept { return size >> 16 == 0x1503; }

struct outbound_options {
  mutable_bytes scratch;  // shared by all connections of the thread
  std::uint32_t response_bytes_max = INT32_MAX;
  // After the handshake, responses up to this size get their whole buffer immediately.
  std::uint32_t trusted_bytes = INT32_MAX;
  std::string_view client_id = {};                // of the handshake's requests
  std::optional<versions_request> versions = {};  // nothing: skips ApiVersions
  bool is_in_order = true;                        // false: a response may overtake others
};

struct connection_failure {
  enum class cause : std::uint8_t { connect, tls_handshake, handshake, read, write, invalid_size, unexpected_id };
  cause what;
  int error = 0;  // an errno; 0 after I/O means that the peer closed the connection
  std::string why;
  std::int32_t value = 0;  // the invalid size, or the unexpected correlation ID
};

// The stages, each only if needed: connecting, TLS, ApiVersions with the identity check, SASL, up.
class outbound_connection final : public stream_watcher {
 public:
  // Any of these functions may close the connection, except during flush(). None may destroy it.
  class user {
   public:
    // TCP has connected, or a response of the handshake has arrived.
    virtual void on_progress() {}
    // Checks the ApiVersions response before any credentials are sent.
    virtual result<void> verify_peer(bytes_view /*response*/) { return {}; }
    // Called for each authentication. Null: the connection does not use SASL.
    virtual std::shared_ptr<sasl_login> make_login() { return nullptr; }
    // True: the user passes `response` to `login` elsewhere, and calls continue_sasl() if that succeeds.
    virtual bool defer_sasl_step(const std::shared_ptr<sasl_login>& /*login*/,
                                 const std::shared_ptr<buffer>& /*response*/) {
      return false;
    }
    // Checked before each write (KIP-368). Requests then wait until on_writable(), and responses continue to arrive.
    virtual bool needs_reauthentication() { return false; }
    virtual void on_connected() = 0;
    // The call was not sent, because its version is outside the advertised range.
    virtual void on_unsupported(request_queue::done_function done) { done(fail(errc::unsupported, "API version")); }
    // Part of a frame has arrived. First called before its buffer is allocated.
    virtual void on_partial_frame(std::int32_t /*size*/) {}
    // Sees each frame first, without its size, and may replace it. False: the user has consumed or rejected it.
    virtual bool admit(std::shared_ptr<buffer>& /*frame*/) { return true; }
    // flush() can continue.
    virtual void on_writable() {}
    // The connection has used its time slice: call read() later.
    virtual void on_more_to_read() {}
    // Either one is the last call. The user closes the connection, and fails the queued calls.
    virtual void on_failure(const connection_failure& failure) = 0;
    virtual void on_sasl_failure(const login_refusal& /*refusal*/) {}

   protected:
    ~user() = default;
  };

  // Starts to connect. Returns null if that fails immediately, with the errno in `error`. `owner` and `requests` must
  // exist until close().
  static std::unique_ptr<outbound_connection> open(socket_set& sockets, const peer_place& place,
                                                   const outbound_options& options, user& owner,
                                                   request_queue& requests, int& error);

  // Once it is up, writes the queued requests. Returns a failure instead of reporting it, so the caller can defer that.
  [[nodiscard]] std::optional<connection_failure> flush();
  void read();
  void continue_sasl();
  // The user gets no more calls. The connection may be on the call stack, so destroy it later.
  void close() noexcept;
  // For a node of this cluster, which cannot split a metadata log entry.
  void allow_any_size() noexcept { reader_.allow(INT32_MAX); }

  bool expects_response() const noexcept { return awaits_handshake_ || requests_.has_sent_calls(); }
  bool is_authenticating_with(const sasl_login& login) const noexcept { return login_.get() == &login; }
  const peer_versions& versions() const noexcept { return versions_; }
  // Zero: the SASL session lasts as long as the connection.
  duration session_lifetime() const noexcept { return session_lifetime_; }
  std::size_t held_bytes() const noexcept { return reader_.held_bytes(); }
  std::uint64_t received_bytes() const noexcept { return received_bytes_; }
  // Until close(): lets on_failure() find out why TLS failed.
  const byte_stream& stream() const noexcept { return *stream_; }

 private:
  enum class stage : std::uint8_t { connecting, tls_handshake, negotiating, authenticating, up };
  using cause = connection_failure::cause;

  outbound_connection(const outbound_options& options, user& owner, request_queue& requests)
      : options_(options), user_(&owner), requests_(requests), reader_(options.response_bytes_max) {}

  void on_ready(readiness what) override;
  void finish_connecting();
  void continue_tls();
  void negotiate();
  void on_versions(bytes_view response);
  void authenticate();
  void reauthenticate();
  void on_sasl_response(const std::shared_ptr<buffer>& response);
  void send_handshake(result<std::vector<std::byte>> frame);
  void write_handshake();
  void become_up();
  void unblock();
  bool deliver_frames();
  void on_frame(std::shared_ptr<buffer> frame);
  void wait(readiness what) { stream_->wait(what, *this); }
  connection_failure io_failure(cause what, const io_result& outcome) const;
  void end(const connection_failure& failure) { std::exchange(user_, nullptr)->on_failure(failure); }

  outbound_options options_;
  user* user_;  // null once it has failed or is closed
  request_queue& requests_;
  std::unique_ptr<byte_stream> stream_;  // null once closed
  int socket_ = -1;                      // the stream's
  frame_reader reader_;
  stage stage_ = stage::connecting;
  peer_versions versions_;
  std::shared_ptr<sasl_login> login_;  // during an authentication
  std::vector<std::byte> unsent_handshake_;
  duration session_lifetime_{};
  std::uint64_t received_bytes_ = 0;
  bool awaits_handshake_ = false;  // the response to an ApiVersions or SASL request
  bool is_readable_ = false;
  bool is_blocked_ = false;  // the socket is full or has failed, or a re-authentication is in progress
};

}  // namespace jackdaw::net
