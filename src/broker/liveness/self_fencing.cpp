#include "self_fencing.hpp"

#include <fmt/format.h>

#include <chrono>

#include "quorum/broker_requests.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration query_after_lag = std::chrono::seconds(2);

}  // namespace

void self_fencing::check() {
  const auto* raft = quorum_.raft();
  if (raft == nullptr || !shard_.config().is_broker || !shard_.is_in_service) return;
  if (raft->is_leader() || raft->has_caught_up()) {
    if (!behind_since_) return;
    behind_since_.reset();
    tasks_.cancel();
    return set_fenced(false);
  }
  const auto now = shard_.now.steady;
  if (!behind_since_) behind_since_ = now;
  if (raft->leader() == broker_id{} || now < *behind_since_ + query_after_lag || !backoff_.try_attempt(now)) return;
  tasks_.spawn(query());
}

bool self_fencing::fence_as_partitioned() {
  auto& monitor = shard_.monitor();
  if (!behind_since_ || (monitor.self_fenced_since() && !monitor.keeps_leaderships())) return false;
  monitor.set_keeps_leaderships(false);
  monitor.set_self_fenced_since(shard_.now.steady);
  shard_.log(
      log_level::error,
      "Broker cannot reach the active controller, but other nodes can. In-sync replicas take over its partitions, "
      "and it serves no clients until it has caught up. Check its connections to the controllers");
  return true;
}

task<> self_fencing::query() {
  // Without a broker epoch, the heartbeat is rejected, but the response has the state.
  const broker_request request = heartbeat_request{shard_.node_id(), broker_epoch{}, shard_.image->position().index};
  const auto response = co_await send_broker_request(shard_, request);
  if (!response || response->error != protocol::error_code::stale_broker_epoch) co_return;
  // The shortest interval limits the acks=1 writes that a replaced leader can still accept. Without any, brokers that
  // lag behind an overloaded controller would flood it.
  if (!response->is_fenced) {
    backoff_.reset();
    backoff_.try_attempt(shard_.now.steady);
  }
  if (response->is_fenced) shard_.monitor().set_keeps_leaderships(response->may_shut_down);
  set_fenced(response->is_fenced);
}

void self_fencing::set_fenced(bool is_fenced) {
  if (shard_.monitor().self_fenced_since().has_value() == is_fenced) return;
  shard_.monitor().set_self_fenced_since(is_fenced ? std::optional(shard_.now.steady) : std::nullopt);
  if (!is_fenced) return shard_.log(log_level::info, "Serving all client requests again");
  shard_.log(log_level::error,
             fmt::format("This broker is fenced and its metadata is stale (applied_offset={}). Until it catches up, it "
                         "serves at most the partitions without another in-sync replica. Check the disk of {}",
                         quorum_.raft()->commit_index().value(), quorum_.directory()));
}

}  // namespace jackdaw::broker
