#include "active_controller.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>

#include "context/calls.hpp"
#include "context/waits.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/metadata_upgrade.hpp"
#include "jackdaw/controller/planned_moves.hpp"
#include "jackdaw/metadata/compact_records.hpp"
#include "jackdaw/protocol/messages/prepare_handover.hpp"
#include "jackdaw/security/session.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::string_view backups_disabled_message =
    "Topic backups are off by default, because this cluster made none before its upgrade. To start them, set an undo "
    "period, or run: jackdaw config set broker default jackdaw.log.remote.backup=compacted";

}  // namespace

active_controller::active_controller(shard_context& control_shard, quorum& q, const cluster_state& state,
                                     event_outbox& outbox, const stopping_nodes& stopping)
    : shard_(control_shard),
      quorum_(q),
      state_(state),
      outbox_(outbox),
      stopping_(stopping),
      new_session_key_(security::derive_session_key(control_shard.server().login_secret)) {}

void active_controller::submit(decide_function decide, unique_function<void(result<void>)> done,
                               const events::origin& from) {
  if (is_abandoned_) return done(fail(errc::not_leader, "this node is not the active controller"));
  if (!quorum_.is_open()) return done(fail(errc::closed, "the broker is shutting down"));
  // Refused before anything is decided: so the caller can be sure that nothing was done, and ask another node.
  if (!quorum_.takes_proposals())
    return done(fail(errc::not_leader, "metadata quorum leadership is being transferred"));
  // Without `newest_` no entry is in flight: the committed state has all decisions.
  JD_ASSERT(newest_ || state_.committed()->position().index >= last_proposed_, last_proposed_.value());
  if (!newest_) newest_ = std::make_unique<metadata::image_builder>(state_.committed());
  result<void> outcome;
  if (auto upgrade = controller::upgrade_metadata(newest_->current(), new_session_key_); !upgrade.empty()) {
    const bool disables_backups = std::holds_alternative<metadata::config_changed>(upgrade.front());
    outcome = propose(std::move(upgrade), {});
    if (outcome) in_flight_.push_back({last_proposed_, [](const result<void>&) {}});
    if (outcome && disables_backups) shard_.log(log_level::info, std::string(backups_disabled_message));
  }
  auto records = decide(newest_->current(), shard_.random);
  // Such a decision only reads, which continues while the disk takes no writes.
  if (records.empty()) {
    drop_newest_if_idle();
    if (in_flight_.empty()) return done({});
    in_flight_.push_back({in_flight_.back().index, std::move(done)});
    return;
  }
  if (outcome) outcome = propose(std::move(records), from);
  if (!outcome) {
    drop_newest_if_idle();
    return done(std::move(outcome));
  }
  in_flight_.push_back({last_proposed_, std::move(done)});
}

result<void> active_controller::propose(std::vector<metadata::record> records, const events::origin& from) {
  if (const auto& trouble = quorum_.disk_trouble()) return error(*trouble);
  auto derived = derive_cluster_events({newest_->current(), shard_.config().settings, stopping_}, records, from);
  records = metadata::compact_records(std::move(records));
  const auto proposed = outbox_.propose(metadata::encode(records), std::move(derived));
  if (!proposed) return proposed.error();
  for (const auto& r : records) {
    const auto applied = newest_->apply(r);
    JD_ASSERT(applied, name_of(r));
  }
  JD_ASSERT(proposed->index > last_proposed_, proposed->index.value(), last_proposed_.value());
  JD_ASSERT(proposed->index == quorum_.raft()->last_index(), proposed->index.value());
  last_proposed_ = proposed->index;
  return {};
}

void active_controller::wait_for(raft_index index, unique_function<void(result<void>)> done) {
  if (is_abandoned_) return done(fail(errc::not_leader, "this node is not the active controller"));
  JD_ASSERT(in_flight_.empty() || in_flight_.back().index <= index, in_flight_.back().index.value(), index.value());
  in_flight_.push_back({index, std::move(done)});
}

// Once no entry is in flight `newest_` equals the committed state, and would only take memory.
void active_controller::drop_newest_if_idle() {
  if (state_.committed()->position().index >= last_proposed_) newest_.reset();
}

void active_controller::applied(raft_index up_to) {
  JD_ASSERT(up_to == state_.committed()->position().index, up_to.value(), state_.committed()->position().index.value());
  drop_newest_if_idle();
}

void active_controller::published(raft_index up_to) {
  JD_ASSERT(up_to <= state_.committed()->position().index, up_to.value(), state_.committed()->position().index.value());
  while (!in_flight_.empty() && in_flight_.front().index <= up_to) {
    auto done = std::move(in_flight_.front().done);
    in_flight_.pop_front();
    done({});
  }
}

