// What a node does before it ends in order: other nodes get the lead of its partitions, then that of the quorum.
#include <chrono>

#include "cluster_member.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration quorum_at_most = std::chrono::seconds(2);

}  // namespace

task<> cluster_member::hand_over() {
  if (shard_.config().controlled_shutdown_enable) co_await lifecycle_.shut_down();
  if (roles_) roles_->outbox.flush();
  if (!quorum_.hand_over()) co_return;
  co_await wait_at_most<bool>(shard_, shard_.now.steady + quorum_at_most, [&](const first_of<bool>& done) {
    on_lead_lost_ = done;
    quorum_.pump();
  });
}

}  // namespace jackdaw::broker
