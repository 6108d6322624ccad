#include "jackdaw/controller/auto_balance.hpp"

#include <algorithm>

#include "balance_survey.hpp"
#include "jackdaw/controller/cordon.hpp"
#include "jackdaw/controller/self_healing.hpp"
#include "jackdaw/metadata/partition_visits.hpp"
#include "partition_change.hpp"
#include "partition_steps.hpp"

namespace jackdaw::controller {
namespace {

using balance_phase = balance_status::phase;

bool is_new_broker(const metadata::image& image, broker_id id) {
  const auto* broker = image.find_broker(id);
  return broker != nullptr && broker->is_new;
}

// The planner also evens out leadership among the existing brokers, where an operator may have chosen it.
void keep_existing_leader(const metadata::image& image, jackdaw::placement::partition_move& move) {
  if (is_new_broker(image, move.from.front()) || is_new_broker(image, move.to.front())) return;
  if (move.added().empty()) move.to = move.from;
  const auto leader = std::ranges::find(move.to, move.from.front());
  if (leader != move.to.end()) std::rotate(move.to.begin(), leader, leader + 1);
}

std::optional<metadata::partition_state> state_after(const metadata::image& image, cluster_rules& rules,
                                                     const balance_action& action) {
  const auto* state = image.find_partition(action.topic, action.partition);
  if (state == nullptr || state->partition_epoch != action.epoch) return std::nullopt;
  const auto& topic = *image.find_topic(action.topic);
  if (action.what == balance_action::kind::cancel) return state_after_cancellation(rules, topic, *state);
  if (!std::ranges::all_of(state->replicas, [&](broker_id id) { return rules.is_active(id); })) return std::nullopt;
  auto wanted = action.what == balance_action::kind::elect ? *state : with_reassignment(*state, action.target);
  if (!std::ranges::all_of(wanted.adding_replicas, [&](broker_id id) { return is_balance_target(image, id); }))
    return std::nullopt;
  wanted.is_balancing = !wanted.adding_replicas.empty();
  return next_state(rules, topic, *state, std::move(wanted), leader_choice::preferred);
}

}  // namespace

bool is_auto_balance_enabled(const metadata::image& image, const broker_config& config) {
  return balance_setting<bool>(image, config, auto_balance_key);
}

bool has_balance_targets(const metadata::image& image, const broker_config& config) {
  for (const auto& [id, broker] : image.brokers()) {
    if (is_balance_target(image, id)) return is_auto_balance_enabled(image, config);
  }
  return false;
}

// The disk space that the moves of one step may use.
class balancer::space_budget {
 public:
  space_budget(const metadata::image& image, const disk_samples& samples, std::int32_t percent)
      : image_(image), samples_(samples), percent_(percent) {}

  bool reserve(const jackdaw::placement::partition_move& move, const metadata::partition_state& state) {
    const std::int64_t bytes = samples_.largest_replica({move.topic, move.id}, state.replicas);
    if (bytes == 0) return true;
    const auto added = move.added();
    for (const broker_id id : added) {
      if (!spare_.contains(id)) spare_[id] = spare_bytes(image_, samples_, id, percent_).value_or(INT64_MAX);
      if (spare_[id] >= bytes) continue;
      full_broker_ = id;
      return false;
    }
    for (const broker_id id : added) spare_[id] -= bytes;
    return true;
  }
  std::optional<broker_id> full_broker() const { return full_broker_; }

