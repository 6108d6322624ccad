#include "request_checks.hpp"

#include <utility>

#include "api_entry.hpp"
#include "member/cluster_member.hpp"
#include "shard_calls.hpp"

namespace jackdaw::broker {

bool passes_fence(shard_state& control_shard, request& r) {
  auto* fence = control_shard.metadata->fence();
  auto& fencing = r.fencing();
  if (fence == nullptr) return true;
  if (fencing.rule != fence_rule::none && fencing.keys.empty()) {
    const auto* entry = control_shard.find_api(static_cast<std::int16_t>(r.api().key));
    // The requests of nodes carry epochs of their own.
    if (entry->is_fenced() && entry->callers != audience::nodes)
      fence_by(r, fence_rule::shared, fence_key_of(r, "admin", r.client_id()));
  }
  fencing.verdict = fence->admit(fencing, control_shard.env.read_clock());
  return fencing.verdict == fence_verdict::admitted;
}

void confirm_leadership(shard_state& control_shard, unique_function<void(result<void>)> done) {
  auto* checks = control_shard.metadata ? control_shard.metadata->checks() : nullptr;
  if (checks == nullptr) return done(fail(errc::not_leader, "this node is not the active controller"));
  checks->wait(checks->begin(), std::move(done));
}

task<bool> is_leadership_confirmed(shard_state& shard) {
  const auto outcome = co_await wait_on_control_shard<result<void>>(
      shard, [&](shard_state& there, auto done) { confirm_leadership(there, std::move(done)); });
  co_return static_cast<bool>(outcome);
}

}  // namespace jackdaw::broker
