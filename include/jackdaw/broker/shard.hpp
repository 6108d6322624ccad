// One core's share of the broker: some of the partitions, some of the connections, and on shard 0 the controller.
// Everything here runs on the shard's own thread; other shards are reached through environment::post only.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/broker/environment.hpp"
#include "jackdaw/broker/reply.hpp"

namespace jackdaw::protocol {
struct message_ref;
}  // namespace jackdaw::protocol

namespace jackdaw::broker {

struct connection_info {
  connection_id id;
  std::string listener;      // name of the listener that accepted it
  std::string peer_address;  // for logs, and DescribeClientQuotas later: "127.0.0.1:4711"
  // The name in the certificate by which the peer has proved who it is, written as RFC 2253 has it. Empty: none.
  std::string certificate_subject = {};
};

// A caller that asks by another way than a connection of Kafka's protocol: over HTTP, or as a part of this process.
struct outside_caller {
  std::string type = "User";
  std::string name = "ANONYMOUS";
  std::string proof;                  // how the caller proved its name: "a password"; empty: not at all
  std::string address;                // as in connection_info
  std::string client_id;              // for the log of what is slow or refused
  std::string legacy_name{};          // of a certificate: principal_mapping::legacy_user_of
  std::vector<std::string> groups{};  // sorted and distinct, without the prefix "Group:"
  std::string token_id{};             // of the delegation token that the caller authenticated with
};

class shard_state;
struct delegated_request;
struct delegated_response;
struct shard_options;

class shard {
 public:
  shard(shard_options options, environment& env);
  ~shard();
  shard(const shard&) = delete;
  shard& operator=(const shard&) = delete;

  shard_id id() const noexcept;

  // Before anything else but set_now, on every shard. `ready` runs on this thread: at once, but on shard 0 when the
  // cluster state is restored, this broker registered, and every shard knows; or with the error that prevents that.
  void start(unique_function<void(result<void>)> ready);

  // A connection must be open before its first request.
  void open_connection(connection_info info, now_t now);
  // Drops everything that waits for this connection: its reply sinks are destroyed uncalled.
  void close_connection(connection_id id, now_t now);
  // `frame` is one request without its size prefix; the shard may write into it. Requests of one connection are
  // handed over in the order received; their sinks may be called in any order.
  void handle(connection_id id, std::shared_ptr<buffer> frame, reply_sink sink, now_t now);

  // An answer that this shard gave in an earlier batch has left the node: for its times.
  void left_late(const late_answer& answer);

  // Handles a request that a client could send, in the name of `requester` and with that caller's rights, in a version
  // that has all that `message` says. On this thread; `done` gets the answer there, at once or later, with the records
  // of a fetch as slices of files. reply::action::close: the request isn't for clients, or this node isn't ready;
  // `reason` says so. No quota is used.
  void ask(const outside_caller& requester, std::int16_t version, const protocol::message_ref& message, reply_sink done,
           now_t now);
  // The same on any broker (delegated_request.hpp), without a timeout. errc::unreachable: the request was not sent.
  // errc::closed: its response was lost. errc::unsupported: it was rejected.
  void ask(const delegated_request& delegated, unique_function<void(result<delegated_response>)> done, now_t now);

  // Before each event that isn't one of the above (a posted message, a worker's completion): sets the shard's time.
  void set_now(now_t now);
  // Before each posted message: applies the metadata that was committed since, which the sender may already have seen.
  // set_now includes it, and end_of_batch must follow.
  void begin_event();
  // Whether another shard has been blocked for a second, for example by a write to a failing disk.
  bool is_stalled(shard_id other) const noexcept;
  // The wake-up that environment::wake_at asked for.
  void on_wake(now_t now);
  // After a bunch of events, before the thread waits: what the bunch left to do at once (grouped flushes, raft
  // appends, replies of requests on other shards).
  void end_of_batch(now_t now);

  // Shard 0 only: what the transport knows of a node that it was given messages for on the quorum's lane. Down: the
  // node seems dead, its connections reset and its port refusing: a hint that saves waiting. Silent: the connection is
  // gone, and the host doesn't answer. Up: there is a connection, or again.
  void on_peer_up(broker_id id, now_t now);
  void on_peer_down(broker_id id, now_t now);
  void on_peer_silent(broker_id id, now_t now);
  // Shard 0 only: a quorum message, without its size, arrived on the connection that this node opened to `link`.
  void on_peer_frame(const peer_address& link, std::shared_ptr<buffer> frame, now_t now);

  // Shard 0 only, before stop: other brokers take over the partitions that this node leads, as far as they have
  // replicas; it serves on meanwhile. `done` runs when that is so, or has taken too long.
  void hand_over(unique_function<void()> done);
  // Refuses new requests, flushes, closes logs. `done` runs when nothing is left.
  void stop(unique_function<void()> done);
  // After stop: whether every log was brought to the disk. Only if all shards say so is the shutdown clean.
  bool closed_cleanly() const noexcept;
  // Shard 0: the epoch that this broker registered with; -1 if it didn't.
  broker_epoch epoch() const noexcept;

  shard_state& state() noexcept { return *state_; }

 private:
  void advance_time(now_t now);
  void report_long_batch();

  std::unique_ptr<shard_state> state_;
};

}  // namespace jackdaw::broker
