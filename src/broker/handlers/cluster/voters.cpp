// AddRaftVoter, RemoveRaftVoter, UpdateRaftVoter (KIP-853): the voters of the metadata quorum. UnregisterController.
#include <fmt/format.h>

#include <algorithm>

#include "entry/request_checks.hpp"
#include "handlers/handler_waits.hpp"
#include "handlers/handlers.hpp"
#include "jackdaw/protocol/messages/add_raft_voter.hpp"
#include "jackdaw/protocol/messages/remove_raft_voter.hpp"
#include "jackdaw/protocol/messages/unregister_controller.hpp"
#include "jackdaw/protocol/messages/update_raft_voter.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

struct outcome_of_change {
  error_code error = error_code::none;
  std::string why;
};

const outcome_of_change no_controller{error_code::not_leader_or_follower, "No active controller responded; try again."};

outcome_of_change to_outcome(const voter_change& change, const error& why) {
  const auto what = change.what;
  switch (why.code) {
    case errc::not_leader:
    case errc::timed_out: return {error_code::not_leader_or_follower, why.detail};
    case errc::already_exists: return {error_code::duplicate_voter, why.detail};
    case errc::not_found: return {error_code::voter_not_found, why.detail};
    case errc::invalid_argument: {
      const bool is_last_voter = what == voter_change::kind::remove && !change.voter.directory.is_zero();
      return {is_last_voter ? error_code::voter_not_found : error_code::invalid_request, why.detail};
    }
    // Kafka's errors for a node that isn't caught up.
    case errc::busy:
      return {
          what == voter_change::kind::add ? error_code::request_timed_out : error_code::coordinator_load_in_progress,
          why.detail};
    default: return {error_code::unknown_server_error, why.detail};
  }
}

using voter_reply = void (*)(request&, const outcome_of_change&);

// A request that this node can't decide on goes back to be forwarded, if it can.
task<> change_voters(request_ptr r, voter_change change, voter_reply respond) {
  if (r->is_refused()) co_return respond(*r, no_controller);
  const auto changed = co_await wait_on_control_shard<result<void>>(r->home(), [&](shard_state& there, auto done) {
    JD_ASSERT(there.metadata != nullptr);
    if (!passes_fence(there, *r)) return done(result<void>(fail(errc::not_leader, "the request is outdated")));
    there.metadata->change_voters(change, std::move(done), origin_of(*r));
  });
  if (changed) co_return respond(*r, {});
  if (changed.error().code == errc::not_leader && r->can_requeue()) co_return request::requeue(std::move(r));
  if (changed.error().code == errc::already_exists || changed.error().code == errc::not_found) {
    const bool is_current = co_await is_leadership_confirmed(r->home());
    if (!is_current) co_return respond(*r, no_controller);
  }
  respond(*r, to_outcome(change, changed.error()));
}

// A request that names no cluster is for this one.
template <class Request>
bool is_of_this_cluster(const request& r, const Request& asked) {
  return !asked.cluster_id || *asked.cluster_id == r.home().server().cluster_id;
}

// The voter's endpoint on the listener that controllers use among themselves; on any if none is configured.
template <class Listeners>
std::optional<endpoint_config> endpoint_in(const request& r, const Listeners& listeners) {
  const auto& own = r.home().config().controller_listeners;
  const auto found = std::find_if(listeners.begin(), listeners.end(),
                                  [&](const auto& l) { return own.empty() || l.name == own.front().name; });
  if (found == listeners.end()) return std::nullopt;
  return endpoint_config{std::string(found->host), found->port};
}

template <class Response>
void answer(request& r, const outcome_of_change& outcome) {
  Response message;
  message.error_code = outcome.error;
  message.error_message.reset();
  if (outcome.error != error_code::none) message.error_message = outcome.why;
  r.respond(message);
}

void answer_update(request& r, const outcome_of_change& outcome) {
  protocol::update_raft_voter_response message;
  message.error_code = outcome.error;
  message.current_leader.leader_id = r.home().controller.id;
  r.respond(message);
}

