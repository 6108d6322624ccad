#include "metadata_currency.hpp"

#include <chrono>

#include "context/waits.hpp"
#include "member/cluster_member.hpp"
#include "shard_calls.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration catch_up_poll_interval = std::chrono::milliseconds(10);

// If true, every shard has all entries that the quorum leader had committed when this node last heard from it.
task<bool> publish_if_caught_up(cluster_member* member) {
  const auto* raft = member->raft();
  if (raft == nullptr || !(raft->is_leader() || raft->has_caught_up())) co_return false;
  // A new leader knows what its predecessor committed only after it has committed an entry itself.
  if (member->committed()->position().term != raft->term()) co_return false;
  co_await member->until_published(raft->commit_index());
  co_return true;
}

}  // namespace

task<> until_metadata_is_current(shard_state* control_shard) {
  while (true) {
    const bool is_current = co_await publish_if_caught_up(control_shard->metadata.get());
    if (is_current) co_return;
    co_await pause(*control_shard, catch_up_poll_interval);
  }
}

void metadata_currency::controller_moved() {
  has_caught_up_ = false;
  if (!behind_since_) behind_since_ = shard_.now.steady;
  ++generation_;
  if (shard_.controller.is_known()) tasks_.spawn(catch_up(generation_));
}

task<> metadata_currency::catch_up(std::uint64_t generation) {
  while (generation == generation_) {
    const bool is_current = co_await on_shard(shard_, control_shard_id,
                                              [](shard_state& s) { return publish_if_caught_up(s.metadata.get()); });
    if (is_current && generation == generation_) {
      has_caught_up_ = true;
      behind_since_.reset();
      co_return;
    }
    co_await pause(shard_, catch_up_poll_interval);
  }
}

}  // namespace jackdaw::broker
