#include "forwarding.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "context/calls.hpp"
#include "dispatch.hpp"
#include "envelope.hpp"
#include "group_coordinators.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/alter_partition_reassignments.hpp"
#include "jackdaw/protocol/messages/create_partitions.hpp"
#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/protocol/messages/delete_topics.hpp"
#include "jackdaw/protocol/messages/elect_leaders.hpp"
#include "jackdaw/protocol/messages/join_group.hpp"
#include "jackdaw/protocol/messages/leave_group.hpp"
#include "jackdaw/protocol/registry_inquiry.hpp"
#include "kafkajs.hpp"
#include "member/cluster_member.hpp"
#include "shard_calls.hpp"

namespace jackdaw::broker {
namespace {

// A node that lags behind the controller mustn't keep clients from hearing what the controller did.
constexpr duration settle_timeout_min = std::chrono::seconds(1);

// These requests wait for other members of the group, not for this broker.
bool waits_for_members(protocol::api_key key) {
  return key == protocol::api_key::join_group || key == protocol::api_key::sync_group;
}

template <class Message>
std::int32_t timeout_ms_of(const request& r) {
  Message asked;
  return r.peek(asked) ? asked.timeout_ms : 0;
}

// A change that its client gave up waiting for, and perhaps made in another way since, mustn't be made later. 0: the
// request has no timeout.
std::int32_t timeout_ms_of(const request& r, protocol::api_key key) {
  using protocol::api_key;
  switch (key) {
    case api_key::create_topics: return timeout_ms_of<protocol::create_topics_request>(r);
    case api_key::delete_topics: return timeout_ms_of<protocol::delete_topics_request>(r);
    case api_key::create_partitions: return timeout_ms_of<protocol::create_partitions_request>(r);
    case api_key::elect_leaders: return timeout_ms_of<protocol::elect_leaders_request>(r);
    case api_key::alter_partition_reassignments:
      return timeout_ms_of<protocol::alter_partition_reassignments_request>(r);
    default: return 0;
  }
}

bool is_idempotent_registry_call(const request& r) {
  protocol::call_schema_registry_request call;
  return r.api().key == protocol::api_key::call_schema_registry && r.peek(call) && protocol::is_idempotent(call);
}

duration longest_wait(const request& r, const request_stamp& stamp, protocol::api_key key, duration limit) {
  if (is_idempotent_registry_call(r)) return 3 * limit;  // many registry clients do not retry
  if (stamp.is_never_retried) return 5 * limit;          // markers can wait for a broker to be fenced
  const auto requested_timeout_ms = timeout_ms_of(r, key);
  return requested_timeout_ms > 0 ? std::min<duration>(limit, std::chrono::milliseconds(requested_timeout_ms)) : limit;
}

// A client whose JoinGroup is refused here may join through another broker as a new member (KafkaJS does): the other
// members would wait for its old member until that one's session ends.
void withdraw_join(shard_state& shard, const request& r) {
  protocol::join_group_request joining;
  if (r.client() == nullptr || !shard.controller.elsewhere || !r.peek(joining)) return;
  if (joining.member_id.empty() || joining.group_instance_id) return;
  protocol::leave_group_request message;
  message.group_id = joining.group_id;
  auto& member = message.members.emplace_back();
  member.member_id = joining.member_id;
  member.reason = "the broker through which the member joined is shutting down";
  message.unknown_tags.add({only_newcomers_tag, {}});
  protocol::request_header header;
  header.api_version = inter_node_version(protocol::api_key::leave_group);
  header.client_id = r.client_id();
  const auto frame = protocol::encode_request_frame(std::move(header), message);
  JD_ASSERT(frame, to_string(frame.error()));
  shard.peers.call(*shard.controller.elsewhere, peer_lane::forward,
                   to_envelope(r, bytes_view(*frame).subspan(sizeof(std::int32_t))),
                   [](const result<std::shared_ptr<buffer>>&) {});
}

// Requests after which a client has to look for another coordinator when this broker stops. Clients do so if they are
// told while they are connected; some that only see the connection break wait for ever (kafka-python 3.0). Requests
// about all groups are answered: this broker coordinates none by then. So are LeaveGroup and other requests that a
// client would not repeat elsewhere.
bool is_for_named_coordinator(const request& r, const api_entry& entry) {
  return entry.by == answerer::coordinator && entry.callers == audience::clients && entry.answer_own_part == nullptr &&
         entry.key != protocol::api_key::leave_group && r.came_directly() && !is_never_retried(r);
}

}  // namespace

// ---- to the active controller

void forwarding::pass_on(request_ptr r, const api_entry& entry) {
  const number n = ++last_;
  // `has_handed_over_` is set sooner than the image here says that this broker leaves.
  const auto self = shard_.node_id();
  // An excluded broker still forwards other requests, because KafkaJS cannot recover a transaction that is redirected.
  const bool moves_group = is_group_heartbeat(entry.key) && is_excluded(*shard_.image, self);
  const bool is_redirected =
      is_for_named_coordinator(*r, entry) && (has_handed_over_ || is_leaving(*shard_.image, self) || moves_group);
  note_transaction(*r, entry.key, is_redirected);
  if (is_redirected) {
    if (entry.key == protocol::api_key::join_group) withdraw_join(shard_, *r);
    return refuse(n, {std::move(r), &entry});
  }
  const auto stamp = stamp_of(n, *r, entry);
  const auto give_up = shard_.now.steady + longest_wait(*r, stamp, entry.key, controller_wait_max);
  start_timeout(n, *r);
  passed p{std::move(r), &entry, give_up, stamp};
  if (auto* c = p.r->client(); c != nullptr && stamp.sequence != 0 && awaits_recheck(*c)) {
    c->forwarded.push_back(n);
    return on_outdated(n, std::move(p));
  }
  // Requests that wait already go first.
  const bool waits = !waiting_.empty() || !shard_.controller.is_known();
  if (!waits && shard_.controller.is_here) return route(n, std::move(p));
  if (has_stopped_) return refuse(n, std::move(p));
  if (auto* c = p.r->client()) c->forwarded.push_back(n);
  if (waits) return enqueue(n, std::move(p));
  route(n, std::move(p));
}

void forwarding::enqueue(number n, passed p) {
  p.timer = shard_.timers.schedule(deadline_of(p), [this, n] { give_up(n); });
  waiting_.emplace(n, std::move(p));
}

void forwarding::route(number n, passed p) {
  if (p.r->timeout().has_expired || take_full_heartbeat_requirement(p)) return refuse(n, std::move(p));
  if (shard_.controller.is_here) return handle_here(n, std::move(p));
  send(n, std::move(p));
}

void forwarding::handle_here(number n, passed p) {
  forget(n, *p.r);
  const auto* entry = p.entry;
  p.r->fencing() = {.stamp = p.stamp};
  p.r->on_no_controller([this, n, entry, give_up = p.give_up](request_ptr r) {
    const auto fencing = std::exchange(r->fencing(), {});
    passed back{std::move(r), entry, give_up, fencing.stamp.value_or(request_stamp{})};
    if (auto* c = back.r->client()) c->forwarded.push_back(n);
    if (fencing.verdict == fence_verdict::outdated) return on_outdated(n, std::move(back));
    retry(n, std::move(back));
  });
  if (auto* c = p.r->client()) c->last_forwarded = std::max(c->last_forwarded, n);
  execute(std::move(p.r), *entry);
}

void forwarding::send(number n, passed p) {
  JD_ASSERT(shard_.controller.elsewhere.has_value(), n);
  auto* c = p.r->client();
  if (c == nullptr) return;
  c->last_forwarded = std::max(c->last_forwarded, n);
  p.sent_to = shard_.controller.elsewhere->id;
  p.sent = shard_.now.steady;
  auto frame = to_envelope(*p.r, p.stamp);
  // The controller would close the connection that all clients of this broker share.
  if (std::cmp_greater(frame.size() - sizeof(std::int32_t), shard_.config().socket_request_max_bytes)) {
    forget(n, *p.r);
    return p.r->close_connection("request too large to forward: its Envelope exceeds socket.request.max.bytes");
  }
  const bool is_new = away_.emplace(n, std::move(p)).second;
  JD_ASSERT(is_new, n);
  shard_.peers.call(*shard_.controller.elsewhere, peer_lane::forward, std::move(frame),
                    [this, n, alive = std::weak_ptr(alive_)](const result<std::shared_ptr<buffer>>& came) {
                      if (!alive.expired()) on_call_ended(n, came);
                    });
}

// ---- back

void forwarding::on_call_ended(number n, const result<std::shared_ptr<buffer>>& came) {
  auto found = away_.extract(n);
  if (!found) return;  // its client is gone, or it was refused meanwhile
  auto p = std::move(found.mapped());
  if (waits_for_members(p.entry->key)) p.r->did_wait(shard_.now.steady - p.sent);
  if (came) return on_response(n, std::move(p), *came);
  if (was_not_sent(came.error())) return retry(n, std::move(p));
  on_response_lost(n, std::move(p));
}

void forwarding::on_response(number n, passed p, std::shared_ptr<buffer> frame) {
  const auto answer = from_envelope(frame->view());
  if (!answer) return on_response_lost(n, std::move(p));
  if (answer->error == protocol::error_code::not_controller) return retry(n, std::move(p));
  retries_.reset();
  if (answer->error == outdated_request_error) return on_outdated(n, std::move(p));
  if (answer->error != protocol::error_code::none) {
    forget(n, *p.r);
    return p.r->close_connection(describe_envelope_error(answer->error));
  }
  if (p.entry->key == protocol::api_key::offset_commit || p.entry->key == protocol::api_key::consumer_group_heartbeat)
    group_latency_.record(shard_.now.steady - p.sent, shard_.now.steady);
  p.frame = std::move(frame);
  p.answer = answer->bytes;
  p.r->throttle(answer->mute_ms);
  settle(n, std::move(p), answer->changed);
}

// Answers when this node has the change, too, so that the client finds it here at once.
void forwarding::settle(number n, passed p, raft_index changed) {
  if (changed <= raft_index{}) return hand_back(n, p);
  // The request's own duration reflects the network and the disks, which also delay this node's copy of the log.
  const auto timeout = std::min<duration>(settle_timeout_min + 2 * (shard_.now.steady - p.sent), controller_wait_max);
  p.timer = shard_.timers.schedule(shard_.now.steady + timeout, [this, n] { send_settled(n); });
  away_.emplace(n, std::move(p));
  tasks_.spawn(send_when_published(n, changed));
}

task<> forwarding::send_when_published(number n, raft_index changed) {
  co_await on_shard(shard_, control_shard_id, [&](shard_state& s) { return s.metadata->until_published(changed); });
  send_settled(n);
}

void forwarding::send_settled(number n) {
  auto found = away_.extract(n);
  if (!found) return;
  shard_.timers.cancel(found.mapped().timer);
  hand_back(n, found.mapped());
}

void forwarding::hand_back(number n, const passed& p) {
  forget(n, *p.r);
  if (auto* notes = p.r->notes()) notes->about.is_recorded_elsewhere = true;
  const auto own_part = p.entry->answer_own_part;
  own_part != nullptr ? own_part(*p.r, p.answer) : p.r->respond_bytes(p.answer);
}

// ---- in vain

// The request was not executed, or is safe to repeat. It is retried unless a later request of its connection may have
// been executed.
void forwarding::retry(number n, passed p) {
  const auto* c = p.r->client();
  if (c == nullptr) return;
  const bool is_overtaken = c->last_forwarded > n && !p.entry->is_repeatable;
  if (has_stopped_ || is_overtaken) return refuse(n, std::move(p));
  enqueue(n, std::move(p));
  try_later();
}

void forwarding::on_response_lost(number n, passed p) {
  if (p.entry->is_repeatable) {
    // The request waited for a controller that is gone; the next one gets as much time.
    p.give_up = shard_.now.steady + controller_wait_max;
    return retry(n, std::move(p));
  }
  if (p.entry->is_idempotent || p.stamp.is_never_retried || is_idempotent_registry_call(*p.r))
    return retry(n, std::move(p));
  if (outage_.since()) require_full_heartbeat(*p.r);
  refuse(n, std::move(p));
}

void forwarding::refuse(number n, passed p) {
  forget(n, *p.r);
  p.r->refuse();
  p.entry->handle(std::move(p.r));
}

void forwarding::forget(number n, const request& r) {
  if (auto* c = r.client()) std::erase(c->forwarded, n);
}

void forwarding::closed(const connection& c) {
  forget_producer(c.info.id);
  needs_full_heartbeat_.erase(c.info.id);
  for (const auto n : c.forwarded) {
    if (auto gone = waiting_.extract(n)) shard_.timers.cancel(gone.mapped().timer);
    if (auto gone = rechecking_.extract(n)) shard_.timers.cancel(gone.mapped().timer);
    if (auto gone = away_.extract(n)) shard_.timers.cancel(gone.mapped().timer);
  }
}

// ---- waiting

void forwarding::controller_moved() {
  currency_.controller_moved();
  retries_.reset();
  if (!away_.empty()) {
    shard_.timers.schedule(shard_.now.steady + controller_wait_max, [this, n = last_] { abandon(n); });
  }
  if (!shard_.controller.is_known()) return begin_outage();
  outage_.end();
  route_waiting();
}

void forwarding::abandon(number n) {
  std::vector<number> gone;
  for (const auto& [k, p] : away_) {
    if (k <= n && p.frame == nullptr && p.sent_to != shard_.controller.id) gone.push_back(k);
  }
  std::sort(gone.begin(), gone.end());
  for (const auto k : gone) {
    auto found = away_.extract(k);
    if (found) on_response_lost(k, std::move(found.mapped()));
  }
}

void forwarding::try_later() {
  if (again_.is_set()) return;
  again_.set(shard_.now.steady + retries_.next(), [this] {
    if (shard_.controller.is_known()) route_waiting();
  });
}

void forwarding::route_waiting() {
  again_.cancel();
  for (auto& [n, p] : std::exchange(waiting_, {})) {
    shard_.timers.cancel(p.timer);
    route(n, std::move(p));
  }
}

void forwarding::give_up(number n) {
  auto found = waiting_.extract(n);
  JD_ASSERT(found, n);
  unblock_heartbeat(n, found.mapped());
  refuse(n, std::move(found.mapped()));
}

void forwarding::stop() {
  has_stopped_ = true;
  leaders_.stop();
  outage_.end();
  waiting_.merge(rechecking_);
  for (auto& [n, p] : std::exchange(waiting_, {})) {
    shard_.timers.cancel(p.timer);
    refuse(n, std::move(p));
  }
  for (auto& [n, p] : std::exchange(away_, {})) {
    shard_.timers.cancel(p.timer);
    if (p.frame == nullptr) {
      if (p.entry->key == protocol::api_key::join_group) withdraw_join(shard_, *p.r);
      refuse(n, std::move(p));
      continue;
    }
    hand_back(n, p);
  }
}

}  // namespace jackdaw::broker
