#include "shard_state.hpp"

#include <algorithm>

#include "coordinator/active_coordinator.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {

active_coordinator* shard_state::groups() const noexcept { return metadata ? metadata->coordinator() : nullptr; }

bool shard_state::has_authorizer() const {
  if (!checked_brokers_.is_same(image->brokers())) {
    checked_brokers_ = image->brokers();
    has_authorizer_ = !coordinator::setting_of_brokers(*image, "authorizer.class.name").empty();
  }
  return has_authorizer_;
}

caller_ptr shard_state::caller_on(const connection_info& c, principal identity, std::string proof) const {
  caller made{std::move(identity)};
  made.host = host_of(c.peer_address);
  made.proof = std::move(proof);
  made.may_do_everything =
      !access.is_enforced || made.identity.type == node_principal_type || access.is_super(made.name);
  return std::make_shared<const caller>(std::move(made));
}

connection* shard_state::find_connection(connection_id id) noexcept {
  const auto found = connections.find(id);
  return found == connections.end() ? nullptr : &found->second;
}

bool shard_state::is_named(const metadata::broker_registered& b) const {
  if (!b.fenced) return true;
  const auto lost = lost_since_.find(b.id);
  return lost != lost_since_.end() &&
         now.steady < lost->second + std::chrono::milliseconds(config().broker_session_timeout_ms);
}

void shard_state::update_wake() {
  auto next = timers.next();
  if (metadata) next = std::min(next, metadata->wake_at());
  if (const auto* coordinator = groups()) next = std::min(next, coordinator->wake_at());
  if (next == requested_wake_) return;
  requested_wake_ = next;
  env.wake_at(next);
}

}  // namespace jackdaw::broker
