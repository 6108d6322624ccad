#include "peer_connection.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/endian.hpp"
#include "peer_socket.hpp"

namespace jackdaw::net {

namespace {

// What one connection may read before others have a turn.
constexpr std::size_t peer_turn_bytes = 1024 * 1024;

constexpr std::string_view same_protocol =
    "set the same protocol for that listener in both nodes' listener.security.protocol.map";

}  // namespace

std::unique_ptr<peer_connection> peer_connection::open(socket_set& sockets, const peer_reading& reading, user& of,
                                                       const peer_place& place, int& error) {
  std::unique_ptr<peer_connection> made(new peer_connection(reading, of));
  if (!made->connect(sockets, place, error)) return nullptr;
  return made;
}

bool peer_connection::connect(socket_set& sockets, const peer_place& place, int& error) {
  security_ = place.security;
  expected_ = place.expected;
  stream_ = open_peer_socket(sockets, place, socket_, error);
  if (error != 0) return false;
  wait(readiness::writable);
  return true;
}

void peer_connection::on_ready(readiness what) {
  if (user_ == nullptr) return;
  switch (what) {
    case readiness::readable: is_readable_ = true; return stage_ == stage::greeting ? greet() : read();
    case readiness::writable:
      if (stage_ == stage::connecting) return finish_connecting();
      if (login_ || stage_ == stage::verifying) return write_login();
      if (stage_ == stage::up) user_->on_writable();
      return;
    case readiness::broken: return;
  }
}

void peer_connection::finish_connecting() {
  const int outcome = connect_outcome(socket_);
  if (outcome == EINPROGRESS) return wait(readiness::writable);
  if (outcome != 0) return end(outcome, std::strerror(outcome));
  stage_ = stage::greeting;
  user_->on_reached();
  greet();
}

void peer_connection::greet() {
  const auto outcome = stream_->greet();
  is_readable_ = false;  // the other side speaks when it is asked
  if (outcome.what == io_result::state::some) return verify();
  if (outcome.what == io_result::state::full && !stream_->has_refused()) return wait(readiness::readable);
  if (outcome.what == io_result::state::end || outcome.error == ECONNRESET)
    return end(0, "the peer closed the connection during the TLS handshake; if its listener does not use TLS, " +
                      std::string(same_protocol));
  const auto refused = stream_->certificate_refusal();
  end(0, refused ? "the peer's certificate was rejected: " + refused->why : stream_->trouble(outcome));
}

// Before SASL, so that no credentials go to a node of another cluster.
void peer_connection::verify() {
  if (expected_.cluster_id.empty()) return log_in();
  stage_ = stage::verifying;
  send_login(identity_request(expected_));
}

void peer_connection::on_frame(std::shared_ptr<buffer> frame) {
  if (stage_ != stage::up) user_->on_reached();
  if (stage_ == stage::verifying) {
    auto verified = verify_identity(expected_, frame->view());
    if (!verified) return end(wrong_peer_error, verified.error().detail);
    versions_ = std::move(*verified);
    return log_in();
  }
  is_for_login(*frame) ? go_on_logging_in(frame->view()) : user_->on_answer(std::move(frame));
}

void peer_connection::log_in() {
  if (security_->mechanism.empty()) return become_up();
  stage_ = stage::logging_in;
  login_ = std::make_unique<peer_login>(*security_);
  send_login(login_->begin());
}

void peer_connection::renew_login() {
  login_ = std::make_unique<peer_login>(*security_);
  auto first = login_->begin();
  JD_ASSERT(first.has_value(), security_->mechanism);  // the first login began by the same frame
  unsent_login_ = std::move(*first);
  // The caller is in the middle of a flush, and must not hear of an end now.
  wait(readiness::writable);
}

void peer_connection::send_login(const result<std::vector<std::byte>>& frame) {
  if (!frame) return end(EACCES, frame.error().detail);
  unsent_login_ = *frame;
  write_login();
}

void peer_connection::write_login() {
  if (unsent_login_.empty()) return;
  iovec part{unsent_login_.data(), unsent_login_.size()};
  const auto outcome = stream_->write({&part, 1}, false);
  if (outcome.what == io_result::state::failed) return end(outcome.error, "failed to send a handshake request");
  unsent_login_.erase(unsent_login_.begin(), unsent_login_.begin() + static_cast<std::ptrdiff_t>(outcome.bytes));
  if (!unsent_login_.empty()) wait(readiness::writable);
  if (!is_readable_) wait(readiness::readable);
}

void peer_connection::go_on_logging_in(bytes_view answer) {
  const auto next = login_->next(answer);
  if (!next || !next->empty()) return send_login(next);
  login_lasts_ = login_->lasts();
  login_.reset();
  stage_ == stage::up ? user_->on_writable() : become_up();
}

// While a login is renewed, answers to calls come in between.
bool peer_connection::is_for_login(const buffer& frame) const noexcept {
  if (!login_ || stage_ != stage::up) return login_ != nullptr;
  return frame.size() >= sizeof(std::int32_t) && load_be<std::int32_t>(frame.data()) == 0;
}

void peer_connection::become_up() {
  reader_.trust(reading_.trusted_bytes);
  stage_ = stage::up;
  if (!is_readable_) wait(readiness::readable);
  user_->on_connected();
}

void peer_connection::read() {
  std::size_t read_bytes = 0;
  while (user_ != nullptr && is_readable_) {
    if (read_bytes >= peer_turn_bytes) {
      user_->on_more_to_read();
      break;
    }
    const auto space = reader_.space(reading_.scratch);
    const std::size_t asked = std::min(space.size(), peer_turn_bytes - read_bytes);
    const auto got = stream_->read(space.first(asked));
    is_readable_ = got.what == io_result::state::some && got.bytes == asked;
    if (got.what == io_result::state::end) return end(0, "the peer closed the connection");
    if (got.what == io_result::state::failed) return end(got.error, stream_->trouble(got));
    if (got.what == io_result::state::full) break;
    read_bytes += got.bytes;
    received_bytes_ += got.bytes;
    reader_.received(got.bytes);
    if (!hand_over_answers()) return;
  }
  if (user_ == nullptr) return;
  reader_.leave_scratch();
  if (!is_readable_) wait(readiness::readable);
}

// False once it is closed.
bool peer_connection::hand_over_answers() {
  while (user_ != nullptr) {
    std::shared_ptr<buffer> frame;
    switch (reader_.next(frame)) {
      case frame_reader::status::frame: on_frame(std::move(frame)); break;
      case frame_reader::status::need_more:
        if (reader_.claimed() != 0) user_->on_partial_response(reader_.claimed());
        return user_ != nullptr;
      case frame_reader::status::bad_size:
        end(EPROTO, is_tls_alert(reader_.claimed())
                        ? "the peer uses TLS, but this node does not: " + std::string(same_protocol)
                        : "invalid response size of " + std::to_string(reader_.claimed()) + " bytes; expected 1 to " +
                              std::to_string(reading_.answer_bytes_max));
        break;
    }
  }
  return false;
}

io_result peer_connection::write(std::span<const iovec> parts) {
  const auto outcome = stream_->write(parts, false);
  if (outcome.what == io_result::state::full) wait(readiness::writable);
  return outcome;
}

void peer_connection::end(int error, const std::string& why) {
  user& notified = *user_;
  user_ = nullptr;
  notified.on_end(error, why);
}

void peer_connection::close() noexcept {
  user_ = nullptr;
  stream_.reset();
}

}  // namespace jackdaw::net
