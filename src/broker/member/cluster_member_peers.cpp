// What depends on other nodes: their messages and releases, and catching up with them after a pause.
#include <fmt/format.h>

#include <chrono>

#include "cluster_member.hpp"

namespace jackdaw::broker {

void cluster_member::on_peer_message(const peer_address& from, const peer_origin& origin, bytes_view message) {
  liveness_.on_message(from, origin, message);
  if (raft() != nullptr && raft()->leader() == from.id) sessions_.leader_seen(raft()->term(), shard_.now.steady);
}

void cluster_member::stood_still(duration pause) {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(pause).count();
  pause_.begin(fmt::format("Process paused for {} ms", ms));
}

void cluster_member::confirm_lead(unique_function<void(result<void>)> done) {
  if (!roles_) return done(fail(errc::not_leader, "this node is not the active controller"));
  roles_->checks.wait(roles_->checks.begin(), [this, done = std::move(done)](result<void> outcome) mutable {
    if (!outcome) return done(std::move(outcome));
    when_published(state_.committed()->position().index, [done = std::move(done)]() mutable { done({}); });
  });
}

}  // namespace jackdaw::broker
