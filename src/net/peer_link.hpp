// The way from one shard to another node by one lane: what waits to be sent, who waits for an answer, when to connect,
// and whether the node is there at all. Lives on the shard's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "connect_failures.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/broker/environment.hpp"
#include "jackdaw/net/options.hpp"
#include "outbound_connection.hpp"
#include "peer_status_log.hpp"
#include "peer_watchdog.hpp"

namespace jackdaw::net {

class peer_links;

//   idle --something to send--> looking_up --its addresses--> connecting --connected--> up
//   connecting --refused, out of reach, too late--> connecting (its next address); after the last: idle
//   up --ended by the other side, or stops responding (peer_watchdog.hpp)--> idle
//   any --another address is given--> idle
// On the quorum's lane an idle link goes on by itself: at once after a connection that had lasted, else after a pause
// that doubles from 20 ms to about a second. It stops when nothing was to be sent for a minute. On other lanes it waits
// for something to send. What is sent soon after an attempt that failed is not worth another one.
//
// While there is no connection (quorum's lane only) a node is down if all that can be heard at its address is a
// refusal, and silent if nobody answers there. That ends when there is a connection again.
class peer_link final : outbound_connection::user {
 public:
  peer_link(peer_links& table, broker::peer_address to, broker::peer_lane lane);

  void send(const broker::peer_address& to, std::vector<std::byte> frame);
  void call(const broker::peer_address& to, std::vector<std::byte> frame, broker::environment::answer_function done);
  // Whether the link is up. If not, it connects although nothing is queued.
  bool connect(const broker::peer_address& to);
  // Ends the connection if it is up. What is sent next goes by another one.
  void renew();
  // At the end of a batch: connects, or writes what is queued.
  void flush();
  // Goes on with what the last batch left.
  void take_turn();
  // The connection ends, and what is queued goes; whoever waits is told why.
  void close(const std::string& why);
  std::size_t held_bytes() const noexcept {
    return requests_.frame_bytes() + (connection_ ? connection_->held_bytes() : 0);
  }

 private:
  friend class peer_links;
  enum class stage : std::uint8_t { idle, looking_up, connecting, up };
  enum class presence : std::uint8_t { unknown, up, silent, down };

  // outbound_connection::user
  void on_progress() override;
  result<void> verify_peer(bytes_view response) override;
  std::shared_ptr<sasl_login> make_login() override;
  bool defer_sasl_step(const std::shared_ptr<sasl_login>& login, const std::shared_ptr<buffer>& response) override;
  bool needs_reauthentication() override;
  void on_connected() override;
  void on_unsupported(request_queue::done_function done) override;
  bool admit(std::shared_ptr<buffer>& frame) override;
  void on_writable() override;
  void on_more_to_read() override;
  void on_failure(const connection_failure& failure) override;
  void on_sasl_failure(const login_refusal& refusal) override;

  bool is_quorum() const noexcept { return lane_ == broker::peer_lane::quorum; }
  // Whether the link reconnects by itself and reports if the node is up. A bootstrap address is no node.
  bool monitors_peer() const noexcept { return is_quorum() && to_.id != broker_id{}; }
  bool may_queue(std::size_t bytes) const noexcept;
  // A bootstrap server's ID is unknown. It checks the cluster ID in each message instead.
  bool verifies_identity() const;
  void use_address(const broker::peer_address& to);
  // up
  void schedule_check();
  void check_connection();
  void replace_connection(const std::string& why);
  // connecting
  void begin_attempt();
  void addresses_found(const result<std::vector<ip_address>>& found);
  void connect_to_next();
  void connect_failed(int error, const std::string& why);
  // `is_refused`: its host answered at the last address, and nobody listens there.
  void attempt_failed(const std::string& why, bool is_refused = false);
  // After `timeout`, calls `expired`, unless this process was paused.
  void watch_attempt(duration timeout, void (peer_link::*expired)());
  void on_no_response();
  void on_timeout();
  void retry_after(duration pause);
  void tell_up();
  void report_peer_down(const std::string& why, bool is_refused);
  // `error` is an errno, or 0 if the peer closed the connection or violated the protocol.
  void on_end(int error, const std::string& why);
  // Whoever waits is told; what is queued is dropped.
  void drop_all(const std::string& why);
  void drop_connection() noexcept;

  peer_links& table_;
  broker::peer_address to_;
  broker::peer_lane lane_;
  stage stage_ = stage::idle;
  presence presence_ = presence::unknown;
  peer_security security_;                           // of the last attempt
  bool is_login_old_ = false;                        // to_ has changed since
  bool was_refused_ = false;                         // changes with each attempt that reached the node in vain
  std::unique_ptr<outbound_connection> connection_;  // while connecting and up
  request_queue requests_;
  std::vector<ip_address> addresses_;          // of to_.host, the one that worked last first
  std::optional<ip_address> working_address_;  // of the last connection
  connect_failures attempt_failures_;
  std::size_t next_address_ = 0;
  std::uint64_t attempt_ = 0;    // a look-up that was for an earlier one is late
  bool was_rejected_ = false;    // in this attempt
  bool is_known_dead_ = true;    // of this attempt: every failure so far says so
  timer_queue::handle timer_{};  // the attempt's, the next attempt's, or the watchdog's
  std::uint32_t failures_ = 0;   // attempts in a row
  std::uint32_t short_lives_ = 0;
  backoff failure_backoff_{std::chrono::milliseconds(20), std::chrono::milliseconds(1280)};
  backoff short_life_backoff_ = failure_backoff_;
  peer_watchdog watchdog_;
  peer_status_log status_log_;    // on other lanes only of refused logins
  time_point connect_started_{};  // zero once TCP has connected
  duration round_trip_{};         // of the last TCP handshake
  time_point connected_at_{};
  time_point logged_in_at_{};
  time_point failed_at_ = time_point::min();
  time_point used_at_{};
  bool has_more_to_read_ = false;
  int failed_write_ = 0;  // the errno
  int failed_connect_ = 0;
  bool is_in_flush_list_ = false;
  bool is_in_turn_list_ = false;
};

}  // namespace jackdaw::net
