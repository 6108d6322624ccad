#include "fast_failover.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "context/calls.hpp"
#include "unreachable_timeout.hpp"

namespace jackdaw::broker {

fast_failover::fast_failover(shard_context& control_shard, unique_function<void()> send,
                             unique_function<bool()> can_commit)
    : shard_(control_shard),
      send_(std::move(send)),
      can_commit_(std::move(can_commit)),
      exclusions_(control_shard.config().fast_failover != "never") {}

bool fast_failover::protects_writes() const { return shard_.config().fast_failover != "always"; }

task<> fast_failover::exclude(uuid topic) {
  constexpr duration poll_interval = std::chrono::milliseconds(100);  // of can_commit_
  const auto version = exclusions_.add(topic);
  policy_changed();
  const auto timeout = unreachable_timeout(shard_.config());
  // Each new controller restarts the timeout, and elections might never end.
  const auto latest = shard_.now.steady + 2 * timeout;
  while (is_pending(version) && can_commit_()) {
    if (!stalled_since_) stalled_since_ = shard_.now.steady;
    if (shard_.now.steady >= std::min(*stalled_since_ + timeout, latest)) break;
    co_await progress_.wait_until(shard_, shard_.now.steady + poll_interval);
  }
}

void fast_failover::include(const uuid& topic) {
  exclusions_.remove(topic);
  policy_changed();
}

void fast_failover::policy_changed() {
  if (std::exchange(sent_version_, policy().version) == policy().version) return;
  sending_.cancel();
  sending_.spawn(send_until_committed());
}

task<> fast_failover::send_until_committed() {
  co_await next_turn(shard_);  // so that changes from one event batch share a request
  auto retries = controller_backoff;
  while (is_pending(policy().version)) {
    send_();
    co_await pause(shard_, retries.next());
  }
}

void fast_failover::controller_changed(broker_id controller) {
  if (std::exchange(controller_, controller) == controller) return;
  if (controller == broker_id{}) {
    if (!stalled_since_) stalled_since_ = shard_.now.steady;
    return;
  }
  stalled_since_.reset();
  // The first version is part of the initial registration.
  if (std::exchange(sent_version_, 0) != 0) policy_changed();
}

void fast_failover::image_published(const metadata::image& image) {
  if (committed_version_ == policy().version) return;
  const auto* self = image.find_broker(shard_.node_id());
  if (self == nullptr || self->incarnation != shard_.server().incarnation || !self->fast_failover) return;
  if (self->fast_failover->version <= committed_version_) return;
  committed_version_ = self->fast_failover->version;
  stalled_since_.reset();
  progress_.wake_all();
}

}  // namespace jackdaw::broker
