#include "outbound_connection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/endian.hpp"

namespace jackdaw::net {
namespace {

// What one connection may read before others have a turn.
constexpr std::size_t outbound_turn_bytes = 1024 * 1024;
constexpr std::size_t frames_in_a_write = 64;
constexpr correlation_id handshake_correlation_id{0};  // no call has it

}  // namespace

std::unique_ptr<outbound_connection> outbound_connection::open(socket_set& sockets, const peer_place& place,
                                                               const outbound_options& options, user& owner,
                                                               request_queue& requests, int& error) {
  std::unique_ptr<outbound_connection> made(new outbound_connection(options, owner, requests));
  made->stream_ = open_peer_socket(sockets, place, made->socket_, error);
  if (error != 0) return nullptr;
  made->wait(readiness::writable);
  return made;
}

void outbound_connection::on_ready(readiness what) {
  if (user_ == nullptr || what == readiness::broken) return;
  if (what == readiness::readable) {
    is_readable_ = true;
    return stage_ == stage::tls_handshake ? continue_tls() : read();
  }
  if (stage_ == stage::connecting) return finish_connecting();
  stage_ == stage::up && !login_ ? unblock() : write_handshake();
}

connection_failure outbound_connection::io_failure(cause what, const io_result& outcome) const {
  if (outcome.what == io_result::state::end) return {what, 0, "the peer closed the connection"};
  return {what, outcome.error != 0 ? outcome.error : EPROTO, stream_->trouble(outcome)};
}

void outbound_connection::close() noexcept {
  user_ = nullptr;
  stream_.reset();
}

// ---- the handshake

void outbound_connection::finish_connecting() {
  const int outcome = connect_outcome(socket_);
  if (outcome == EINPROGRESS) return wait(readiness::writable);
  if (outcome != 0) return end({cause::connect, outcome, std::strerror(outcome)});
  stage_ = stage::tls_handshake;
  user_->on_progress();
  if (user_ != nullptr) continue_tls();
}

void outbound_connection::continue_tls() {
  const auto outcome = stream_->greet();
  is_readable_ = false;  // the server sends nothing before a request
  if (outcome.what == io_result::state::some) return options_.versions ? negotiate() : authenticate();
  if (outcome.what == io_result::state::full && !stream_->has_refused()) return wait(readiness::readable);
  end(io_failure(cause::tls_handshake, outcome));
}

void outbound_connection::negotiate() {
  stage_ = stage::negotiating;
  send_handshake(options_.versions->encode(options_.client_id));
}

void outbound_connection::on_versions(bytes_view response) {
  using protocol::error_code;
  const auto verified = user_->verify_peer(response);
  if (user_ == nullptr) return;
  if (!verified) return end({cause::handshake, wrong_peer_error, verified.error().detail});
  auto& request = *options_.versions;
  const auto code = versions_.read(response, request.version);
  // Version 0 cannot carry an identity, so verify_peer() alone decides about a request that has one.
  if (code == error_code::none || !request.expected.cluster_id.empty()) return authenticate();
  // A broker that does not support the version responds in version 0 (KIP-511).
  if ((!code || code == error_code::unsupported_version) && std::exchange(request.version, 0) != 0) return negotiate();
  end({cause::handshake, EPROTO,
       code ? fmt::format("ApiVersions failed with {}", name_of(*code))
            : "the response is not in the Kafka protocol (check the port)"});
}

void outbound_connection::authenticate() {
  stage_ = stage::authenticating;
  login_ = user_->make_login();
  if (user_ != nullptr) login_ ? continue_sasl() : become_up();
}

// Only queues the request: flush() must not report a failure to the user.
void outbound_connection::reauthenticate() {
  login_ = user_->make_login();
  auto first = login_->next_frame(handshake_correlation_id, options_.client_id);
  JD_ASSERT(first.has_value());  // the first authentication started with the same frame
  unsent_handshake_ = std::move(*first);
  awaits_handshake_ = is_blocked_ = true;
  wait(readiness::writable);
}

void outbound_connection::on_sasl_response(const std::shared_ptr<buffer>& response) {
  if (user_->defer_sasl_step(login_, response) || user_ == nullptr) return;
  const auto refusal = login_->on_response(response->view());
  refusal ? std::exchange(user_, nullptr)->on_sasl_failure(*refusal) : continue_sasl();
}

void outbound_connection::continue_sasl() {
  if (!login_->is_over()) return send_handshake(login_->next_frame(handshake_correlation_id, options_.client_id));
  session_lifetime_ = login_->lasts();
  login_.reset();
  stage_ == stage::up ? unblock() : become_up();
}

void outbound_connection::send_handshake(result<std::vector<std::byte>> frame) {
  if (!frame) return end({cause::handshake, EACCES, frame.error().detail});
  unsent_handshake_ = std::move(*frame);
  awaits_handshake_ = true;
  write_handshake();
}

void outbound_connection::write_handshake() {
  auto& unsent = unsent_handshake_;
  if (unsent.empty()) return;
  const iovec part{unsent.data(), unsent.size()};
  const auto outcome = stream_->write({&part, 1}, false);
  if (outcome.what != io_result::state::some && outcome.what != io_result::state::full)
    return end(io_failure(cause::write, outcome));
  unsent.erase(unsent.begin(), unsent.begin() + static_cast<std::ptrdiff_t>(outcome.bytes));
  if (!unsent.empty()) wait(readiness::writable);
  if (!is_readable_) wait(readiness::readable);
}

void outbound_connection::become_up() {
  reader_.trust(options_.trusted_bytes);
  stage_ = stage::up;
  if (!is_readable_) wait(readiness::readable);
  user_->on_connected();
}

// ---- requests

std::optional<connection_failure> outbound_connection::flush() {
  while (user_ != nullptr && stage_ == stage::up && !is_blocked_ && requests_.has_frames()) {
    if (requests_.is_between_frames() && user_->needs_reauthentication()) {
      reauthenticate();
      break;
    }
    std::array<iovec, frames_in_a_write> parts;
    const std::size_t count = requests_.gather(parts, versions_);
    if (count == 0) {  // the peer would close the connection, which would fail the other calls too
      user_->on_unsupported(requests_.take_unsupported_call());
      continue;
    }
    const auto outcome = stream_->write({parts.data(), count}, false);
    is_blocked_ = outcome.what != io_result::state::some;
    if (is_blocked_ && outcome.what != io_result::state::full) return io_failure(cause::write, outcome);
    is_blocked_ ? wait(readiness::writable) : requests_.consume(outcome.bytes);
  }
  return std::nullopt;
}

void outbound_connection::unblock() {
  is_blocked_ = false;
  user_->on_writable();
}

// ---- responses

void outbound_connection::read() {
  std::size_t read_bytes = 0;
  while (user_ != nullptr && is_readable_) {
    if (read_bytes >= outbound_turn_bytes) {
      user_->on_more_to_read();
      break;
    }
    const auto space = reader_.space(options_.scratch);
    const std::size_t asked = std::min(space.size(), outbound_turn_bytes - read_bytes);
    const auto got = stream_->read(space.first(asked));
    is_readable_ = got.what == io_result::state::some && got.bytes == asked;
    if (got.what == io_result::state::full) break;
    if (got.what != io_result::state::some) return end(io_failure(cause::read, got));
    read_bytes += got.bytes;
    received_bytes_ += got.bytes;
    reader_.received(got.bytes);
    if (!deliver_frames()) return;
  }
  if (user_ == nullptr) return;
  reader_.leave_scratch();
  if (!is_readable_) wait(readiness::readable);
}

// False once it is closed.
bool outbound_connection::deliver_frames() {
  while (user_ != nullptr) {
    std::shared_ptr<buffer> frame;
    switch (reader_.next(frame)) {
      case frame_reader::status::frame: on_frame(std::move(frame)); break;
      case frame_reader::status::need_more:
        if (reader_.claimed() != 0) user_->on_partial_frame(reader_.claimed());
        return user_ != nullptr;
      case frame_reader::status::bad_size:
        end({cause::invalid_size, EPROTO,
             fmt::format("invalid response size of {} bytes; expected 1 to {}", reader_.claimed(),
                         options_.response_bytes_max),
             reader_.claimed()});
        break;
    }
  }
  return false;
}

void outbound_connection::on_frame(std::shared_ptr<buffer> frame) {
  if (stage_ != stage::up) user_->on_progress();
  if (user_ == nullptr || !user_->admit(frame) || user_ == nullptr) return;
  const bool has_id = frame->size() >= sizeof(std::int32_t);
  const auto id = has_id ? load_be<std::int32_t>(frame->data()) : 0;
  // Between nodes, verify_peer() and SASL explain an invalid first response better than its correlation ID does.
  const bool takes_any_id = stage_ != stage::up && !options_.is_in_order;
  if (awaits_handshake_ && (takes_any_id || (has_id && id == handshake_correlation_id.value()))) {
    awaits_handshake_ = false;
    return login_ ? on_sasl_response(frame) : on_versions(frame->view());
  }
  if (auto done = requests_.take_sent_call(id, options_.is_in_order)) return done(std::move(frame));
  end({cause::unexpected_id, 0, fmt::format("received a response with unexpected correlation ID {}", id), id});
}

}  // namespace jackdaw::net