std::deque<active_controller::submission> active_controller::take_committed() {
  std::deque<submission> committed;
  while (!in_flight_.empty() && in_flight_.front().index <= state_.committed()->position().index) {
    committed.push_back(std::move(in_flight_.front()));
    in_flight_.pop_front();
  }
  return committed;
}

void active_controller::abandon(const error& why) {
  JD_ASSERT(!is_abandoned_, in_flight_.size());
  is_abandoned_ = true;
  newest_.reset();
  for (auto& s : std::exchange(in_flight_, {})) s.done(why);
  abandon_handovers(why);
}

// ---- The controller's part of a planned move (docs/development/internals.md, "Leader handover").

namespace {

// The leader's timeout and a slow round trip.
constexpr duration handover_timeout = std::chrono::milliseconds(1500);
// The state can change during a handover, so that the decision moves other partitions too.
constexpr int handover_rounds_max = 3;

task<> call_leader(shard_context& shard, broker_id leader, protocol::prepare_handover_request request) {
  constexpr duration retry_interval = std::chrono::milliseconds(20);
  const auto deadline = shard.now.steady + handover_timeout;
  auto response = co_await call(shard, to_broker(leader), request, deadline);
  // A new dedicated controller cannot reach a broker until that has connected to it.
  while (!response && !request.is_cancelled && shard.now.steady + retry_interval < deadline) {
    co_await pause(shard, retry_interval);
    response = co_await call(shard, to_broker(leader), request, deadline);
  }
  if (request.is_cancelled || (response && response->body.error_code == protocol::error_code::none)) co_return;
  shard.log(
      log_level::warning,
      fmt::format("Leader handover incomplete (broker={}): {}. Leadership moves anyway, which can lose the latest "
                  "records with acks=0 or acks=1",
                  leader.value(),
                  response ? std::string(protocol::name_of(response->body.error_code)) : response.error().detail));
}

task<> call_leaders(shard_context& shard, const std::vector<controller::planned_move>& moves, bool is_cancelled) {
  std::map<broker_id, protocol::prepare_handover_request> requests;
  for (const auto& move : moves) {
    requests[move.leader].is_cancelled = is_cancelled;
    auto& topics = requests[move.leader].topics;
    if (topics.empty() || topics.back().topic_id != move.topic) topics.emplace_back().topic_id = move.topic;
    auto& partition = topics.back().partitions.emplace_back();
    partition.partition_index = move.partition;
    partition.leader_epoch = move.epoch;
  }
  std::vector<task<>> calls;
  calls.reserve(requests.size());
  for (auto& [leader, request] : requests) calls.push_back(call_leader(shard, leader, std::move(request)));
  return when_all(std::move(calls));
}

}  // namespace

struct active_controller::planned_decision {
  decide_function decide;
  unique_function<void(result<void>)> done;
  events::origin from;
  std::vector<controller::planned_move> prepared{};
  int rounds_left = handover_rounds_max;
};

void active_controller::submit_planned(decide_function decide, unique_function<void(result<void>)> done,
                                       const events::origin& from) {
  try_planned(std::make_shared<planned_decision>(planned_decision{std::move(decide), std::move(done), from}));
}

void active_controller::try_planned(const std::shared_ptr<planned_decision>& decision) {
  const auto needs_handover = std::make_shared<bool>(false);
  std::vector<controller::planned_move> abandoned;
  const auto decide = [&](const metadata::image& image, random_source& random) {
    auto records = decision->decide(image, random);
    auto moves = controller::planned_moves(image, records);
    abandoned = controller::abandoned_moves(image, decision->prepared, moves);
    // Another decision may rely on the same holds.
    for (const auto& other : handing_over_) abandoned = controller::abandoned_moves(image, abandoned, other->prepared);
    *needs_handover = decision->rounds_left > 0 && !std::ranges::includes(decision->prepared, moves);
    decision->prepared = std::move(moves);
    if (*needs_handover) records.clear();
    return records;
  };
  const auto done = [decision, needs_handover](result<void> outcome) {
    if (!*needs_handover) std::exchange(decision->done, nullptr)(std::move(outcome));
  };
  submit(decide, done, decision->from);
  if (!abandoned.empty()) tasks_.spawn(call_leaders(shard_, abandoned, true));
  if (*needs_handover) hand_over(decision);
}

void active_controller::hand_over(const std::shared_ptr<planned_decision>& decision) {
  --decision->rounds_left;
  handing_over_.push_back(decision);
  tasks_.spawn(then_call(call_leaders(shard_, decision->prepared, false), [this, decision] {
    if (std::erase(handing_over_, decision) != 0) try_planned(decision);
  }));
}

void active_controller::abandon_handovers(const error& why) {
  for (const auto& decision : std::exchange(handing_over_, {})) std::exchange(decision->done, nullptr)(why);
}

}  // namespace jackdaw::broker
