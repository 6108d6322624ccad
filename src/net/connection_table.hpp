// The connections of one shard, and what they share: the scratch area that is received into, the memory budgets, the
// list of idle ones, and who has something to do in this batch.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <map>
#include "connection.hpp"
#include "handshake_queue.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/broker/environment.hpp"
#include "jackdaw/net/options.hpp"
#include "jackdaw/net/request_handler.hpp"
#include "log_limiter.hpp"
#include "memory_budgets.hpp"
#include "socket_set.hpp"

namespace jackdaw::net {

class connection_table {
 public:
  // What a table needs to give connections their ids and names.
  struct identity {
    shard_id shard;
    std::uint32_t shard_count = 1;
    std::vector<listener_options> listeners;
  };
  // Hears of each connection that closed.
  using closed_sink = unique_function<void(const accepted_socket&)>;

  connection_table(identity self, const connection_options& options, socket_set& sockets, timer_queue& timers,
                   request_handler& handler, closed_sink on_closed, handshake_queue::run_function run_on_worker);
  ~connection_table();

  // Before anything else in a batch.
  void set_now(now_t now) noexcept {
    now_ = now;
    batch_received_bytes_ = 0;
  }
  void adopt(accepted_socket socket);
  // The acceptor's decision on a provisional connection.
  void set_slot(std::uint64_t serial, slot_state slot);
  // Before the first connection. `sink` is called for each node that is identified on an inter-broker listener.
  void set_node_sink(closed_sink sink) { on_node_ = std::move(sink); }
  // As environment::send_on_connection.
  void send(broker::connection_id id, bytes_view frame);
  // As environment::close_when_idle.
  void close_when_idle(const std::vector<broker::connection_id>& ids);

  // Connections that had more to read or send than one turn allows.
  bool has_turns() const noexcept { return !turns_.empty(); }
  void take_turns();
  // Sends what became ready. True if that closed connections: the handler has heard of it and may want more done.
  bool flush();
  // At the very end of a batch, when no event names a closed connection any more.
  void destroy_ended() noexcept;

  // Clients leave as soon as they have no question open; other nodes stay.
  void part_with_clients();
  bool has_clients() const noexcept;
  // Refuses new connections and new requests.
  void stop_reading();
  bool has_unsent() noexcept;
  void close_all(const std::string& why);
  void close_on_listener(const std::string& listener, const std::string& why);
  // Closes the connections on which nothing has happened for longest, `count` at most: those that were forgotten for
  // `idle_for`, or if that is zero, any at listeners for clients. `why` goes to the log.
  void make_room(std::size_t count, duration idle_for, std::string_view why);
  std::size_t size() const noexcept { return open_.size(); }
  const std::string& name_of_listener(std::size_t number) const { return self_.listeners[number].name; }
  broker::network_use use() const { return {received_bytes_, sent_bytes_, budgets_.use(), waiting_answers_}; }

  // For connections.
  // The handler hears of one that was greeted.
  void introduce(connection& c, std::string certificate_subject);
  const connection_options& options() const noexcept { return options_; }
  request_handler& handler() noexcept { return handler_; }
  mutable_bytes scratch() noexcept { return scratch_.span(); }
  now_t now() const noexcept { return now_; }
  void touch(connection& c) noexcept;
  void flush_later(connection& c);
  void take_turn_later(connection& c);
  void node_identified(const connection& c);

 private:
  friend struct connection_log_limiter;
  enum class line : std::uint8_t { protocol_error, failed, idle, stalled, gave_way, count };

  void close(connection& c, const std::string& why, bool is_protocol_error = false);
  void tell_fault(const connection& c, const std::string& why);
  void arm_idle_timer();
  void close_idle();
  void release_scratch_later();
  void watch_pressure();
  void close_stalled();
  void resume_waiting();
  // A line for the log, unless there were too many of its kind; `what` is as log_limiter::allow has it.
  void tell(line kind, const std::string& sentence, std::size_t what = 0);

  friend class connection;

  struct late_reply {
    reply_queue::ticket ticket;
    broker::answer_mark about;
    time_point ready;
  };

  identity self_;
  connection_options options_;
  socket_set& sockets_;
  timer_queue& timers_;
  request_handler& handler_;
  closed_sink on_closed_;
  closed_sink on_node_;
  now_t now_;
  memory_budgets budgets_;
  handshake_queue handshakes_;
  buffer scratch_;
  std::uint64_t release_scratch_at_ = large_allocation_bytes;  // of received and sent bytes
  std::uint64_t opened_ = 0;
  std::uint64_t received_bytes_ = 0;
  std::uint64_t sent_bytes_ = 0;
  std::uint64_t waiting_answers_ = 0;
  std::vector<late_reply> late_;  // of the connection that is being flushed
  std::size_t batch_received_bytes_ = 0;
  std::vector<std::unique_ptr<connection>> open_;
  std::vector<std::unique_ptr<connection>> closed_;                       // until the batch ends
  std::map<broker::connection_id, connection*> on_controller_listeners_;  // a subset of open_
  std::map<std::uint64_t, connection*> provisional_;                      // the same, by serial
  std::vector<connection*> flushes_;
  std::vector<connection*> turns_;
  bool closed_some_ = false;
  bool is_reading_ = true;
  idle_list idle_;
  bool idle_timer_armed_ = false;
  bool pressure_timer_armed_ = false;
};

// One per node.
struct connection_log_limiter {
  guarded<log_limiter<static_cast<std::size_t>(connection_table::line::count)>> lines;
};

}  // namespace jackdaw::net
