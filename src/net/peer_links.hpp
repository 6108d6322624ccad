// All that a shard says to other nodes: one link for each node and lane, made when it is first used.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/broker/environment.hpp"
#include "jackdaw/net/options.hpp"
#include "jackdaw/net/request_handler.hpp"
#include "peer_knock.hpp"
#include "peer_link.hpp"
#include "peer_names.hpp"
#include "socket_set.hpp"

namespace jackdaw::net {

class source_link;
class source_setup;

// On its shard's thread. Nothing is told to anybody inside send, call and flush: that waits for the next batch.
class peer_links {
 public:
  using answer_function = broker::environment::answer_function;

  peer_links(const peer_options& options, socket_set& sockets, timer_queue& timers, request_handler& handler,
             peer_names::run_function run_on_worker);
  ~peer_links();

  // Before anything else in a batch.
  void set_now(now_t now) noexcept { now_ = now; }
  // As environment::send_to_peer and call_peer.
  void send(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame);
  void call(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame, answer_function done);

  // As environment::renew_connection.
  void renew(broker_id peer, broker::peer_lane lane);

  // As environment::expect_shutdown.
  void expect_shutdown(broker_id peer);

  // As environment::connect_peer and probe_host.
  bool connect(const broker::peer_address& to, broker::peer_lane lane) {
    return !is_closed_ && link_to(to, lane).connect(to);
  }
  void knock(const broker::peer_address& to, duration timeout, peer_knock::done_function done);

  // As environment::connect_source. Sources with TLS or an OAuth token endpoint need a setup, which outlives this.
  std::shared_ptr<broker::source_connection> connect_source(const broker::source_address& to);
  void set_source_setup(source_setup& setup) noexcept { source_setup_ = &setup; }

  // What was left for this batch.
  bool has_turns() const noexcept { return !turns_.empty() || !notifications_.empty(); }
  void take_turns();
  // Puts what was queued on the sockets.
  void flush();
  // At the very end of a batch, when no event names a closed connection any more.
  void destroy_ended() noexcept;
  // At the end: whoever waits is told, now; whoever calls after that is dropped.
  void close();
  // What waits to be sent, and answers that are half there.
  std::size_t held_bytes() const noexcept;

  // For links.
  const peer_options& options() const noexcept { return options_; }
  std::string_view cluster_id() const { return handler_.cluster_id(); }
  time_point now() const noexcept { return now_.steady; }
  timestamp_ms wall_clock() const noexcept { return now_.wall; }
  socket_set& sockets() noexcept { return sockets_; }
  timer_queue& timers() noexcept { return timers_; }
  peer_names& names() noexcept { return names_; }
  peer_names& source_names() noexcept { return source_setup_ != nullptr ? source_names_ : names_; }
  source_setup* setup() const noexcept { return source_setup_; }  // null in the simulator
  logged_refusals& refusals() const noexcept { return *options_.refusals; }
  mutable_bytes scratch() noexcept { return scratch_.span(); }
  // Takes a copy of the address, which the handler may change.
  void deliver(broker::peer_address link, std::shared_ptr<buffer> frame) {
    handler_.on_peer_frame(link, std::move(frame), now_);
  }
  void flush_later(peer_link& link);
  void take_turn_later(peer_link& link);
  void tell_later(unique_function<void()> what) { notifications_.push_back(std::move(what)); }
  void fail_later(answer_function done, error why);
  using presence_function = void (request_handler::*)(broker_id, now_t);
  void tell_presence_later(broker_id id, presence_function what);
  // Forgets it, and runs `then` in the next batch.
  void knock_ended(const peer_knock& it, unique_function<void()> then);
  void forget_source(const source_link& link);
  void bury_later(std::unique_ptr<outbound_connection> closed) { closed_.push_back(std::move(closed)); }

 private:
  struct link_key {
    broker_id node;
    broker::peer_lane lane;
    std::int32_t slot = 0;  // distinguishes the links to unknown nodes
    auto operator<=>(const link_key&) const = default;
  };

  std::int32_t slot_of(const broker::peer_address& to, broker::peer_lane lane) const;
  peer_link& link_to(const broker::peer_address& to, broker::peer_lane lane);

  peer_options options_;
  socket_set& sockets_;
  timer_queue& timers_;
  request_handler& handler_;
  peer_names names_;
  peer_names source_names_;
  now_t now_;
  buffer scratch_;  // made with the first link
  std::map<link_key, std::unique_ptr<peer_link>> links_;
  std::vector<std::unique_ptr<peer_knock>> knocks_;    // under way
  std::vector<std::shared_ptr<source_link>> sources_;  // until their users destroy them
  source_setup* source_setup_ = nullptr;
  std::vector<peer_link*> flushes_;
  std::vector<peer_link*> turns_;
  std::vector<unique_function<void()>> notifications_;
  std::vector<std::unique_ptr<outbound_connection>> closed_;  // until the batch ends
  bool is_closed_ = false;
};

}  // namespace jackdaw::net
