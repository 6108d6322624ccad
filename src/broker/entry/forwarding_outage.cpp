// How forwarding keeps group members alive while there is no active controller.
#include <algorithm>
#include <chrono>
#include <vector>

#include "delegation.hpp"
#include "dispatch.hpp"
#include "forwarding.hpp"

namespace jackdaw::broker {
namespace {

// Longer than most elections, and well within the minimum session timeout of 6 seconds.
constexpr duration local_heartbeats_after = std::chrono::seconds(2);
// Limits the rate of members that retry a rejected heartbeat without backoff.
constexpr duration heartbeat_wait_min = std::chrono::milliseconds(100);
constexpr duration startup_heartbeat_wait = std::chrono::milliseconds(500);

// These clients send only changed fields, and receive only changed assignments, until a heartbeat fails.
bool is_incremental_heartbeat(protocol::api_key key) {
  return key == protocol::api_key::consumer_group_heartbeat || key == protocol::api_key::streams_group_heartbeat;
}

}  // namespace

time_point forwarding::deadline_of(const passed& p) const {
  const auto since = outage_.since();
  if (!since) return p.give_up;

  if (p.r->is_delegated()) return std::min(p.give_up, *since + delegated_wait_max);
  if (is_group_heartbeat(p.entry->key))
    return std::min(p.give_up, std::max(*since + local_heartbeats_after, shard_.now.steady + heartbeat_wait_min));
  // Queued commits would use up the connection's in-flight limit, and block consumers that commit synchronously.
  if (p.entry->key == protocol::api_key::offset_commit) return std::min(p.give_up, *since + controller_wait_max);
  return p.give_up;
}

void forwarding::begin_outage() {
  if (has_stopped_ || outage_.since()) return;
  outage_.begin();
  for (auto& [n, p] : std::exchange(waiting_, {})) {
    shard_.timers.cancel(p.timer);
    enqueue(n, std::move(p));
  }
}

// Responses are sent in request order.
void forwarding::unblock_heartbeat(number n, const passed& p) {
  const auto* c = p.r->client();
  if (c == nullptr || !is_group_heartbeat(p.entry->key)) return;
  for (const auto earlier : std::vector(c->forwarded)) {
    if (earlier >= n) continue;
    auto found = waiting_.extract(earlier);
    if (!found) continue;
    shard_.timers.cancel(found.mapped().timer);
    refuse(earlier, std::move(found.mapped()));
  }
}

void forwarding::require_full_heartbeat(const request& r) {
  if (is_incremental_heartbeat(r.api().key) && r.came_directly() && r.client() != nullptr)
    needs_full_heartbeat_.insert(r.connection());
}

bool forwarding::take_full_heartbeat_requirement(const passed& p) {
  return is_incremental_heartbeat(p.entry->key) && needs_full_heartbeat_.erase(p.r->connection()) != 0;
}

void forwarding::limit_startup_wait(connection_id id, protocol::api_key key) {
  if (!shard_.held.is_first() || !is_group_heartbeat(key)) return;
  shard_.timers.schedule(shard_.now.steady + startup_heartbeat_wait, [this, id] {
    if (shard_.held.is_first() && !shard_.controller.is_known())
      shard_.held.disconnect(id,
                             "cannot answer group heartbeats: this broker is starting and has no active controller");
  });
}

}  // namespace jackdaw::broker