 private:
  const metadata::image& image_;
  const disk_samples& samples_;
  std::int32_t percent_;
  std::map<broker_id, std::int64_t> spare_;
  std::optional<broker_id> full_broker_;
};

balance_step balancer::next(const metadata::image& image, const broker_config& config, const disk_samples& samples) {
  balance_step step;
  balance_status status;
  if (!completing_.empty() && !is_new_broker(image, completing_.front())) {
    status = {balance_phase::completed, completing_};
  } else if (is_auto_balance_enabled(image, config)) {
    const auto moves_max = balance_setting<std::int32_t>(image, config, "jackdaw.auto.balance.max.concurrent.moves");
    // Self-healing would soon move replicas off a disk that was filled to its upper threshold.
    const auto healing = healing_settings_of(image, config);
    space_budget space(image, samples, healing.is_enabled ? healing.stop_percent : healing.start_percent);
    status = decide(image, static_cast<std::size_t>(moves_max), space, step);
  } else {
    step.is_idle = true;
    status = {balance_phase::stopped, status_.brokers, std::string(auto_balance_key) + " is false"};
  }
  completing_ = step.balanced;
  if (!status.brokers.empty() && status != status_) step.status = status;
  const bool has_ended = status.is == balance_phase::completed || status.is == balance_phase::stopped;
  if (has_ended || step.is_idle) plan_.reset();
  status_ = has_ended ? balance_status{} : std::move(status);
  return step;
}

balance_status balancer::decide(const metadata::image& image, std::size_t moves_max, space_budget& space,
                                balance_step& step) {
  const auto survey = survey_for_balance(image);
  step.actions = survey.cancellations;
  if (!survey.cancellations.empty() || survey.has_manual_reassignment) plan_.reset();
  if (survey.targets.empty()) {
    step.is_idle = survey.cancellations.empty();
    return without_targets(image);
  }
  if (!survey.pause_reason.empty()) return {balance_phase::paused, survey.targets, survey.pause_reason};
  if (const auto planned = update_plan(image, survey); !planned) {
    step.is_idle = true;
    return {balance_phase::paused, survey.targets, planned.error().detail};
  }
  take_moves(image, moves_max - std::min(moves_max, survey.moves_in_flight), space, step);
  for (const auto& election : survey.elections) {
    const auto is_same = [&](const auto& a) { return a.topic == election.topic && a.partition == election.partition; };
    if (std::ranges::none_of(step.actions, is_same)) step.actions.push_back(election);
  }
  if (plan_) {
    step.remaining = plan_->size() + survey.moves_in_flight;
    if (step.remaining == 0 && step.actions.empty()) step.balanced = survey.targets;
  }
  if (const auto full = space.full_broker(); full && step.actions.empty() && survey.moves_in_flight == 0)
    return {balance_phase::paused, survey.targets, broker_text(*full) + " lacks disk space"};
  return {balance_phase::running, survey.targets};
}

balance_status balancer::without_targets(const metadata::image& image) const {
  const auto& brokers = status_.brokers;
  for (const broker_id id : brokers) {
    if (is_new_broker(image, id) && !is_cordoned(image, id))
      return {balance_phase::paused, brokers, offline_reason(id)};
  }
  if (brokers.empty()) return {};
  const std::string name = broker_text(brokers.front());
  if (image.find_broker(brokers.front()) == nullptr)
    return {balance_phase::stopped, brokers, name + " was unregistered"};
  if (is_cordoned(image, brokers.front())) return {balance_phase::stopped, brokers, name + " is cordoned"};
  return {balance_phase::stopped, brokers, "an operator moved a replica or leadership off " + name};
}

result<void> balancer::update_plan(const metadata::image& image, const balance_survey& survey) {
  const auto is_same = [](const auto& a, const auto& b) { return a.id == b.id && a.rack == b.rack && a.is == b.is; };
  if (!std::ranges::equal(planned_for_, survey.brokers, is_same)) plan_.reset();
  // Waiting for the moves in flight keeps partitions with two replica sets out of the plan.
  if (plan_ || survey.moves_in_flight > 0) return {};
  std::vector<jackdaw::placement::plan_partition> partitions;
  partitions.reserve(image.partition_count());
  metadata::visit_partitions(image, [&](const metadata::topic& topic, partition_id p, const auto& state) {
    const std::vector<broker_id> replicas(state.replicas.begin(), state.replicas.end());
    partitions.push_back({topic.name(), p, replicas, replicas});
  });
  auto moves = jackdaw::placement::plan_moves(survey.brokers, partitions, {.replicas = {}, .is_even = true});
  if (!moves) return moves.error();
  planned_for_ = survey.brokers;
  plan_.emplace();
  for (auto& move : *moves) {
    keep_existing_leader(image, move);
    if (move.to != move.from) plan_->push_back(std::move(move));
  }
  return {};
}

// A move stays in the plan until the image shows that it has started.
void balancer::take_moves(const metadata::image& image, std::size_t free_slots, space_budget& space,
                          balance_step& step) {
  if (!plan_) return;
  std::size_t free_elections = balance_elections_max;
  for (auto move = plan_->begin(); move != plan_->end();) {
    const auto* topic = image.find_topic(move->topic);
    const auto* state = topic != nullptr ? image.find_partition(topic->id(), move->id) : nullptr;
    if (state == nullptr || state->is_balancing || std::ranges::equal(state->replicas, move->to)) {
      move = plan_->erase(move);
      continue;
    }
    if (!std::ranges::equal(state->replicas, move->from)) return plan_.reset();
    auto& budget = move->added().empty() || state->is_unallocated ? free_elections : free_slots;
    if (budget == 0) return;
    if (!space.reserve(*move, *state)) {
      ++move;
      continue;
    }
    --budget;
    step.actions.push_back({balance_action::kind::reassign, topic->id(), move->id, state->partition_epoch,
                            metadata::broker_list(std::span<const broker_id>(move->to))});
    ++move;
  }
}

std::vector<metadata::record> apply_balance_step(const metadata::image& image, const broker_config& config,
                                                 const balance_step& step) {
  std::vector<metadata::record> records;
  if (!is_auto_balance_enabled(image, config)) return records;
  cluster_rules rules(image, config);
  for (const auto& action : step.actions) {
    if (auto state = state_after(image, rules, action))
      records.emplace_back(metadata::partition_changed{action.topic, action.partition, std::move(*state)});
  }
  for (const broker_id id : step.balanced) set_broker_new(image, id, false, records);
  return records;
}

}  // namespace jackdaw::controller
