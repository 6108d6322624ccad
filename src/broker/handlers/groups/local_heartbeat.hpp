// Answers a group heartbeat on the client's broker when it could not be forwarded (entry/quorum_outage.hpp).
#pragma once

#include <string>
#include <utility>

#include "entry/forwarding.hpp"
#include "entry/group_coordinators.hpp"
#include "entry/shard_calls.hpp"
#include "handlers/ask_coordinator.hpp"

namespace jackdaw::broker {

// Call this after request::decode(), which checks the ACLs.
inline bool is_local_heartbeat(const request& r) {
  const auto& shard = r.home();
  if (!r.is_refused() || !shard.forwarding->outage().since() || is_leaving(*shard.image, shard.node_id())) return false;
  // After a quick failover, the new controller continues sessions, so it has to see every acknowledged heartbeat.
  if (shard.now.steady <= *shard.forwarding->outage().since() + coordinator::session_replica::failover_max)
    return false;
  // A broker without an authorizer relies on the controller to enforce the ACLs of the other brokers.
  return shard.access.is_enforced || !shard.has_authorizer();
}

template <class Response, class Heartbeat, class Respond>
task<> run_local_heartbeat(request_ptr r, std::string group, Heartbeat heartbeat, Respond respond) {
  const auto response = co_await on_shard(r->home(), control_shard_id, [&](shard_state& s) -> std::optional<Response> {
    const auto groups = s.forwarding->outage().local_groups();
    if (!groups) return std::nullopt;
    return coordinator::local_heartbeat(*groups, group, heartbeat);
  });
  // Not COORDINATOR_LOAD_IN_PROGRESS: the client should look for a broker that has a controller.
  if (!response) co_return respond(*r, no_coordinator<Response>());
  if constexpr (requires { heartbeat.owned; }) {
    if (heartbeat.owned) r->home().forwarding->require_full_heartbeat(*r);
  }
  respond(*r, *response);
}

// `heartbeat` and `respond` may hold views into the request.
template <class Response, class Heartbeat, class Respond>
void answer_locally(request_ptr r, std::string_view group, Heartbeat heartbeat, Respond respond) {
  auto& tasks = r->home().tasks;
  tasks.spawn(
      run_local_heartbeat<Response>(std::move(r), std::string(group), std::move(heartbeat), std::move(respond)));
}

}  // namespace jackdaw::broker
