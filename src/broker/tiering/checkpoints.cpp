// The active controller's part of a checkpoint (docs/development/tiered-storage.md#checkpoints).
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "backup_leaders.hpp"
#include "context/calls.hpp"
#include "coordinator/active_coordinator.hpp"
#include "entry/request_checks.hpp"
#include "handlers/transactions/transaction_markers.hpp"
#include "jackdaw/controller/topic_names.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/protocol/messages/sample_logs.hpp"
#include "member/cluster_member.hpp"
#include "tiering_feature.hpp"

namespace jackdaw::broker {
namespace {

struct sampling_round {
  tier::checkpoint leaderless;  // the samples of unallocated and offline partitions
  std::map<broker_id, protocol::sample_logs_request> requests;
  std::set<broker_id> required_leaders;  // of partitions that are tiered or backed up
  coordinator::state_pages samples;
  std::string failure;
};

void add_missing_sample(sampling_round& round, const uuid& topic, partition_id p, leader_epoch epoch, bool is_local) {
  auto& sample = round.leaderless.logs.emplace_back(tier::log_sample::missing(topic, p));
  sample.epoch = epoch;
  sample.is_local = is_local;
}

void plan_topic_samples(const metadata::image& image, const metadata::topic& topic, bool is_local,
                        sampling_round& round) {
  const bool is_backup = !image.is_tiered(topic.id());
  for (partition_id p{0}; topic.has(p); p = partition_id{p.value() + 1}) {
    const auto& state = topic.partition(p);
    const auto* leader = image.find_broker(state.leader);
    const bool is_available = leader != nullptr && !leader->fenced && !leader->unreachable;
    if (state.is_unallocated) {
      if (is_local) continue;  // a restore treats it as empty
      const offset zero{0};
      round.leaderless.logs.push_back(
          {topic.id(), p, state.leader_epoch, zero, zero, zero, zero, zero, is_backup, false, is_backup});
    } else if (leader == nullptr || (is_local && !is_available)) {
      add_missing_sample(round, topic.id(), p, state.leader_epoch, is_local);
    } else if (!is_available) {
      // It can continue in the same leader epoch, so a restore could not tell earlier records from later ones.
      round.failure = fmt::format("broker {} is unavailable, and still a leader", state.leader.value());
    } else {
      if (!is_local) round.required_leaders.insert(state.leader);
      auto& topics = round.requests[state.leader].topics;
      if (topics.empty() || topics.back().topic_id != topic.id()) topics.emplace_back().topic_id = topic.id();
      auto& entry = topics.back().partitions.emplace_back();
      entry.partition_index = p;
      entry.leader_epoch = state.leader_epoch;
    }
  }
}

sampling_round plan_samples(shard_state& control_shard, const checkpoint_order& order, tier::checkpoint_id id) {
  const auto& image = *control_shard.metadata->committed();
  sampling_round round;
  round.leaderless.id = id;
  std::vector<const metadata::topic*> local_topics;
  bool has_uploads = false;
  for (const auto& [topic_id, topic] : image.topics()) {
    if (image.is_tiered(topic_id) || std::ranges::binary_search(order.backed_up_topics, topic_id) ||
        is_backed_up(image, control_shard.config(), *topic)) {
      has_uploads = true;
      plan_topic_samples(image, *topic, false, round);
    } else if (!controller::is_internal_topic(topic->name())) {
      local_topics.push_back(&*topic);
    }
  }
  // A cluster that uploads no records does not pause its transactions.
  if (!has_uploads) return round;
  for (const auto* topic : local_topics) plan_topic_samples(image, *topic, true, round);
  for (auto& [leader, message] : round.requests) {
    message.checkpoint_id = id.value();
    message.restorable_id = order.restorable.value();
  }
  return round;
}

task<> request_samples(shard_state& control_shard, broker_id leader, sampling_round* round, time_point deadline) {
  const auto response = co_await call(control_shard, to_broker(leader), round->requests.at(leader), deadline);
  if (response && response->body.error_code == protocol::error_code::none) {
    round->samples.emplace_back(response->body.samples.begin(), response->body.samples.end());
    co_return;
  }
  if (!round->required_leaders.contains(leader)) {
    for (const auto& topic : round->requests.at(leader).topics) {
      for (const auto& p : topic.partitions)
        add_missing_sample(*round, topic.topic_id, p.partition_index, p.leader_epoch, true);
    }
    co_return;
  }
  if (!round->failure.empty()) co_return;
  if (!response) {
    round->failure = fmt::format("broker {} did not respond: {}", leader.value(), response.error().detail);
    co_return;
  }
  round->failure = fmt::format("broker {} returned {}", leader.value(), protocol::name_of(response->body.error_code));
}

task<> collect_samples(shard_state& control_shard, sampling_round* round, time_point deadline) {
  std::vector<task<>> parts;
  for (const auto& entry : round->requests)
    parts.push_back(request_samples(control_shard, entry.first, round, deadline));
  co_await when_all(std::move(parts));
}

// A completion that is still in flight would let its producer start a transaction that the state does not show.
task<bool> await_coordinator_proposals(shard_state& control_shard, time_point deadline) {
  const bool is_committed = co_await wait_at_most<bool>(control_shard, deadline, [&](first_of<bool> done) {
    control_shard.groups()->decide<coordinator::rows_answer>(
        &coordinator::group_coordinator::groups,
        [](auto& runtime, coordinator::waiter w, now_t, auto& effects) {
          runtime.answer_when_stored(w, coordinator::rows_answer{}, effects);
        },
        [done](const coordinator::rows_answer& outcome) { done(outcome.error == protocol::error_code::none); });
  });
  co_await next_turn(control_shard);  // leaves the coordinator's call stack
  co_return is_committed;
}

// The pause does not stop a transaction that needs no markers, such as one that a new coordinator finds.
bool has_completed_a_commit(const coordinator::transaction_table& before, const coordinator::transaction_table& after) {
  bool found = false;
  for_each_changed_key(before.all(), after.all(), [&](const std::string& id) {
    const auto* t = before.find(id);
    found = found || (t != nullptr && t->state == metadata::transaction_state::prepare_commit);
  });
  return found;
}

}  // namespace

task<result<captured_checkpoint>> tiering_feature::take_checkpoint(checkpoint_order order) {
  auto& s = shard_;
  auto& state = s.metadata->state();
  if (s.markers->is_paused()) co_return fail(errc::busy, "another checkpoint is in progress");
  const auto term = s.metadata->raft()->term();
  const tier::checkpoint_id id{(term.value() << 32) + order.number};
  const auto deadline = s.now.steady + tier::checkpoint_pause_max;
  auto round = plan_samples(s, order, id);
  if (!round.failure.empty()) co_return fail(errc::unreachable, round.failure);
  const bool pauses = !round.requests.empty();
  if (pauses) {
    s.markers->pause();
    const bool is_settled = co_await await_coordinator_proposals(s, deadline);
    round = plan_samples(s, order, id);
    if (!is_settled) round.failure = "the metadata log did not commit in time";
  }
  // Leaders are sampled even if the checkpoint has already failed, because that starts their backups.
  captured_checkpoint captured{state.committed(), state.groups().share(), {}};
  co_await collect_samples(s, &round, deadline);
  if (pauses && has_completed_a_commit(captured.groups.transactions(), state.groups().transactions()))
    round.failure = "a transaction completed during the pause";
  if (pauses) s.markers->resume();
  if (!round.failure.empty()) co_return fail(errc::unreachable, round.failure);
  // Another controller could have sent markers before the leaders responded.
  const bool is_confirmed = co_await is_leadership_confirmed(s);
  if (!is_confirmed || s.groups() == nullptr || s.metadata->raft()->term() != term)
    co_return fail(errc::not_leader, "the active controller changed");
  captured.samples = std::move(round.samples);
  captured.samples.push_back(tier::encode_checkpoint(round.leaderless));
  co_return std::move(captured);
}

}  // namespace jackdaw::broker
