#include "peer_link.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "peer_links.hpp"
#include "peer_ping.hpp"

namespace jackdaw::net {

namespace {

using std::chrono::milliseconds;

// Something to send is worth another attempt after this.
constexpr duration soonest_again = milliseconds(50);

constexpr const char* lane_name(broker::peer_lane lane) noexcept {
  switch (lane) {
    case broker::peer_lane::quorum: return "quorum";
    case broker::peer_lane::forward: return "forward";
    case broker::peer_lane::replication: return "replication";
    case broker::peer_lane::relay: return "relay";
    case broker::peer_lane::console: return "console";
    case broker::peer_lane::console_fetch: return "console_fetch";
  }
  std::unreachable();
}

}  // namespace

peer_link::peer_link(peer_links& table, broker::peer_address to, broker::peer_lane lane)
    : table_(table), to_(std::move(to)), lane_(lane), status_log_(to_, table.refusals()) {}

// ---- what is to be sent

bool peer_link::may_queue(std::size_t bytes) const noexcept {
  if (stage_ == stage::idle && table_.now() < failed_at_ + soonest_again) return false;
  return !requests_.has_frames() || requests_.frame_bytes() + bytes <= table_.options().queue_bytes_max;
}

void peer_link::send(const broker::peer_address& to, std::vector<std::byte> frame) {
  use_address(to);
  used_at_ = table_.now();
  if (!may_queue(frame.size())) return;
  requests_.send(std::move(frame));
  table_.flush_later(*this);
}

void peer_link::call(const broker::peer_address& to, std::vector<std::byte> frame,
                     broker::environment::answer_function done) {
  use_address(to);
  used_at_ = table_.now();
  if (!may_queue(frame.size())) {
    return table_.fail_later(
        std::move(done),
        fail(errc::unreachable, fmt::format("node {} at {}:{} is unreachable, or its request queue is full",
                                            to_.id.value(), to_.host, to_.port)));
  }
  requests_.call(std::move(frame), std::move(done));
  table_.flush_later(*this);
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
  if (!is_same_place) working_address_.reset();
  presence_ = presence::unknown;
  failures_ = short_lives_ = 0;
  failure_backoff_.reset();
  short_life_backoff_.reset();
  failed_at_ = time_point::min();
}

void peer_link::renew() {
  if (stage_ == stage::up) replace_connection("the connection was closed in order to reconnect");
}

void peer_link::replace_connection(const std::string& why) {
  close(why);
  if (monitors_peer()) retry_after(duration::zero());
}

void peer_link::flush() {
  if (stage_ == stage::idle && requests_.has_frames()) begin_attempt();
  if (stage_ != stage::up) return;
  if (requests_.has_frames() && watchdog_.on_request(table_.now(), connection_->received_bytes())) schedule_check();
  if (const auto failure = connection_->flush()) {
    failed_write_ = failure->error != 0 ? failure->error : EPIPE;
    table_.take_turn_later(*this);
  }
}

void peer_link::on_unsupported(request_queue::done_function done) {
  table_.fail_later(std::move(done), fail(errc::unreachable,
                                          fmt::format("node {} does not support the request's API version; upgrade it",
                                                      to_.id.value())));
}

void peer_link::on_writable() { table_.flush_later(*this); }

// ---- what comes back

void peer_link::schedule_check() {
  table_.timers().cancel(timer_);
  timer_ = table_.timers().schedule(watchdog_.next_check(), [this] { check_connection(); });
}

void peer_link::check_connection() {
  const auto timeout_ms = watchdog_.timeout() / milliseconds(1);
  const auto action = watchdog_.check(table_.now(), connection_->received_bytes(), requests_.call_count() != 0);
  if (action == peer_watchdog::action::replace) {
    log_of(log_component::nodes)
        .warn(
            "Connection to node timed out (node={} address={}:{} lane={} timeout_ms={}): no response to a ping; "
            "reconnecting. If this recurs, check that node's load, and firewalls or proxies between the nodes",
            to_.id.value(), to_.host, to_.port, lane_name(lane_), timeout_ms);
    return replace_connection("the connection stopped responding");
  }
  if (action == peer_watchdog::action::ping) {
    requests_.send(make_ping());
    table_.flush_later(*this);
  }
  schedule_check();
}

// Besides responses, a node sends pongs, quorum messages, and the reason why it rejects this node.
bool peer_link::admit(std::shared_ptr<buffer>& frame) {
  if (stage_ != stage::up || frame->size() < sizeof(std::int32_t)) return true;
  const auto id = load_be<std::int32_t>(frame->data());
  if (id == ping_correlation_id) return false;
  static const auto message_key = protocol::peer_message{}.api_key;
  if (is_quorum() && id >> 16 == message_key) {
    connection_->allow_any_size();
    table_.deliver(to_, std::move(frame));
    return false;
  }
  if (id == broker::reply::refusal_id) on_end(EACCES, refusal_in(*frame));
  return id != broker::reply::refusal_id;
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
  requests_.drop_frames();
  while (requests_.call_count() != 0) {
    const auto code = requests_.has_sent_calls() ? errc::closed : errc::unreachable;
    table_.fail_later(requests_.take_oldest_call(), fail(code, text));
  }
}

void peer_link::drop_connection() noexcept {
  table_.timers().cancel(timer_);
  stage_ = stage::idle;
  has_more_to_read_ = false;
  failed_write_ = failed_connect_ = 0;
  if (!connection_) return;
  connection_->close();
  table_.bury_later(std::move(connection_));
}

void peer_link::close(const std::string& why) {
  drop_connection();
  drop_all(why);
}

}  // namespace jackdaw::net
