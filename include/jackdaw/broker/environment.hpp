// What a shard asks of the thread that runs it: the network shell in a process, the simulator in a test.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/memory_use.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/broker/log_component.hpp"
#include "jackdaw/events/event.hpp"

namespace jackdaw::broker {

class shard;
class source_connection;  // source_connection.hpp
struct source_address;

// Unique in the process for all time; the low bits say nothing.
using connection_id = strong<struct connection_id_tag, std::uint64_t>;

// What a shard's connections have moved since the start, those included that are closed, and what they hold.
struct network_use {
  std::uint64_t received_bytes = 0;
  std::uint64_t sent_bytes = 0;
  memory_use memory;                  // requests and answers
  std::uint64_t waiting_answers = 0;  // ready, and not sent whole
  // On shard 0, by listener: how long new connections have waited there because no more were taken.
  std::vector<std::pair<std::string, duration>> accept_blocked{};
};

// Which threads do what may block. Each class has threads of its own, so that work of one never waits for another's: no
// cold read and no directory scan stands before a sync, and nothing that users ask for stands before the quorum.
enum class work_class : std::uint8_t {
  quorum,   // the metadata log's syncs and repairs
  sync,     // of partitions
  read,     // of records and indexes that are not in memory
  bulk,     // opening, recovery, copying, renames, checkpoints, scans of directories
  upkeep,   // compaction: much work that no request waits for, so it gets the processor's time that others leave
  checks,   // of batches that unpack to gigabytes: one at a time, which bounds their memory
  removal,  // of files that nobody uses: slow on a hard disk, and nothing waits for it
  logins,   // TLS handshakes, and what is derived from passwords: milliseconds each, and any stranger can ask for them
  schemas,  // requests to the schema registry that bring a schema, statistics and metrics: seconds for some
  dns,      // lookups, which block for many seconds while a name server is down
  // Calls to the remote store, which can block for minutes. Only a broker with a store can use these classes.
  remote_write,    // uploads
  remote_read,     // downloads for consumers
  remote_control,  // small jobs that must not queue behind those: replica state, manifests, deletions, snapshots
};
inline constexpr std::size_t work_classes = 13;

// What a shard sends to another node keeps its order within a lane, and no lane waits for another.
enum class peer_lane : std::uint8_t {
  quorum,         // raft, between shards 0
  forward,        // requests that the active controller answers
  replication,    // fetches of followers, which wait for records
  relay,          // what a client waits for: markers, handovers, whether a leader is alive
  console,        // delegated requests (delegated_request.hpp)
  console_fetch,  // those with large responses
};
inline constexpr std::size_t peer_lanes = 6;

// Where other brokers listen, or where controllers do.
constexpr bool is_for_brokers(peer_lane lane) noexcept {
  return lane != peer_lane::quorum && lane != peer_lane::forward;
}

// The listener at a peer's address: this node has a certificate and a password for each kind.
enum class peer_listener : std::uint8_t {
  of_lane,      // as is_for_brokers() says
  controllers,  // the first of controller.listener.names
  brokers,      // inter.broker.listener.name
};
inline constexpr std::int16_t unknown_protocol = -1;

// Another node, and where it listens for what goes by a lane. An address that changes is used from the next message on.
struct peer_address {
  broker_id id;
  std::string host;
  std::uint16_t port = 0;
  peer_listener listener = peer_listener::of_lane;
  // The number of the listener's security protocol; unknown: that of this node's own listener of this kind.
  std::int16_t security_protocol = unknown_protocol;
  // The address comes from the metadata log or from this node's settings. Otherwise anybody may have named it, and this
  // node shows no password of its own there.
  bool is_proven = true;
  // The peer has sent it to this node, which logs in with it there. Empty: this node's own name and password are used.
  std::string password = {};
  uuid incarnation = {};  // of the process that named the address in a message; zero: not known

