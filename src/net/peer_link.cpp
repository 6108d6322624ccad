#include "peer_link.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "peer_links.hpp"

namespace jackdaw::net {

namespace {

using std::chrono::milliseconds;

// Of a request's frame, its size in front.
constexpr std::size_t correlation_id_at = 8;
constexpr std::size_t frames_in_a_write = 64;

// Something to send is worth another attempt after this.
constexpr duration soonest_again = milliseconds(50);

}  // namespace

peer_link::peer_link(peer_links& table, broker::peer_address to, broker::peer_lane lane)
    : table_(table), to_(std::move(to)), lane_(lane), status_log_(to_, table.refusals()) {}

// ---- what is to be sent

bool peer_link::may_queue(std::size_t bytes) const noexcept {
  if (stage_ == stage::idle && table_.now() < failed_at_ + soonest_again) return false;
  return queue_.empty() || queued_bytes_ + bytes <= table_.options().queue_bytes_max;
}

void peer_link::queue(std::vector<std::byte> frame, bool is_call) {
  queued_bytes_ += frame.size();
  queue_.push_back({std::move(frame), is_call});
  if (!is_blocked_) table_.flush_later(*this);
}

void peer_link::send(const broker::peer_address& to, std::vector<std::byte> frame) {
  use_address(to);
  used_at_ = table_.now();
  if (may_queue(frame.size())) queue(std::move(frame), false);
}

void peer_link::call(const broker::peer_address& to, std::vector<std::byte> frame,
                     broker::environment::answer_function done) {
  JD_ASSERT(frame.size() >= correlation_id_at + sizeof last_correlation_id_, frame.size());
  use_address(to);
  used_at_ = table_.now();
  if (!may_queue(frame.size())) {
    return table_.fail_later(
        std::move(done),
        fail(errc::unreachable, fmt::format("node {} at {}:{} is unreachable, or its request queue is full",
                                            to_.id.value(), to_.host, to_.port)));
  }
  last_correlation_id_ = last_correlation_id_ == INT32_MAX ? 1 : last_correlation_id_ + 1;
  store_be(frame.data() + correlation_id_at, last_correlation_id_);
  calls_.push_back({last_correlation_id_, std::move(done)});
  queue(std::move(frame), true);
}

bool peer_link::connect(const broker::peer_address& to) {
  const bool is_retrying = to == to_ && attempt_ != 0 && table_.now() < used_at_ + std::chrono::seconds(10);
  use_address(to);
  used_at_ = table_.now();
  if (stage_ == stage::idle && !is_retrying) begin_attempt();
  return stage_ == stage::up;
}

void peer_link::use_address(const broker::peer_address& to) {
  if (to == to_) return;
  JD_ASSERT(to.id == to_.id, to.id.value(), to_.id.value());
  const bool is_same_place = to.host == to_.host && to.port == to_.port;
  to_ = to;
  is_login_old_ = true;
  // Another way to log in there is for the next connection: on this one calls wait for their answers.
  if (is_same_place && connection_ != nullptr) return;
  close("the node's address changed");
  addresses_.clear();
  presence_ = presence::unknown;
  failures_ = short_lives_ = 0;
  failed_at_ = time_point::min();
}

void peer_link::renew() {
  if (stage_ != stage::up) return;
  close("the connection was closed in order to reconnect");
  if (monitors_peer()) retry_after(duration::zero());
}

void peer_link::flush() {
  if (stage_ == stage::idle && !queue_.empty()) begin_attempt();
  if (stage_ == stage::up) write();
}

void peer_link::write() {
  while (!queue_.empty() && !is_blocked_ && failed_write_ == 0 && !renews_login()) {
    if (rejects_front_call()) continue;
    std::array<iovec, frames_in_a_write> parts;
    std::size_t count = 0;
    std::size_t skip = front_written_;
    for (auto it = queue_.begin(); it != queue_.end() && count < parts.size(); ++it, skip = 0) {
      if (it->is_call && !connection_->versions().supports(it->frame)) break;
      parts[count++] = {it->frame.data() + skip, it->frame.size() - skip};
    }
    const auto outcome = connection_->write({parts.data(), count});
    if (outcome.what == io_result::state::some) written(outcome.bytes);
    is_blocked_ = outcome.what == io_result::state::full;
    if (outcome.what != io_result::state::failed) continue;
    failed_write_ = outcome.error;
    table_.take_turn_later(*this);
  }
}

// The peer would close the connection, which would fail the other calls too.
bool peer_link::rejects_front_call() {
  const auto& front = queue_.front();
  if (!front.is_call || connection_->versions().supports(front.frame)) return false;
  const auto rejected = calls_.begin() + static_cast<std::ptrdiff_t>(calls_given_);
  table_.fail_later(
      std::move(rejected->done),
      fail(errc::unreachable,
           fmt::format("node {} does not support the request's API version; upgrade it", to_.id.value())));
  calls_.erase(rejected);
  queued_bytes_ -= front.frame.size();
  queue_.pop_front();
  return true;
}

// A login that has ended may be renewed, too, so a link that sends nothing needs no timer.
bool peer_link::renews_login() {
  const auto lasts = connection_->login_lasts();
  if (lasts <= duration::zero() || front_written_ != 0 || table_.now() < logged_in_at_ + lasts / 4 * 3) return false;
  logged_in_at_ = table_.now();
  connection_->renew_login();
  return is_blocked_ = true;
}

void peer_link::written(std::size_t bytes) {
  while (bytes != 0) {
    auto& front = queue_.front();
    if (front_written_ == 0 && front.is_call) ++calls_given_;
    const std::size_t step = std::min(bytes, front.frame.size() - front_written_);
    bytes -= step;
    front_written_ += step;
    if (front_written_ < front.frame.size()) return;
    queued_bytes_ -= front.frame.size();
    front_written_ = 0;
    queue_.pop_front();
  }
}

void peer_link::on_writable() {
  is_blocked_ = false;
  table_.flush_later(*this);
}

// ---- what comes back

void peer_link::on_answer(std::shared_ptr<buffer> frame) {
  const auto id = frame->size() < sizeof last_correlation_id_ ? 0 : load_be<std::int32_t>(frame->data());
  static const auto message_key = protocol::peer_message{}.api_key;
  if (is_quorum() && id >> 16 == message_key) {
    connection_->allow_any_size();
    return table_.deliver(to_, std::move(frame));
  }
  const auto given_end = calls_.begin() + static_cast<std::ptrdiff_t>(calls_given_);
  const auto found = std::find_if(calls_.begin(), given_end, [id](const auto& c) { return c.correlation_id == id; });
  if (id == broker::reply::refusal_id) return on_end(EACCES, refusal_in(*frame));
  if (found == given_end) return on_end(0, fmt::format("received a response with unexpected correlation ID {}", id));
  auto done = std::move(found->done);
  calls_.erase(found);
  --calls_given_;
  done(std::move(frame));
}

void peer_link::on_more_to_read() {
  has_more_to_read_ = true;
  table_.take_turn_later(*this);
}

void peer_link::take_turn() {
  if (const int error = std::exchange(failed_connect_, 0); error != 0 && stage_ == stage::connecting) {
    return connect_failed(error, std::strerror(error));
  }
  if (const int error = std::exchange(failed_write_, 0); error != 0 && stage_ == stage::up) {
    return on_end(error, std::strerror(error));
  }
  if (std::exchange(has_more_to_read_, false) && stage_ == stage::up) connection_->read();
}

// ---- the end

void peer_link::drop_all(const std::string& why) {
  const auto text = fmt::format("node {} at {}:{}: {}", to_.id.value(), to_.host, to_.port, why);
  for (auto& c : calls_) {
    const auto code = calls_given_ != 0 ? errc::closed : errc::unreachable;
    if (calls_given_ != 0) --calls_given_;
    table_.fail_later(std::move(c.done), fail(code, text));
  }
  calls_.clear();
  queue_.clear();
  queued_bytes_ = front_written_ = 0;
}

void peer_link::drop_connection() noexcept {
  stage_ = stage::idle;
  is_blocked_ = has_more_to_read_ = false;
  failed_write_ = failed_connect_ = 0;
  if (!connection_) return;
  connection_->close();
  table_.bury_later(std::move(connection_));
}

void peer_link::close(const std::string& why) {
  table_.timers().cancel(timer_);
  drop_connection();
  drop_all(why);
}

}  // namespace jackdaw::net
