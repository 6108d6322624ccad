// Requests of clients that came while this node didn't know what the cluster holds: before it was ready for the first
// time, when an answer without brokers or topics would make some clients give up for good, and after the process stood
// still (quorum/pause_recovery.hpp).
#pragma once

#include <memory>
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
  };

  bool is_holding() const noexcept { return is_holding_; }
  // This node has yet to become ready for the first time.
  bool is_first() const noexcept { return is_first_; }
  bool contains(connection_id id) const { return connections_.contains(id); }
  void hold(one request) {
    connections_.insert(request.connection);
    requests_.push_back(std::move(request));
  }
  // Holds requests again, until end() is called once more.
  void begin_again() noexcept { is_holding_ = true; }
  // The connection is closed: the sinks of its requests go uncalled.
  void forget(connection_id id) {
    if (connections_.erase(id) != 0) std::erase_if(requests_, [id](const one& r) { return r.connection == id; });
  }
  // Closes a connection without answering its held requests.
  void disconnect(connection_id id, const std::string& reason);
  // Ends holding. Returns the requests that were held.
  std::vector<one> end() {
    is_holding_ = is_first_ = false;
    connections_.clear();
    return std::exchange(requests_, {});
  }

 private:
  std::vector<one> requests_;
  std::unordered_set<connection_id> connections_;  // of `requests_`
  bool is_holding_ = true;
  bool is_first_ = true;
};

}  // namespace jackdaw::broker
