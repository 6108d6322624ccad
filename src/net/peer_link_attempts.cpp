// A link's attempts to connect, and what they tell of the other node.
#include <cerrno>
#include <cstring>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/net/log.hpp"
#include "peer_entry.hpp"
#include "peer_link.hpp"
#include "peer_links.hpp"
#include "peer_ping.hpp"

namespace jackdaw::net {
namespace {

using std::chrono::milliseconds;

// Plus two round trips. Without a response by then, the host is suspected, and the attempt continues.
constexpr duration local_response_timeout = milliseconds(200);
// The kernel resends the SYN after one second, and next after two more. A new attempt finds a restored network sooner.
constexpr duration connect_timeout = milliseconds(1800);
constexpr duration syn_retransmission = milliseconds(1000);
// For each step after TCP has connected: TLS, ApiVersions and each SASL exchange. Doubles with each failed attempt.
constexpr backoff handshake_step_timeout{std::chrono::seconds(3), std::chrono::seconds(10)};
// A timer that comes so late says that this process stood still, not that the other node is silent.
constexpr duration late_wake = milliseconds(100);
// A connection that ended sooner than this after it began isn't made again at once: the node may refuse this one.
constexpr duration short_life = milliseconds(1000);
constexpr duration wanted_for = std::chrono::minutes(1);
// Attempts in a row, a few seconds together, after which a node that was never there is missed: some start late.
constexpr std::uint32_t failures_until_missed = 8;
// Covers the default replica.fetch.response.max.bytes.
constexpr std::uint32_t trusted_response_bytes = 12 * 1024 * 1024;

// Nobody is there, as far as the network can say. Others are troubles of this node.
bool means_dead(int error) noexcept {
  return error == ECONNREFUSED || error == EHOSTUNREACH || error == ENETUNREACH || error == EHOSTDOWN ||
         error == ETIMEDOUT || error == ECONNRESET;
}

}  // namespace

void peer_link::begin_attempt() {
  table_.timers().cancel(timer_);
  stage_ = stage::looking_up;
  is_known_dead_ = true;
  attempt_failures_ = {};
  table_.names().find(to_.host, table_.now(), [this, attempt = ++attempt_](const auto& found) {
    if (attempt == attempt_ && stage_ == stage::looking_up) addresses_found(found);
  });
}

void peer_link::addresses_found(const result<std::vector<ip_address>>& found) {
  stage_ = stage::connecting;
  if (!found || found->empty()) {
    is_known_dead_ = false;
    return attempt_failed(found ? "cannot resolve the host name" : found.error().detail);
  }
  addresses_ = *found;
  next_address_ = addresses_.size();
  auto how = security_at(table_.options(), to_, lane_, was_refused_);
  if (!how) return connect_failed(0, how.error().detail);
  security_ = std::move(*how);
  is_login_old_ = false;
  next_address_ = 0;
  connect_to_next();
}

bool peer_link::verifies_identity() const { return to_.id != broker_id{} && !table_.cluster_id().empty(); }

void peer_link::connect_to_next() {
  const auto& ip = addresses_[next_address_++];
  int error = 0;
  outbound_options how{table_.scratch(), table_.options().answer_bytes_max, trusted_response_bytes, "node"};
  how.is_in_order = false;
  if (verifies_identity()) how.versions = identity_request({table_.cluster_id(), to_.id});
  connect_started_ = table_.now();
  connection_ = outbound_connection::open(table_.sockets(), {ip, to_.port, &to_.host, security_.tls}, how, *this,
                                          requests_, error);
  if (connection_) return watch_attempt(local_response_timeout + 2 * round_trip_, &peer_link::on_no_response);
  failed_connect_ = error;
  table_.take_turn_later(*this);
}

void peer_link::connect_failed(int error, const std::string& why) {
  const bool is_wrong_peer = error == wrong_peer_error;
  if (is_quorum() || error == EACCES || is_wrong_peer)
    status_log_.add_refusal(is_wrong_peer ? EACCES : error, why, false, table_.now());
  if (attempt_failures_.add(error, why, addresses_[next_address_ - 1] == working_address_)) {
    is_known_dead_ = is_known_dead_ && means_dead(error);
    was_rejected_ = was_rejected_ || (!means_dead(error) && !is_wrong_peer);
  }
  drop_connection();
  stage_ = stage::connecting;
  if (next_address_ < addresses_.size()) return connect_to_next();
  const auto failures = std::exchange(attempt_failures_, {});
  is_known_dead_ = is_known_dead_ && failures.has_evidence();
  attempt_failed(failures.why(), failures.is_refused());
}

void peer_link::attempt_failed(const std::string& why, bool is_refused) {
  drop_connection();
  failed_at_ = table_.now();
  ++failures_;
  if (std::exchange(was_rejected_, false)) was_refused_ = !was_refused_;
  if (is_known_dead_) report_peer_down(why, is_refused);
  if (monitors_peer() && failures_ == failures_until_missed && connected_at_ == time_point{})
    status_log_.add_absence(why);
  drop_all(why);
  // The listener of a dying process may still have accepted the first attempt.
  const bool may_be_dying = failures_ == 1 && presence_ == presence::up;
  const duration pause = failure_backoff_.next();
  if (monitors_peer()) retry_after(may_be_dying ? duration::zero() : pause);
}

void peer_link::watch_attempt(duration timeout, void (peer_link::*expired)()) {
  const time_point due = table_.now() + timeout;
  timer_ = table_.timers().schedule(due, [this, due, timeout, expired] {
    table_.now() - due > late_wake ? watch_attempt(timeout, expired) : (this->*expired)();
  });
}

void peer_link::on_no_response() {
  // An address that never worked may be the wrong one of several.
  const bool is_telling = presence_ == presence::up || addresses_.size() == 1;
  if (is_telling && is_known_dead_) report_peer_down("timed out waiting for a response", false);
  watch_attempt(connect_timeout, &peer_link::on_timeout);
}

void peer_link::on_timeout() { connect_failed(ETIMEDOUT, std::strerror(ETIMEDOUT)); }

void peer_link::retry_after(duration pause) {
  if (table_.now() >= used_at_ + wanted_for) return;
  table_.timers().cancel(timer_);
  timer_ = table_.timers().schedule(table_.now() + pause, [this] {
    if (stage_ == stage::idle) begin_attempt();
  });
}

void peer_link::on_progress() {
  is_known_dead_ = false;
  table_.timers().cancel(timer_);
  // A connect that needed a second SYN shows the length of an outage, not the round trip time. Counting it would extend
  // later attempts into the kernel's backoff.
  const time_point started = std::exchange(connect_started_, {});
  if (started != time_point{} && table_.now() - started < syn_retransmission) round_trip_ = table_.now() - started;
  watch_attempt(handshake_step_timeout.after(failures_ + 1), &peer_link::on_timeout);
}

void peer_link::on_connected() {
  stage_ = stage::up;
  connected_at_ = logged_in_at_ = table_.now();
  failures_ = 0;
  failure_backoff_.reset();
  was_rejected_ = false;
  std::swap(addresses_.front(), addresses_[next_address_ - 1]);
  working_address_ = addresses_.front();
  tell_up();
  watchdog_.on_connected(table_.now(), connection_->received_bytes(), round_trip_);
  schedule_check();
  // After a first ping, the peer also acknowledges the bytes of a large request. Without the identity check, the first
  // request must be one by which the peer recognizes a node (node_claim.hpp).
  if (verifies_identity()) requests_.send_first(make_ping());
  table_.flush_later(*this);
}

void peer_link::on_end(int error, const std::string& why) {
  if (stage_ == stage::connecting) return connect_failed(error, why);
  JD_ASSERT(stage_ == stage::up, static_cast<int>(stage_));
  log_of(log_component::nodes)
      .debug("Connection to node closed (node={} address={}:{}): {}", to_.id.value(), to_.host, to_.port, why);
  const bool lasted = table_.now() - connected_at_ >= short_life;
  short_lives_ = lasted ? 0 : short_lives_ + 1;
  if (lasted) short_life_backoff_.reset();
  if (lasted) status_log_.reset_refusals();
  if (!lasted && error != 0 && is_quorum()) status_log_.add_refusal(error, why, true, table_.now());
  drop_connection();
  drop_all(why);
  if (!monitors_peer()) return;
  if (short_lives_ > 1) {
    failed_at_ = table_.now();
    return retry_after(short_life_backoff_.next());
  }
  if (is_login_old_) return begin_attempt();
  // Where it just was: whether its name still leads there can wait.
  stage_ = stage::connecting;
  is_known_dead_ = true;
  attempt_failures_ = {};
  addresses_.resize(1);
  next_address_ = 0;
  connect_to_next();
}

void peer_link::tell_up() {
  if (!monitors_peer()) return;
  status_log_.add_return();
  presence_ = presence::up;
  table_.tell_presence_later(to_.id, &request_handler::on_peer_up);
}

void peer_link::report_peer_down(const std::string& why, bool is_refused) {
  const auto found = is_refused ? presence::down : presence::silent;
  if (!monitors_peer() || presence_ == found || presence_ == presence::down) return;
  if (presence_ != presence::silent) status_log_.add_loss(why, presence_ == presence::up);
  presence_ = found;
  table_.tell_presence_later(to_.id, is_refused ? &request_handler::on_peer_down : &request_handler::on_peer_silent);
}

}  // namespace jackdaw::net
