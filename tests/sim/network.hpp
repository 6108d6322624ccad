// The simulated network: connections that carry frames in order and may break, as TCP's do. Frames of one connection
// keep their order, connections overtake each other. What is on its way when a connection breaks is lost.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "infrastructure.hpp"
#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/broker/shard.hpp"
#include "name_service.hpp"
#include "timeline.hpp"
#include "trace.hpp"

namespace jackdaw::sim {

// Nodes have their broker ids, clients the numbers from first_client on.
using host_id = int;
inline constexpr host_id first_client = 100;
// Node N of the other cluster connects as the client remote_hosts + N.
inline constexpr host_id remote_hosts = 200;

using frame_ptr = std::shared_ptr<buffer>;  // without its size

// `brokers` is the clients' listener as other nodes use it. It accepts them before the broker serves clients.
enum class port : std::uint8_t { clients, quorum, brokers };

class link;
using link_ptr = std::shared_ptr<link>;

// Who opened a connection.
class link_user {
 public:
  virtual void on_answer(link& l, const frame_ptr& answer) = 0;
  // For checkers: the server has created a response, which may arrive much later or never.
  virtual void on_response_created(link&, const frame_ptr&) {}
  // `was_open`: something may have been done there.
  virtual void on_closed(link& l, bool was_open) = 0;

 protected:
  ~link_user() = default;
};

// A node, as the network sees it.
class link_server {
 public:
  virtual bool listens(port p) const = 0;
  // Its host is gone: nobody says that a port is closed.
  virtual bool is_silent() const = 0;
  virtual bool is_controller() const = 0;
  virtual void accept(link& l) = 0;
  virtual void take(const link_ptr& l, frame_ptr frame) = 0;
  virtual void hang_up(link& l) = 0;

 protected:
  ~link_server() = default;
};

class link {
 public:
  std::uint64_t number = 0;
  host_id from = 0;
  host_id to = 0;
  sim::port port{};
  bool is_open = true;
  bool is_accepted = false;
  link_user* user = nullptr;  // null: it is gone
  bool is_closing = false;    // the user has closed it, and its kernel still delivers what was sent
  // The server's side.
  std::uint64_t life = 0;  // which one took it
  std::uint32_t shard = 0;
  broker::connection_id connection;

  // Answers leave in the order of requests. The number of the turn that the next request gets.
  std::uint64_t take_turn();
  // What is ready to leave now that this one is; null: no answer.
  std::vector<frame_ptr> finish_turn(std::uint64_t turn, frame_ptr answer);

 private:
  friend class network;
  struct direction {
    duration last_due{};
    std::deque<frame_ptr> stuck;  // where nothing passes
  };
  struct slot {
    bool is_done = false;
    frame_ptr answer;
  };

  direction out_;
  direction back_;
  std::deque<slot> slots_;
  std::uint64_t first_turn_ = 0;
  bool backs_off_ = false;
  duration stalled_until_{};  // requests are lost until then
};

// What a network does of itself, without anybody's fault.
struct network_odds {
  duration delay_min = std::chrono::microseconds(50);
  duration delay_max = std::chrono::microseconds(400);
  std::uint64_t late_permille = 10;
  duration late_max = std::chrono::milliseconds(20);
  std::uint64_t doubled_permille = 0;  // of frames that nobody answers
  // Connections that retransmit with exponential backoff, as Linux does, even after close(). The others retransmit as
  // soon as a cut ends, are reset sooner, and discard their data on close().
  std::uint64_t backoff_permille = 0;
};

class network {
 public:
  network(timeline& time, trace& told, random_source random) : time_(time), trace_(told), random_(random) {}

  network_odds odds;
  infrastructure conditions;
  name_service names;
  duration remote_latency{};  // one way, to and from the other cluster

  void add_server(host_id id, link_server& s) {
    servers_[id] = &s;
    names.assign(id, id);
  }
  const link_server& server(host_id id) const { return *servers_.at(id); }
  // Frames may be sent at once; a refusal comes back as on_closed.
  link_ptr connect(host_id from, host_id to, port p, link_user& user);
  // An empty frame is a step of a handshake, which the server echoes.
  void send(link& l, frame_ptr frame);
  // The same, and with some luck twice.
  void send_unanswered(link& l, frame_ptr frame);
  void answer(link& l, frame_ptr frame);
  // Both sides are told after a while; frames on their way are lost.
  void break_link(link& l);
  // The user is not there any more. `is_told`: the server learns of it.
  void abandon(link& l, bool is_told);
  // The user has enough of it, and isn't told again.
  void close(link& l) { abandon(l, true); }

  void block(host_id from, host_id to, bool is_blocked);
  void unblock_all();
  bool is_blocked(host_id from, host_id to) const {
    return (is_isolated_ && is_remote(from, to)) || is_away(from) || is_away(to) || is_rejected(from, to) ||
           (!blocked_.empty() && blocked_.contains({from, to}));
  }
  // A firewall on this node responds to the packets of other nodes with resets. Clients still reach the node.
  void set_rejecting(host_id id, bool rejects);
  bool is_rejected(host_id from, host_id to) const { return from < first_client && rejecting_.contains(to); }
  // The established connections to a node, from another node or from `first_client` for all clients, lose their
  // requests for a while. New connections work, as when one of several routes fails.
  std::vector<link_ptr> stall(host_id from, host_id to, duration lasts);
  // Only the user sees a reset, as from a proxy that still forwards what it has received.
  void reset_user(link& l);
  // Nothing passes between this host and all others, clients included, and nobody is told.
  void take_away(host_id id) { away_.insert(id); }
  void bring_back(host_id id);
  bool is_away(host_id id) const { return !away_.empty() && away_.contains(id); }
  // Drops all traffic with the other cluster, even after unblock_all(). Its connections are reset when this ends.
  void set_isolated(bool is_isolated);
  // A process has ended, or one has begun where connections to an earlier one are left.
  void server_changed(host_id id);
  // Breaks every connection between the two; how many there were.
  std::size_t break_between(host_id a, host_id b);
  // How long one packet takes.
  duration draw_delay(host_id from, host_id to);

 private:
  static bool is_remote(host_id a, host_id b) noexcept { return a > remote_hosts || b > remote_hosts; }
  void move(link& l, bool is_answer, frame_ptr frame);
  void arrive(const link_ptr& l, bool is_answer, frame_ptr frame);
  void arrive_at_server(const link_ptr& l, frame_ptr frame);
  void stick(link& l, bool is_answer, frame_ptr frame);
  void retransmit(const link_ptr& l, bool is_answer, duration backoff, duration deadline);
  void flush(link& l, bool is_answer);
  void flush_links_of(host_id id);
  void deliver(const link_ptr& l, bool is_answer, frame_ptr frame);
  bool can_pass(const link& l, bool is_answer) const;
  void notify_server_of_close(const link_ptr& l, duration deadline);
  duration between(std::int64_t min_us, std::int64_t max_us) {
    return std::chrono::microseconds(
        min_us + static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(max_us - min_us + 1))));
  }

  timeline& time_;
  trace& trace_;
  random_source random_;
  std::map<host_id, link_server*> servers_;
  std::map<std::uint64_t, link_ptr> links_;  // open ones
  std::set<std::pair<host_id, host_id>> blocked_;
  std::set<host_id> away_;
  std::set<host_id> rejecting_;
  std::uint64_t last_link_ = 0;
  bool is_isolated_ = false;
};

}  // namespace jackdaw::sim
