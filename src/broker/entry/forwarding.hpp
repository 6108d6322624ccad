// Sends requests that only the active controller can answer to it, and waits for the answers: one object for each
// shard. Clients send to whichever broker they know; that broker passes their requests on, whole, in an Envelope
// (KIP-590), and their answers back.
//
//             .--> handled here --no active controller--> waiting
//   pass_on --+--> away --answered--> settling --this node has seen what was changed--> answered
//             |     |  |--not sent, or no active controller there--> waiting
//             |     |  '--outdated--> rechecking --the connection stays open--> waiting, once; else refused
//             |     '--answer lost--> waiting, if it may be done twice; else refused
//             '--> waiting --a controller is active--> handled here, or away
//                     '--too long--> refused: its handler answers with the error that says so
//
// An offset commit also fails, in any of these states, after offsets.commit.timeout.ms.
//
// A request is executed at most once, unless it is repeatable or idempotent, and never after a later one of its client.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <unordered_map>
#include <unordered_set>

#include "api_entry.hpp"
#include "commit_timeouts.hpp"
#include "context/waits.hpp"
#include "jackdaw/base/backoff.hpp"
#include "lost_leaders.hpp"
#include "metadata_currency.hpp"
#include "peak_latency.hpp"
#include "quorum_outage.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

// Used on one shard's thread.
class forwarding {
 public:
  explicit forwarding(shard_state& shard) : shard_(shard), leaders_(shard) {}
  forwarding(const forwarding&) = delete;
  forwarding& operator=(const forwarding&) = delete;

  // Has the request answered by the active controller, on this node or another, at once or as soon as there is one.
  void pass_on(request_ptr r, const api_entry& entry);
  // On the active controller: executes a request that another broker has forwarded.
  void handle_forwarded(request_ptr r, const api_entry& entry);
  // `shard.controller` has changed.
  void controller_moved();
  // Forgets the connection's requests. Those that were sent are executed all the same.
  void closed(const connection& c);
  // This broker has handed over its partitions. Ends when each producer in the middle of a transaction has been
  // told to look for another coordinator, or after a moment.
  task<> notify_transactional_clients();
  // Requests that wait for the next leader of a partition.
  lost_leaders& leaders() noexcept { return leaders_; }
  quorum_outage& outage() noexcept { return outage_; }
  const metadata_currency& currency() const noexcept { return currency_; }
  peak_latency& group_latency() noexcept { return group_latency_; }
  // The member may have missed a new assignment, and a local response would hide that. Its connection's first heartbeat
  // after the outage is rejected, so that the client sends all fields and receives its assignment.
  void require_full_heartbeat(const request& r);
  // A request is being held. A broker cannot finish starting during a quorum outage, so it disconnects group members,
  // which then find a running broker.
  void limit_startup_wait(connection_id id, protocol::api_key key);
  // From here on no request waits for a controller, or for a controller's answer.
  void stop();
  bool has_stopped() const noexcept { return has_stopped_; }

 private:
  // Elections take milliseconds; two that fail, by lost messages, seconds. Kafka's clients wait 30 s for an answer, so
  // after a refusal they still have time to try another broker.
  static constexpr duration controller_wait_max = std::chrono::seconds(5);

  struct passed {
    request_ptr r;
    const api_entry* entry = nullptr;
    time_point give_up{};
    request_stamp stamp{};  // of this node's clock
    broker_id sent_to{};
    time_point sent{};
    // While the request settles: the answer, and the frame that has it.
    std::shared_ptr<buffer> frame{};
    bytes_view answer{};
    timer_queue::handle timer{};  // while it waits, for its refusal; while it settles, for its answer
  };
  // Requests are numbered in the order in which they came, which is kept.
  using number = std::uint64_t;

  void enqueue(number n, passed p);
  void route(number n, passed p);
  void send(number n, passed p);
  void handle_here(number n, passed p);
  void on_call_ended(number n, const result<std::shared_ptr<buffer>>& came);
  void on_response(number n, passed p, std::shared_ptr<buffer> frame);
  void settle(number n, passed p, raft_index changed);
  task<> send_when_published(number n, raft_index changed);
  void send_settled(number n);
  void retry(number n, passed p);
  void on_response_lost(number n, passed p);
  void refuse(number n, passed p);
  void hand_back(number n, const passed& p);
  void note_transaction(const request& r, protocol::api_key key, bool is_redirected);
  void forget_producer(connection_id id);
  // Gives up the answers that former controllers still owe to requests up to `n`.
  void abandon(number n);
  void forget(number n, const request& r);
  void try_later();
  void route_waiting();
  void give_up(number n);
  // forwarding_commits.cpp
  void start_timeout(number n, request& r);
  void execute(request_ptr r, const api_entry& entry);
  void time_out_commit(number n, request& r);
  // forwarding_fence.cpp
  request_stamp stamp_of(number n, const request& r, const api_entry& entry) const;
  bool awaits_recheck(const connection& c) const;
  void on_outdated(number n, passed p);
  void recheck(number n);
  // forwarding_outage.cpp
  time_point deadline_of(const passed& p) const;
  void begin_outage();
  void unblock_heartbeat(number n, const passed& p);
  bool take_full_heartbeat_requirement(const passed& p);

  shard_state& shard_;
  lost_leaders leaders_;
  quorum_outage outage_{shard_};
  peak_latency group_latency_;
  commit_timeouts commits_{shard_, [this](number n, request& r) { time_out_commit(n, r); }};
  std::unordered_set<connection_id> needs_full_heartbeat_;
  number last_ = 0;
  std::map<number, passed> waiting_;
  std::map<number, passed> rechecking_;
  std::unordered_map<number, passed> away_;  // sent to a controller, or settling
  backoff retries_{std::chrono::milliseconds(1), std::chrono::milliseconds(100)};
  timer again_{shard_.timers, shard_.tasks};
  std::unordered_map<connection_id, time_point> transactional_;  // when clients last asked for their transactions
  wait_list producers_notified_;                                 // for `transactional_` to be empty
  bool has_handed_over_ = false;                                 // its partitions, while other brokers serve
  bool has_stopped_ = false;
  // For the answers to send(): commits of offsets go that way, and a task would cost each of them two allocations.
  std::shared_ptr<char> alive_ = std::make_shared<char>();
  task_scope tasks_{shard_.tasks};
  metadata_currency currency_{shard_};
};

}  // namespace jackdaw::broker
