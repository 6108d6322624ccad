// Accepts connections, on shard 0's thread, and gives each to the shard that has fewest.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "accepted_socket.hpp"
#include "admission.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/net/options.hpp"
#include "listening_socket.hpp"
#include "log_limiter.hpp"

namespace jackdaw::net {

class shard_thread;

// Counts what is open; all functions on shard 0's thread. While there may be no more connections, new ones wait in the
// kernel's backlog: nothing is accepted only to be closed, except what one address has too much of. The inter-broker
// listener of a cluster is an exception (connection_acceptor_provisional.cpp).
class connection_acceptor {
 public:
  connection_acceptor(shard_thread& home, std::size_t shard_count, const admission::limits& limits);
  ~connection_acceptor();

  // Starts accepting on sockets that listen already.
  void open(std::vector<bound_listener> listeners);
  void close();
  // From now on; who is connected stays so.
  void set_limits(const admission::limits& limits);
  // How long somebody has waited at a listener, by its number, while limits allowed no more connections.
  std::map<std::uint16_t, duration> waits() const;
  // A connection that was given to `shard` is closed.
  void on_closed(shard_id shard, std::uint64_t serial, const ip_address& ip, listener_use use);
  // The connection is another node's, and no longer counts toward the limits.
  void on_node_identified(std::uint64_t serial, const ip_address& ip, listener_use use);

  // The descriptors of the process ran out, or the limits say no: tries again later.
  void pause_until(time_point when);

 private:
  class listener;
  enum class line : std::uint8_t { accept_failed, too_many_of_ip, too_fast_of_ip, full, count };

  // By a limit for one address.
  struct rejection {
    duration delay{};  // nonzero if the limit is the connection rate
  };
  struct provisional {
    ip_address ip;
    std::string peer;
    shard_id shard{};
    std::optional<rejection> why{};
    timer_queue::handle timer{};
  };
  using provisionals = std::map<std::uint64_t, provisional>;  // by serial

  enum class outcome : std::uint8_t { more, nobody, not_now };
  // `more`: there may be another; `not_now`: accept_everywhere() will go on.
  outcome accept_one(int listening, const listener& at);
  outcome on_accept_failed(int error);
  // Counts a connection toward the limits, unless it is rejected.
  std::optional<rejection> count(const ip_address& ip, listener_use use);
  void log_rejection(const ip_address& ip, const std::string& peer, rejection why);
  void refuse_later(accepted_socket socket, duration delay);
  bool may_accept(listener_use use, bool has_caller);
  bool has_descriptor(listener_use use, bool has_caller);
  shard_id hand_over(accepted_socket socket);
  void make_room_for_broker();
  bool allow(line kind, std::uint64_t& left_out);
  // In the next batch.
  void resume_accepting(listener& l);
  void accept_everywhere();
  shard_id pick_shard();

  // connection_acceptor_provisional.cpp
  void accept_provisionally(accepted_socket socket, std::optional<rejection> why);
  void admit_queued();
  void reject_unless_node(std::uint64_t serial, provisional entry, rejection why);
  void evict(std::uint64_t serial);
  provisional take_provisional(provisionals& from, std::uint64_t serial);
  void set_slot(shard_id shard, std::uint64_t serial, slot_state slot);
  void release(std::uint64_t serial, const ip_address& ip);

  shard_thread& shard_;
  admission admission_;
  std::vector<std::uint32_t> load_;     // open connections by shard
  std::vector<std::uint32_t> clients_;  // of those, the ones at listeners for clients
  std::size_t next_shard_ = 0;
  std::uint64_t last_serial_ = 0;
  // An open connection is counted by admission_ or is in one of these three.
  provisionals queued_;
  provisionals rejected_;
  std::set<std::uint64_t> uncounted_;                          // nodes, and evicted connections until they have closed
  std::optional<std::pair<std::uint16_t, time_point>> queue_;  // the listener of queued_, and when the queue formed
  std::map<std::uint16_t, duration> queue_waits_;
  std::vector<std::unique_ptr<listener>> listeners_;
  bool is_paused_ = false;
  timer_queue::handle pause_end_;
  bool is_full_ = false;
  std::size_t refused_later_ = 0;  // connections that wait to be refused
  log_limiter<static_cast<std::size_t>(line::count)> limiter_;
};

}  // namespace jackdaw::net