const outcome_of_change other_cluster{error_code::inconsistent_cluster_id,
                                      "The request's cluster ID does not match this cluster."};
const outcome_of_change no_endpoint{error_code::invalid_request,
                                    "The request does not include the voter's controller listener."};
const outcome_of_change no_voter{error_code::invalid_request,
                                 "Invalid voter: expected a node ID >= 0 and a directory ID."};

}  // namespace

task<> handle_add_raft_voter(request_ptr r) {
  using response = protocol::add_raft_voter_response;
  protocol::add_raft_voter_request asked;
  if (!r->decode(asked)) co_return;
  if (!is_of_this_cluster(*r, asked)) co_return answer<response>(*r, other_cluster);
  if (asked.voter_id.value() < 0 || asked.voter_directory_id.is_zero()) co_return answer<response>(*r, no_voter);
  const auto at = endpoint_in(*r, asked.listeners);
  if (!at) co_return answer<response>(*r, no_endpoint);
  voter_change change{voter_change::kind::add, {asked.voter_id, asked.voter_directory_id, at->host, at->port}};
  co_await change_voters(std::move(r), std::move(change), answer<response>);
}

task<> handle_remove_raft_voter(request_ptr r) {
  using response = protocol::remove_raft_voter_response;
  protocol::remove_raft_voter_request asked;
  if (!r->decode(asked)) co_return;
  if (!is_of_this_cluster(*r, asked)) co_return answer<response>(*r, other_cluster);
  if (asked.voter_id.value() < 0) co_return answer<response>(*r, no_voter);
  voter_change change{voter_change::kind::remove, {asked.voter_id, asked.voter_directory_id, {}, 0}};
  co_await change_voters(std::move(r), std::move(change), answer<response>);
}

task<> handle_update_raft_voter(request_ptr r) {
  protocol::update_raft_voter_request asked;
  if (!r->decode(asked)) co_return;
  if (!is_of_this_cluster(*r, asked)) co_return answer_update(*r, other_cluster);
  const auto at = endpoint_in(*r, asked.listeners);
  if (!at) co_return answer_update(*r, no_endpoint);
  voter_change change{voter_change::kind::update, {asked.voter_id, asked.voter_directory_id, at->host, at->port}};
  co_await change_voters(std::move(r), std::move(change), answer_update);
}

namespace {

// Kafka's controllers register, and an administrator who removes one for good has to unregister it. Here only the vote
// of a controller is kept, so there is nothing to forget; the answers are Kafka's.
outcome_of_change verdict_on_controller(const shard_state& control_shard, broker_id id) {
  const auto* raft = control_shard.metadata != nullptr ? control_shard.metadata->raft() : nullptr;
  if (raft == nullptr || !raft->is_leader()) return {error_code::not_controller, "This node is not the controller."};
  if (id == control_shard.node_id()) {
    return {error_code::invalid_request, "Controller cannot unregister itself while it is active."};
  }
  const auto known = control_shard.metadata->controllers();
  if (std::any_of(known.begin(), known.end(), [id](const auto& voter) { return voter.id == id; })) return {};
  return {error_code::controller_id_not_registered,
          fmt::format("Controller ID {} is not currently registered.", id.value())};
}

}  // namespace

task<> handle_unregister_controller(request_ptr r) {
  using response = protocol::unregister_controller_response;
  protocol::unregister_controller_request asked;
  if (!r->decode(asked)) co_return;
  if (r->is_refused()) co_return answer<response>(*r, {error_code::not_controller, "No active controller responded."});
  const auto outcome = co_await on_shard(r->home(), control_shard_id, [&](shard_state& there) {
    return verdict_on_controller(there, asked.controller_id);
  });
  if (outcome.error == error_code::not_controller && r->can_requeue()) co_return request::requeue(std::move(r));
  answer<response>(*r, outcome);
}

}  // namespace jackdaw::broker
