// Requests of clients that came while this node didn't know what the cluster holds: before it was ready for the first
// time, when an answer without brokers or topics would make some clients give up for good, and after the process stood
// still (liveness/pause_recovery.hpp).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/broker/reply.hpp"
#include "jackdaw/broker/shard.hpp"
#include "jackdaw/protocol/headers.hpp"

namespace jackdaw::broker {

struct api_entry;

// Whether a request has to wait. Requests between nodes don't, since a node gets ready by them; nor does ApiVersions,
// which only tells what this program can do; nor do logins that need no state of the cluster, since other nodes log in
// before they send anything. `body` is what follows `header`.
bool waits_for_readiness(const api_entry& api, const protocol::request_header& header, bytes_view body);

// Group heartbeats and FindCoordinator. They do not depend on partition leadership, and a delay can expire a session.
bool is_group_liveness_request(const api_entry& api);
// Produce with acks=0 or acks=1.
bool is_unreplicated_write(const api_entry& api, const protocol::request_header& header, bytes_view body);

// The held requests of one shard, in order. A connection has no more of them than it may have unanswered.
class held_requests {
 public:
  struct one {
    connection_id connection;
    std::shared_ptr<buffer> frame;
    reply_sink sink;
    time_point arrived{};  // never later than the true time
  };

  bool is_holding() const noexcept { return is_holding_; }
  // This node has yet to become ready for the first time.
  bool is_first() const noexcept { return is_first_; }
  bool follows_pause() const noexcept { return paused_since_.has_value(); }
  bool contains(connection_id id) const { return connections_.contains(id); }
  void hold(one request) {
    request.arrived = paused_since_.value_or(request.arrived);
    connections_.insert(request.connection);
    requests_.push_back(std::move(request));
  }
  // Holds requests again, until end() is called once more.
  void begin_again() noexcept { is_holding_ = true; }
  // Requests may have waited in their sockets since then. Applies until end().
  void note_pause(time_point since) noexcept { paused_since_ = paused_since_.value_or(since); }
  // Set while a formerly held request is dispatched, because its client may have retried it since it arrived.
  void set_released_arrival(std::optional<time_point> arrived) noexcept { released_arrival_ = arrived; }
  time_point arrival_time(time_point now) const noexcept { return released_arrival_.value_or(now); }
  // The connection is closed: the sinks of its requests go uncalled.
  void forget(connection_id id) {
    if (connections_.erase(id) != 0) std::erase_if(requests_, [id](const one& r) { return r.connection == id; });
  }
  // Closes a connection without answering its held requests.
  void disconnect(connection_id id, const std::string& reason);
  // Ends holding. Returns the requests that were held.
  std::vector<one> end() {
    is_holding_ = is_first_ = false;
    paused_since_.reset();
    connections_.clear();
    return std::exchange(requests_, {});
  }

 private:
  std::vector<one> requests_;
  std::unordered_set<connection_id> connections_;  // of `requests_`
  std::optional<time_point> paused_since_;
  std::optional<time_point> released_arrival_;
  bool is_holding_ = true;
  bool is_first_ = true;
};

}  // namespace jackdaw::broker
