// Applies offsets.commit.timeout.ms to the OffsetCommit and TxnOffsetCommit requests of one shard. Responses are sent
// in request order, so a commit that waited for a hung disk without a limit would block its consumer's heartbeats.
#pragma once

#include <boost/intrusive/list.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "context/timer.hpp"
#include "request.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

// All commits have the same timeout, so arrival order is deadline order. A commit costs no allocation and no timer.
class commit_timeouts {
 public:
  // `on_timeout` must respond to the request, or call take_over().
  commit_timeouts(shard_state& shard, unique_function<void(std::uint64_t number, request&)> on_timeout)
      : shard_(shard), on_timeout_(std::move(on_timeout)) {}

  // The timeout runs until the request is destroyed.
  void start(std::uint64_t number, request& r);
  // For a commit that the coordinator on this node still holds. Returns the request that responds in its place.
  request_ptr take_over(request& r);
  // Whether a new commit must fail without waiting, because the coordinator holds too many that have timed out.
  bool must_reject(const request& r) const;

 private:
  using list = boost::intrusive::list<commit_timeout, boost::intrusive::constant_time_size<false>>;

  void expire();

  shard_state& shard_;
  unique_function<void(std::uint64_t, request&)> on_timeout_;
  list running_;
  list overdue_;
  std::map<std::string, std::weak_ptr<void>> overdue_by_client_;  // by address and port
  std::size_t clients_after_pruning_ = 0;
  timer first_deadline_{shard_.timers, shard_.tasks};
};

}  // namespace jackdaw::broker