  bool operator==(const peer_address&) const = default;
};

// The outcome of a connection attempt. The kernel accepts connections even for a process that is paused.
enum class host_state : std::uint8_t {
  accepts,
  refuses,
  unreachable,
  unknown,  // the name does not resolve, or this node could not make the attempt
};

// Levels of lines in the broker's log. The environment knows which node writes them.
enum class log_level : std::uint8_t { debug, info, warning, error };

inline log_level log_level_of(const events::event& e) noexcept {
  return info_of(e.type).is_warning ? log_level::warning : log_level::info;
}

// One per shard; called on that shard's thread only. Everything that it is handed runs later, never inside the call.
class environment {
 public:
  virtual ~environment() = default;

  // Runs `message` on another shard's thread (or, later, on this one's). Messages from one shard to another arrive
  // in the order sent; many sent in a row cost the receiver one wake-up.
  virtual void post(shard_id to, unique_function<void(shard&)> message) = 0;

  // Runs `work` on a worker thread of that class, for what may block (fsync, a cold read, a directory scan), then
  // `done` on this shard's thread. `done` runs even while the shard stops, so that it can release what it holds.
  virtual void run_on_worker(work_class what, unique_function<void()> work, unique_function<void()> done) = 0;

  // Sends `frame` to another node, which hands it to shard::handle as if a client had sent it: a whole frame of the
  // protocol, size included. It gets no answer. It may be lost; while the peer is down it is dropped. Frames that
  // arrive do so in the order sent to that node on that lane, answered ones included.
  virtual void send_to_peer(const peer_address& to, peer_lane lane, std::vector<std::byte> frame) = 0;

  // The same for a request that is answered. `frame` gets a correlation id of the link's own. `done` runs once, on this
  // thread: with the answer's frame, without its size; or with errc::unreachable when the request certainly didn't
  // leave this node; or with errc::closed when it may have been done and the answer was lost. It waits for an answer as
  // long as the connection lives.
  using answer_function = unique_function<void(result<std::shared_ptr<buffer>>)>;
  virtual void call_peer(const peer_address& to, peer_lane lane, std::vector<std::byte> frame,
                         answer_function done) = 0;

  // Gives up the connection to a node by this lane, if there is one: it may be dead in one direction without a sign.
  // Calls that wait for an answer end with errc::closed, and what is sent next goes by a new connection.
  virtual void renew_connection(broker_id peer, peer_lane lane) = 0;

  // The peer has announced a controlled shutdown, so losing the connection to it is not logged as a failure.
  virtual void expect_shutdown(broker_id /*peer*/) {}

  // Whether the connection to that address is up. If not, the transport keeps trying to open it, as for a message.
  virtual bool connect_peer(const peer_address& to, peer_lane lane) = 0;

  // Sends a quorum message, with its size, on a connection that a peer opened to this shard. The peer passes it to
  // shard::on_peer_frame. It is dropped if the connection is closed or congested.
  virtual void send_on_connection(connection_id id, std::vector<std::byte> frame) = 0;

  // Closes each of these accepted connections as soon as it has no request in flight. `ids` is sorted.
  virtual void close_when_idle(std::vector<connection_id> /*ids*/) {}

  // Opens a TCP connection and closes it without sending anything. `done` runs once, on this thread, unless the shard
  // stops.
  virtual void probe_host(const peer_address& to, duration timeout, unique_function<void(host_state)> done) = 0;

  // Starts a connection to a broker of another cluster. Null if this environment cannot reach any.
  virtual std::shared_ptr<source_connection> connect_source(const source_address& /*to*/) { return nullptr; }

  // Calls shard::on_wake at `when` or soon after. A later call replaces an earlier one; time_point::max() is never.
  virtual void wake_at(time_point when) = 0;

  // Reads the steady clock, to measure how long something takes on this thread: between events the time that a shard
  // is handed stands still.
  virtual time_point read_clock() const = 0;

  virtual network_use network() const = 0;

  virtual void log(log_level level, log_component component, const std::string& sentence) const = 0;
  virtual void log_event(const events::event& e) const { log(log_level_of(e), log_component::events, to_string(e)); }
  // Whether such a line would be written: asked where making it costs something.
  virtual bool is_logged(log_level level, log_component component) const = 0;

  // This node must not go on: it doesn't know what is durable, or a disk is gone. A process ends, loudly; a simulated
  // node is dead from here on, and nothing that it does later has an effect. May return.
  virtual void fail(const error& why) = 0;
};

}  // namespace jackdaw::broker
