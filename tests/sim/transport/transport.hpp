// One shard's connections to other nodes: the product's net::peer_links on simulated sockets and DNS.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/net/request_handler.hpp"
#include "net/peer_links.hpp"

namespace jackdaw::sim {

class sim_environment;
class sim_node;
class sim_socket;

class transport final : net::request_handler {
 public:
  transport(sim_node& node, sim_environment& environment, shard_id shard);

  // The transport whose batch is running. The replaced system calls have no other context.
  static transport& current();

  bool is_host_up = true;  // false: peers do not notice that its sockets close

  net::peer_links& links() noexcept { return links_; }
  // Precedes every request, so that checkers and injected bugs see its address.
  void before_send(const broker::peer_address& to, broker::peer_lane lane);
  void begin_batch(now_t now);
  void take_turns() { links_.take_turns(); }
  // Returns whether work is left for another batch.
  bool end_batch();
  void run_timers(time_point now) { timers_.run_due(now); }
  time_point next_timer() const noexcept { return timers_.next(); }

  // ---- for sockets
  sim_node& node() noexcept { return node_; }
  sim_environment& environment() noexcept { return environment_; }
  int add_socket(sim_socket& socket) { return sockets_.emplace(++last_descriptor_, &socket).first->first; }
  void remove_socket(int descriptor) { sockets_.erase(descriptor); }
  sim_socket& socket_of(int descriptor) { return *sockets_.at(descriptor); }

 private:
  void on_peer_up(broker_id id, now_t now) override { shard().on_peer_up(id, now); }
  void on_peer_down(broker_id id, now_t now) override { shard().on_peer_down(id, now); }
  void on_peer_silent(broker_id id, now_t now) override { shard().on_peer_silent(id, now); }
  void on_peer_frame(const broker::peer_address& from, std::shared_ptr<buffer> frame, now_t now) override {
    shard().on_peer_frame(from, std::move(frame), now);
  }
  std::string_view cluster_id() const override;

  // Incoming connections and batches are driven by sim_node and sim_environment.
  void open_connection(broker::connection_info, now_t) override {}
  void close_connection(broker::connection_id, now_t) override {}
  void handle(broker::connection_id, std::shared_ptr<buffer>, broker::reply_sink, now_t) override {}
  void run(unique_function<void(broker::shard&)>&) override {}
  void set_now(now_t) override {}
  void on_wake(now_t) override {}
  void end_of_batch(now_t) override {}

  broker::shard& shard();
  void look_up(unique_function<void()> work, unique_function<void()> done);

  sim_node& node_;
  sim_environment& environment_;
  shard_id shard_;
  std::map<int, sim_socket*> sockets_;
  int last_descriptor_ = 0;
  std::string last_bootstrap_host_;
  timer_queue timers_;
  net::socket_set socket_set_{nullptr};  // only passed through
  net::peer_links links_;
};

}  // namespace jackdaw::sim
