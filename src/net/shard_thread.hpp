// The thread of one shard: waits for sockets, messages and timers, feeds the handler, and sends what came of it.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <variant>
#include <vector>

#include "accepted_socket.hpp"
#include "batch_loop.hpp"
#include "inbox.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/broker/environment.hpp"
#include "jackdaw/disk/worker_pool.hpp"
#include "jackdaw/net/options.hpp"
#include "jackdaw/net/outlets.hpp"
#include "jackdaw/net/request_handler.hpp"

namespace jackdaw::net {

class connection_table;
class connection_acceptor;
class peer_links;
class source_credentials;

// Works in batches: whatever has happened by the time it looks, then handler.end_of_batch, then messages to other
// shards, then answers to clients. An idle thread sleeps without a timer.
//
// loop_pool chooses the thread for each batch, so "on this thread" means in a batch of this shard.
class shard_thread final : public broker::environment, private batch_loop::user {
 public:
  // `loops` and `workers` outlive it.
  shard_thread(shard_id id, loop_pool& loops, disk::worker_pools& workers, outlets out, clock_function clock);
  // The pool was not started, or is joined.
  ~shard_thread() override;
  shard_thread(const shard_thread&) = delete;
  shard_thread& operator=(const shard_thread&) = delete;

  // Before start: every shard of the process, by id, itself included; and what its connections need.
  void introduce(std::vector<shard_thread*> everybody);
  void serve(request_handler& handler, const connection_options& options, const peer_options& peers,
             std::vector<listener_options> listeners, unique_function<void(const accepted_socket&)> on_closed);
  // Before start, of the shard that accepts connections; for network().
  void set_connection_acceptor(const connection_acceptor& acceptor) noexcept { acceptor_ = &acceptor; }

  // Any thread: runs `task` on this one.
  void run_here(unique_function<void()> task);

  // On this thread only.
  now_t now() const noexcept { return now_; }
  batch_loop& loop() noexcept { return loop_; }
  timer_queue& timers() noexcept { return timers_; }
  request_handler& handler() noexcept { return *handler_; }
  // The same as run_here of another shard, but in one bundle with what this batch posts there.
  void run_at(shard_id to, unique_function<void()> task);
  // Use the table only in a task on that shard.
  connection_table& connections_of(shard_id shard) noexcept { return *everybody_[shard.value()]->connections_; }
  // The connection lives at `to` (which may be this one) from its next batch on.
  void give_socket(shard_id to, accepted_socket socket);
  // connection_table::make_room on that shard; `why` lives for ever.
  void make_room(shard_id at, std::size_t count, duration idle_for, std::string_view why);
  // Clients leave as soon as they have no question open. `parted` runs once none is left, or after `at_most`.
  void part_with_clients(duration at_most, unique_function<void()> parted);
  // Connections go on answering, but begin no more requests.
  void stop_reading();
  // Once the handler has stopped: sends what is ready, for at most `grace`, closes all connections, waits for what
  // is still on workers, and stops the loop.
  void drain_and_stop(duration grace);

  // broker::environment; read_clock is batch_loop::user's, too
  void post(shard_id to, unique_function<void(broker::shard&)> broker_message) override;
  void run_on_worker(broker::work_class what, unique_function<void()> work, unique_function<void()> done) override;
  void send_to_peer(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame) override;
  void call_peer(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame,
                 answer_function done) override;
  void renew_connection(broker_id peer, broker::peer_lane lane) override;
  void expect_shutdown(broker_id peer) override;
  bool connect_peer(const broker::peer_address& to, broker::peer_lane lane) override;
  void send_on_connection(broker::connection_id id, std::vector<std::byte> frame) override;
  void close_when_idle(std::vector<broker::connection_id> ids) override;
  void probe_host(const broker::peer_address& to, duration timeout,
                  unique_function<void(broker::host_state)> done) override;
  std::shared_ptr<broker::source_connection> connect_source(const broker::source_address& to) override;
  void log(broker::log_level level, broker::log_component component, const std::string& sentence) const override;
  void log_event(const events::event& e) const override;
  bool is_logged(broker::log_level level, broker::log_component component) const override;
  void fail(const error& why) override;
  void wake_at(time_point when) override;
  time_point read_clock() const override;
  broker::network_use network() const override;

 private:
  using broker_message = unique_function<void(broker::shard&)>;
  using task = unique_function<void()>;
  struct completion {
    task done;
  };
  using message = std::variant<broker_message, task, completion>;

  // batch_loop::user
  void begin_batch() override;
  time_point end_batch() override;
  void read_messages();
  void end_parting();
  void finish_batch();
  inbox<message>::outbox& outbox_for(shard_id to);
  void send_messages();
  void deliver(message l);
  bool is_finished();

  shard_id id_;
  disk::worker_pools& workers_;
  outlets out_;
  clock_function clock_;
  batch_loop loop_;
  timer_queue timers_;
  inbox<message> inbox_;
  std::atomic<std::uint32_t> deliveries_{0};  // by other threads, under way
  now_t now_;
  time_point wake_at_ = time_point::max();
  std::vector<shard_thread*> everybody_;
  std::vector<inbox<message>::outbox> outboxes_;  // by shard
  std::vector<std::size_t> receivers_;            // the shards whose outbox is not empty
  std::size_t on_workers_ = 0;
  unique_function<void()> parted_;  // while clients leave
  bool is_finishing_ = false;
  time_point give_up_at_ = time_point::max();
  request_handler* handler_ = nullptr;
  std::unique_ptr<connection_table> connections_;
  std::unique_ptr<source_credentials> source_credentials_;
  std::unique_ptr<peer_links> peers_;
  const connection_acceptor* acceptor_ = nullptr;
};

}  // namespace jackdaw::net
